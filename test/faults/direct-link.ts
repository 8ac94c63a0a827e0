/** Faults of moves whose hosts send to each other directly. */

import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { until } from "../e2e/cluster.ts";
import { signal, whole } from "./faults.ts";
import { heldAt, type Outcome } from "./held-at.ts";
import type { Laboratory } from "./laboratory.ts";
import { filterPackets } from "./partition.ts";
import { DIRECT_FAULTS, type DirectFault } from "./rows.ts";
import { PORTS } from "../../proto/contract/ports.ts";

/** At this rate in bytes a second, the first round takes some seconds. */
const SLOW = 2e6;
const COPY_BEGUN_BYTES = 1024 * 1024;

export const isDirectFault = (fault: string): fault is DirectFault =>
  DIRECT_FAULTS.some((one) => one === fault);

export async function directMoveUnder(laboratory: Laboratory, fault: DirectFault): Promise<Outcome> {
  const { cluster } = laboratory;
  const { source, target } = await laboratory.ready();
  await using undo = new AsyncDisposableStack();
  await cluster.must("direct-moves", "on");
  undo.defer(async () => void (await cluster.must("direct-moves", "off")));
  const block = async (verdict: string): Promise<void> =>
    void undo.use(
      await filterPackets(
        cluster,
        source,
        `tcp dport ${PORTS.direct} ${verdict}`,
        `tcp sport ${PORTS.direct} ${verdict === "drop" ? "drop" : "accept"}`,
      ),
    );
  const killed = fault.includes("kill source") ? source : fault.includes("kill target") ? target : undefined;
  const inflict = async (): Promise<void> => {
    if (killed === undefined) return await block(fault.includes("cut") ? "drop" : "reject with tcp reset");
    signal(await cluster.dev.node(killed).agentPid(), "SIGKILL");
    laboratory.agentDied(killed);
  };

  let id: string;
  if (fault.endsWith("in the freeze"))
    id = await heldAt(laboratory, source, "criu network-lock", "after", async (held) => {
      const started = await laboratory.startMove(target);
      await held();
      await inflict();
      return started;
    });
  else if (fault.endsWith("during the copy")) {
    id = await laboratory.startMove(target, MigrationMode.AUTO, SLOW);
    await until("the copy to be under way", async () => {
      return ((await laboratory.migration(id))?.bytesDone ?? 0) > COPY_BEGUN_BYTES;
    });
    await inflict();
  } else {
    if (fault !== "direct link: no fault") await inflict();
    id = await laboratory.startMove(target);
  }

  const { error, figures, state } = await laboratory.ended(id);
  await whole(laboratory);
  await laboratory.checkUnharmed(state === "finished" ? target : source);
  if (killed !== undefined) return { outcome: state === "finished" ? "moved" : "stayed", words: error };
  if (state !== "finished") throw new Error(`the move was called off: ${error}`);
  const words = figures?.direct === true ? "it went directly" : "NATS took over";
  if (figures?.direct !== (fault === "direct link: no fault")) throw new Error(words);
  return { outcome: "moved", words };
}
