/** Simulates changes of trust zones. */

import type { SimCluster } from "./cluster.ts";
import type { Operator } from "./operator.ts";
import { silent } from "./silent.ts";

/** In a tenth of the seeds, operators assign the hosts to trust zones, and change the assignment again. */
export const scheduleZones = (cluster: SimCluster, operator: Operator, untilMs: number): void => {
  const { machines, world } = cluster;
  const random = world.random.fork("zones");
  if (!random.chance(0.1)) return;
  const next = (): void => {
    if (world.nowMs > untilMs) return;
    const { name } = random.pick(machines);
    const zone = random.pick(["red", "red", "blue", ""]);
    operator.ask("zone", () => silent((scheduler) => scheduler.nodes.setZone(name, zone)));
    world.after(random.between(500, 8_000), undefined, next);
  };
  world.after(random.between(0, 10_000), undefined, next);
};
