/**
 * Simulates outages of the control plane: all of NATS with the log, all schedulers, or both go away and come
 * back in any order.
 *
 * In some seeds, nothing else breaks. In those, no container may be frozen because of it.
 */

import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { SimCluster } from "./cluster.ts";
import type { Troubles } from "./conditions.ts";
import type { Machine } from "./machine.ts";
import type { Random } from "./random.ts";

const PARTS = ["nats", "schedulers"] as const;
const LOOK_MS = 2_000;
/** Time between two looks at what the hosts have stored. It is far shorter than the time between two reports. */
const WATCH_MS = 10;

/**
 * Takes parts of the control plane away, each for a time of its own. Returns the time when the last one is
 * back.
 */
export const controlPlaneGoes = (cluster: SimCluster, random: Random, mostMs: number): number => {
  const { world } = cluster;
  const parts = random.pick([[PARTS[0]], [PARTS[1]], PARTS, PARTS]);
  let overMs = 0;
  const during = (begin: () => void, end: () => void, spreadMs: number): void => {
    const fromMs = random.between(0, spreadMs);
    const untilMs = fromMs + random.between(mostMs / 4, mostMs);
    world.after(fromMs, undefined, begin);
    world.after(untilMs, undefined, end);
    overMs = Math.max(overMs, untilMs);
  };
  for (const part of parts)
    if (part === "nats")
      during(
        () => cluster.loseNats(),
        () => cluster.restoreNats(),
        5_000,
      );
    else
      for (const id of cluster.schedulerIds)
        during(
          () => cluster.killScheduler(id),
          () => cluster.startScheduler(id),
          5_000,
        );
  return world.nowMs + overMs;
};

/**
 * Makes message loss rarer. Otherwise, containers could be frozen because of the bad network, and the seed
 * would not show that an outage alone freezes none.
 */
export const mild = (troubles: Troubles, random: Random): Troubles => ({
  ...troubles,
  loss: random.pick([0, 0, 0.005]),
  slowMessageMs: Math.min(troubles.slowMessageMs, 20),
  slowDiskMs: Math.min(troubles.slowDiskMs, 500),
  failedWrite: 0,
});

/** Returns true if all hosts are up and know the voters, and the voters are not being changed. */
const isAtRest = (cluster: SimCluster): boolean => {
  const { nodes, voters } = cluster.referee.state;
  return (
    voters !== undefined &&
    voters.previous.length === 0 &&
    cluster.machines.every(
      (machine) =>
        machine.isUp &&
        !machine.isFenced &&
        machine.peers.size === cluster.machines.length - 1 &&
        nodes[machine.name]?.state === NodeState.READY &&
        cluster.storedLeaseOf(machine)?.voters?.version === voters.version,
    )
  );
};

/**
 * Cuts a host off until all others withhold it, and calls `onCleared` as soon as the leader has heard it
 * again, when the others do not know that yet. There is no call if the host's lease ends first.
 */
const withholdAndClear = (cluster: SimCluster, host: Machine, onCleared: () => void): void => {
  const { bus, leaseMs, machines, world } = cluster;
  const listOf = (machine: Machine) => cluster.storedLeaseOf(machine)?.withheld;
  const others = machines.filter((machine) => machine !== host);
  const untilMs = world.nowMs + leaseMs;
  const watch = (holds: () => boolean, then: () => void): void => {
    if (holds() || world.nowMs >= untilMs) then();
    else world.after(WATCH_MS, undefined, () => watch(holds, then));
  };
  world.trace(`${host.name} loses its way to NATS`);
  for (const connection of cluster.connectionsOf(host)) bus.cut(connection);
  watch(
    () => others.every((other) => listOf(other)?.nodes.includes(host.name)),
    () => {
      const withheldIn = Math.max(...others.map((other) => listOf(other)?.version ?? 0));
      const isCleared = (): boolean => (listOf(host)?.version ?? 0) > withheldIn;
      for (const connection of cluster.connectionsOf(host)) bus.heal(connection);
      watch(isCleared, () => {
        if (isCleared() && isAtRest(cluster)) onCleared();
      });
    },
  );
};

/** Begins an outage once the cluster is settled, and ends it before the given time. */
export const scheduleOutage = (cluster: SimCluster, untilMs: number): void => {
  const { kernel, world } = cluster;
  const random = world.random.fork("outage");
  let isOnlyOutage = false;
  kernel.onStandstill = (machine) => {
    // An operator may have switched off a host meanwhile, which may have been a voter.
    if (!isOnlyOutage || cluster.machines.some(({ isUp }) => !isUp)) return;
    world.violated(`${machine.name} stops its containers, and only the control plane was away`);
  };
  const begin = (what: string): void => {
    isOnlyOutage = true;
    cluster.count(what);
  };
  const natsGoes = (what: string, straggler?: Machine): void => {
    begin(what);
    cluster.loseNats();
    world.after(random.between(1, 2) * cluster.leaseMs, undefined, () => cluster.restoreNats(straggler));
  };
  const look = (): void => {
    world.after(LOOK_MS, undefined, () => {
      const leftMs = untilMs - world.nowMs;
      if (leftMs < 20_000) return;
      if (!isAtRest(cluster)) {
        look();
        return;
      }
      // Chance alone almost never brings about the two worst cases.
      const host = random.pick(cluster.machines);
      if (random.chance(0.2)) natsGoes("outage with a straggler", host);
      else if (random.chance(0.25))
        withholdAndClear(cluster, host, () => natsGoes("outage after a clearance"));
      else {
        begin("outage that may stop nobody");
        controlPlaneGoes(cluster, random, leftMs - 10_000);
      }
    });
  };
  look();
};
