/** Cuts a host of a settled cluster off, and checks that only a recent message of it counts as a sign of life. */

import { lateAfterMs } from "../../proto/contract/leader-clock.ts";
import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { SimCluster } from "./cluster.ts";

/** Time in which a calm cluster acts on a message, or on the end of a lease. */
const REACTION_MS = 1_000;
/** A new leader gives hosts this much extra time at most, besides a lease. */
const OVERLAP_MS = 3_000;
/** Longer than any delay in a calm network, by which a host's estimate of the leader's clock is ahead. */
const DELAY_MS = 10;

export async function leakLateReports(cluster: SimCluster): Promise<void> {
  const { bus, leaseMs, referee, world } = cluster;
  const pass = (ms: number) => world.runUntil(world.nowMs + ms);
  await pass(leaseMs + OVERLAP_MS);
  const machine = cluster.machines.find(
    ({ bootedAs, isUp, name }) => isUp && referee.state.nodes[name]?.incarnation === bootedAs,
  );
  if (machine === undefined) return;
  const connections = cluster.connectionsOf(machine);
  const leak = (): void => {
    for (const connection of connections)
      if (bus.leak(connection, lateAfterMs(leaseMs) + DELAY_MS) > 0) cluster.count("old reports arrive");
  };
  const checkLost = (after: string): void => {
    if (referee.state.nodes[machine.name]?.state !== NodeState.LOST)
      world.violated(`${machine.name} is cut off, and counts as ready after ${after}`);
  };

  world.trace(`what ${machine.name} sends gets stuck`);
  for (const { link } of connections) Object.assign(link, { cut: true, stuck: [] });
  await pass(0.9 * leaseMs);
  leak();
  await pass(0.1 * leaseMs + REACTION_MS);
  checkLost("its lease");

  await pass(leaseMs);
  leak();
  await pass(REACTION_MS);
  checkLost("old reports");

  const { leader } = cluster;
  if (leader !== undefined) {
    world.pause(leader.process);
    await pass(leaseMs / 2);
    world.resume(leader.process);
    await pass(REACTION_MS);
    checkLost("a pause of the leader");
  }
  for (const { link } of connections) Object.assign(link, { cut: false, stuck: undefined });
}
