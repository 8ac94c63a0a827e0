/**
 * Containers with --sleep-after, whose clients wait for an answer that takes longer than that. The containers must stay
 * awake until they have answered, and then fall asleep although a connection is open.
 */

import { setTimeout as delay } from "node:timers/promises";

import { ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { type KindName, PORTS } from "./kinds.ts";
import { COMMAND, IMAGE, type Lane, Member, type Program } from "./members.ts";
import { type Outcome, playRound, type Round } from "./round.ts";
import { RUN_FLAGS, untilRouted } from "./ways.ts";

const SLEEP_AFTER_MS = 10_000;
/** The agent needs some seconds to notice that a container is idle. */
export const PONDER_MS = SLEEP_AFTER_MS + 8_000;
const PORT_SHIFT = 100;
const ROUTE_HOST = "drowsy.test";

/**
 * @param root the proxy's certificate; without it, no route is tried
 * @param sleeps false for the control, whose containers never sleep
 */
export async function playDrowsy(
  cluster: TestCluster,
  program: Program,
  round: Pick<Round, "patienceMs" | "say" | "signal">,
  { root, sleeps }: { readonly root: string | undefined; readonly sleeps: boolean },
): Promise<Outcome> {
  await using stack = new AsyncDisposableStack();
  const client = Member.inClient(cluster, program, stack, "--mute");
  const lanes: Lane[] = [];
  const servers: Member[] = [];
  const start = async (
    name: string,
    flags: string[],
    kinds: KindName[],
    more: Partial<Lane>,
  ): Promise<void> => {
    const sleepy = sleeps ? ["--sleep-after", `${SLEEP_AFTER_MS}ms`] : [];
    await cluster.must("run", ...RUN_FLAGS, ...sleepy, ...flags, name, IMAGE, "--", ...COMMAND);
    stack.defer(async () => void (await cluster.must("rm", "--force", name)));
    const server = Member.inContainer(cluster, name);
    await server.untilItSays("listening");
    servers.push(server);
    const fixed = {
      address: ENTRY_ADDRESS,
      portShift: PORT_SHIFT,
      answerer: "subject",
      isLossy: false,
    } as const;
    lanes.push({ ...fixed, way: name, kinds, count: kinds.length, perSecond: 10, ...more });
  };
  if (root !== undefined) {
    const route = { host: ROUTE_HOST, root };
    await start("drowsy-route", ["--route", `${ROUTE_HOST},port=${PORTS.web}`], ["slow-page"], { route });
    await untilRouted(cluster, ROUTE_HOST, root);
  }
  await start(
    "drowsy",
    ["--publish", `${PORTS.roomy + PORT_SHIFT}:${PORTS.roomy}`],
    ["slow-answer", "idle-through-sleep"],
    {},
  );

  return await playRound(
    { ...round, name: "sleep-after", lanes: new Map([[client, lanes]]), answerers: servers },
    async (collect) => {
      await delay(PONDER_MS, undefined, { signal: round.signal });
      // Only the client's notes are read, because reading those of a sleeper wakes it.
      const haveEnded = async (): Promise<boolean> => (await collect([client])).called.length >= lanes.length;
      await until("the slow answers", haveEnded, round.patienceMs + 30_000);
      for (const { name } of sleeps ? servers : [])
        await until(
          `${name} to fall asleep after its answer`,
          async () => (await cluster.container(name)).state === "asleep",
        );
      await client.giveWord();
    },
  );
}
