/** Makes things happen in seeds with sleep: requests, packets, and reboots for which hosts save their containers. */

import { AllocationState } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import type { SimCluster } from "../cluster.ts";
import type { Machine } from "../machine.ts";
import type { Draw } from "../requests.ts";
import { silent } from "../silent.ts";

const requestOf =
  (wake: boolean): Draw =>
  (asked, { random }) => {
    const all = Object.values(asked.state().containers);
    const state = wake ? AllocationState.ASLEEP : AllocationState.RUNNING;
    const container = random.maybe(
      random.chance(0.9) ? all.filter(({ allocation }) => allocation?.state === state) : all,
    );
    return container && silent((scheduler) => scheduler.sleep.request(container.id, wake));
  };

export const SLEEP_DRAWS: Readonly<Record<string, readonly [weight: number, draw: Draw]>> = {
  sleep: [16, requestOf(false)],
  wake: [3, requestOf(true)],
  moveSleeper: [
    8,
    (asked, { random }) => {
      const container = random.maybe(
        Object.values(asked.state().containers).filter(({ allocation }) => allocation?.asleep),
      );
      const request = { mode: MigrationMode.AUTO, blackoutBudgetMs: 0, reason: "operator" };
      return (
        container &&
        silent((scheduler) => scheduler.migrations.start({ ...request, containerId: container.id }))
      );
    },
  ],
};

/** A host waits this long for its containers to be saved, at most. */
const SAVES_WITHIN_MS = 2_000;

export function scheduleSleep(cluster: SimCluster, untilMs: number): void {
  const { world } = cluster;
  const random = world.random.fork("sleep");
  const often = (everyMs: number, happen: (machine: Machine) => void): void =>
    void world.after(random.between(0, 2 * everyMs), undefined, () => {
      if (world.nowMs > untilMs) return;
      happen(random.pick(cluster.machines));
      often(everyMs, happen);
    });
  often(random.pick([300, 1_500, 6_000]), ({ agent, links }) => {
    const link = random.maybe([...links.values()]);
    if (link !== undefined) world.after(0, agent, () => link.receive());
  });
  // Packets for a sleeper that moves reach both of its hosts.
  const inMoves = random.chance(0.6) ? random.next() : 0;
  const { onMove } = cluster.referee;
  cluster.referee.onMove = (from, to, isSwitched) => {
    onMove(from, to, isSwitched);
    if (world.nowMs > untilMs || !random.chance(inMoves)) return;
    const { containers } = cluster.referee.state;
    for (const machine of cluster.machines.filter(({ name }) => name === from || name === to))
      world.after(10 ** random.between(0, 3), machine.agent, () => {
        for (const [id, link] of machine.links) if (containers[id]?.migrationId) link.receive();
      });
  };
  // In seeds of the kind "outage", nothing happens to the hosts.
  if (cluster.kind === "outage") return;
  const reboot = (machine: Machine): void => {
    cluster.powerOff(machine);
    world.after(random.pick([200, 3_000, 20_000]), undefined, () => cluster.powerOn(machine, false));
  };
  if (random.chance(0.5))
    often(random.pick([8_000, 20_000]), (machine) => {
      const { agent, saveAll } = machine;
      if (saveAll === undefined) return;
      world.trace(`${machine.name} shuts down`);
      world.after(0, agent, () => void saveAll());
      world.after(random.between(0, SAVES_WITHIN_MS), undefined, () => reboot(machine));
    });
  // A wake is short, so the other faults seldom hit one.
  const inWakes = random.chance(0.4) ? random.next() * 0.3 : 0;
  cluster.kernel.onWake = (machine) => {
    if (world.nowMs <= untilMs && random.chance(inWakes)) world.after(0, undefined, () => reboot(machine));
  };
}
