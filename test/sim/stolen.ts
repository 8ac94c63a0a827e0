/** Simulates the theft of a host. */

import type { SimCluster } from "./cluster.ts";
import { keyOf } from "./machine.ts";
import type { Operator } from "./operator.ts";
import { silent } from "./silent.ts";

const LOOK_MS = 2_000;

/**
 * In some seeds, a host is marked as stolen while it may continue to run, and another machine gets its name.
 * That machine has an empty disk and its own key, which operators accept.
 */
export const scheduleTheft = (cluster: SimCluster, operator: Operator, untilMs: number): void => {
  const { machines, referee, world } = cluster;
  const random = world.random.fork("stolen");
  // In seeds of the kind "outage", only the control plane breaks, and no host may freeze its containers.
  if (cluster.kind === "outage" || !random.chance(0.1)) return;
  const machine = random.pick(machines);
  const { name } = machine;
  world.after(random.between(5_000, untilMs), undefined, () => {
    world.trace(`${name} is stolen`);
    const replacedFromMs = world.nowMs + random.between(0, 30_000);
    const look = (): void => {
      world.after(LOOK_MS, undefined, look);
      const { barredHosts, nodes } = referee.state;
      const barred = barredHosts[name];
      if (barred?.putOut !== true) {
        // The host may not be a node yet, or may have been removed.
        if (nodes[name] !== undefined || barred !== undefined)
          operator.ask("mark as stolen", () => silent((scheduler) => scheduler.nodes.markStolen(name)));
      } else if (barred.admittedKey.length > 0) return;
      // The order to mark the host as stolen may arrive late, and affect the new machine. In that case, the new
      // machine is replaced as well.
      else if (barred.streamKeys.some((key) => key.equals(keyOf(machine)))) {
        if (world.nowMs >= replacedFromMs) cluster.replace(machine);
      } else
        // The cluster has given up everything on the stolen host, whatever that host still does.
        operator.ask("let another machine in", () =>
          silent((scheduler) =>
            scheduler.state().nodes[name] === undefined
              ? scheduler.nodes.trustKey(name, keyOf(machine))
              : scheduler.nodes.remove(name, true),
          ),
        );
    };
    look();
  });
};
