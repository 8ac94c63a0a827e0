/** Finds running agents that are too old for this scheduler. As their leader it would refuse them, and they would freeze their containers. */

import { OLDEST_PEER, spokenBy } from "../../../proto/contract/speaks.ts";
import { logsSubject } from "../../../proto/contract/subjects.ts";
import type { Link } from "../../log/link.ts";
import type { Cluster } from "../../state/cluster.ts";

const ANSWER_MS = 2_000;

/** The log names such agents also if they were stopped for the upgrade. Then NATS says at once that nobody listens. */
export async function outdatedAgents({ state }: Cluster, link: Pick<Link, "ask">): Promise<string[]> {
  const old = Object.values(state.nodes).flatMap(({ info }) =>
    info !== undefined && spokenBy(info) < OLDEST_PEER ? info.name : [],
  );
  const answers = await Promise.all(
    old.map((name) => link.ask(logsSubject(name), new Uint8Array(), ANSWER_MS)),
  );
  return old.filter((_, at) => answers[at]?.kind !== "nobody");
}
