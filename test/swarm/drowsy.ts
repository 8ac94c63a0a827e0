/**
 * Containers with --sleep-after, whose clients wait for an answer that takes longer than that. The containers must stay
 * awake until they have answered, and then fall asleep although a connection is open.
 */

import { setTimeout as delay } from "node:timers/promises";

import { ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { PORTS } from "./kinds.ts";
import { COMMAND, IMAGE, type Lane, Member } from "./members.ts";
import { type Events, type Outcome, playRound, type Round } from "./round.ts";
import { RUN_FLAGS, untilRouted } from "./ways.ts";

const SLEEP_AFTER_MS = 10_000;
/** The agent needs some seconds to notice that a container is idle. */
export const PONDER_MS = SLEEP_AFTER_MS + 8_000;
const PORT_SHIFT = 100;
const ROUTE_HOST = "drowsy.test";
const FIXED = {
  address: ENTRY_ADDRESS,
  portShift: PORT_SHIFT,
  answerer: "subject",
  isLossy: false,
  count: 1,
  perSecond: 10,
} as const;

/**
 * Starts the containers, and resolves with the function that plays their rounds. They stay until the cluster goes: a
 * change of routes makes the proxy close new connections, also those of other rounds.
 *
 * @param root the proxy's certificate; without it, no route is tried
 * @param sleeps false for the control, whose containers never sleep
 */
export async function startDrowsy(
  cluster: TestCluster,
  client: Member,
  { root, sleeps }: { readonly root: string | undefined; readonly sleeps: boolean },
): Promise<(round: Pick<Round, "patienceMs" | "say" | "signal">) => Promise<Outcome[]>> {
  const servers: Member[] = [];
  const start = async (name: string, ...flags: string[]): Promise<void> => {
    const sleepy = sleeps ? ["--sleep-after", `${SLEEP_AFTER_MS}ms`] : [];
    await cluster.must("run", ...RUN_FLAGS, ...sleepy, ...flags, name, IMAGE, "--", ...COMMAND);
    const server = Member.inContainer(cluster, name);
    await server.untilItSays("listening");
    servers.push(server);
  };
  await start("drowsy", "--publish", `${PORTS.roomy + PORT_SHIFT}:${PORTS.roomy}`);
  const lanes: Lane[] = [{ ...FIXED, way: "entry", kinds: ["slow-answer"] }];
  if (root !== undefined) {
    await start("drowsy-route", "--route", `${ROUTE_HOST},port=${PORTS.web}`);
    await untilRouted(cluster, ROUTE_HOST, root);
    lanes.push({ ...FIXED, way: "route", kinds: ["slow-page"], route: { host: ROUTE_HOST, root } });
  }

  return async (round) => {
    const play = (name: string, own: Lane[], events: Events): Promise<Outcome> =>
      playRound({ ...round, name, lanes: new Map([[client, own]]), answerers: servers }, events);
    const { signal } = round;
    const slow = await play("sleep-after", lanes, () => delay(PONDER_MS, undefined, { signal }));
    if (slow.faults.length > 0) return [slow];
    const idle = await play(
      "sleep-after-idle",
      [{ ...FIXED, way: "entry", kinds: ["idle-through-sleep"] }],
      async () => {
        await delay(SLEEP_AFTER_MS, undefined, { signal });
        for (const { name } of sleeps ? servers : [])
          await until(
            `${name} to fall asleep`,
            async () => (await cluster.container(name)).state === "asleep",
          );
        await client.setHushed(false);
      },
    );
    return [slow, idle];
  };
}
