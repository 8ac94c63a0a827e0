/** Simulates operators who stop a container while its checkpoint is being restored, and start it again later. */

import type { SimCluster } from "./cluster.ts";
import type { Operator } from "./operator.ts";
import { silent } from "./silent.ts";

/** About the longest time that a restore takes when nothing is broken. */
const RESTORE_MS = 200;

export const scheduleInterruptions = (cluster: SimCluster, operator: Operator, untilMs: number): void => {
  const { referee, world } = cluster;
  const random = world.random.fork("interruptions");
  const askIn = (ms: number, id: string, action: "start" | "stop"): void => {
    world.after(ms, undefined, () => {
      if (world.nowMs < untilMs)
        operator.ask(`${action} of a restore`, () =>
          silent((scheduler) => scheduler.containers.setDesired(id, action)),
        );
    });
  };
  referee.onRestore = (id) => {
    if (!random.chance(0.3)) return;
    const stopInMs = random.between(0, RESTORE_MS);
    askIn(stopInMs, id, "stop");
    askIn(stopInMs + random.between(0, 4_000), id, "start");
  };
};
