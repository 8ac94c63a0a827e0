/**
 * Breaks parts of the cluster at times drawn from the seed. Each seed has its own weights: some faults are
 * frequent in it, and others never happen.
 */

import { GodwitError } from "../../shared/error.ts";
import { killAgent } from "./agent-process.ts";
import type { SimCluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";
import { controlPlaneGoes } from "./outage.ts";
import type { Random } from "./random.ts";
import type { Process } from "./world.ts";

/** @param machine The host that the fault affects, if it affects a host. */
type Fault = (cluster: SimCluster, random: Random, machine: Machine) => void;

/** Draws how long a fault lasts: from moments to longer than any lease or limit. */
const lastsMs = (random: Random): number =>
  random.pick([50, 500, 3_000, 10_000, 25_000]) * random.between(0.5, 1.5);

const FAULTS: Readonly<Record<string, Fault>> = {
  agentDies: (cluster, random, machine) => {
    killAgent(machine);
    cluster.world.after(lastsMs(random), undefined, () => cluster.restartAgent(machine));
  },
  powerFails: (cluster, random, machine) => {
    cluster.powerOff(machine);
    const losesDisk = random.chance(0.2);
    cluster.world.after(lastsMs(random), undefined, () => cluster.powerOn(machine, losesDisk));
  },
  /** Nothing tells the others that the host and the leader on it are gone, and the log needs an election of its own. */
  machineFallsSilent: (cluster, random, machine) => {
    const { leader, server, world } = cluster;
    cluster.count("machine fell silent");
    cluster.powerOff(machine);
    if (leader !== undefined) standStill(cluster, random, leader.process);
    server.down = true;
    world.after(random.between(4_000, 9_000), undefined, () => (server.down = false));
    world.after(lastsMs(random), undefined, () => cluster.powerOn(machine, false));
  },
  agentIsCutOff: (cluster, random, { agent, leaseThread }) => {
    if (agent !== undefined) cutOff(cluster, random, agent, leaseThread);
  },
  /**
   * Splits the hosts into two groups that cannot reach each other. Hosts of one group may also lose their
   * connection to NATS.
   */
  hostsArePartitioned: (cluster, random) => {
    const { sides } = cluster.hosts;
    if (sides.size > 0) return;
    cluster.world.trace("the hosts are partitioned");
    for (const { agent, leaseThread, name } of cluster.machines) {
      const side = random.below(2);
      sides.set(name, side);
      if (side === 1 && agent !== undefined && random.chance(0.7))
        cutOff(cluster, random, agent, leaseThread);
    }
    cluster.world.after(lastsMs(random), undefined, () => sides.clear());
  },
  controlPlaneGoes: (cluster, random) => {
    controlPlaneGoes(cluster, random, lastsMs(random));
  },
  schedulerIsCutOff: (cluster, random) => {
    const scheduler = random.maybe([...cluster.schedulers.values()]);
    if (scheduler !== undefined) cutOff(cluster, random, scheduler.process);
  },
  agentStandsStill: (cluster, random, { agent, leaseThread }) => {
    if (agent !== undefined) standStill(cluster, random, agent, leaseThread);
  },
  /** Pauses the agent's main loop, while the thread that keeps the lease continues. */
  agentIsBusy: (cluster, random, { agent }) => {
    if (agent !== undefined) standStill(cluster, random, agent);
  },
  schedulerStandsStill: (cluster, random) => {
    const scheduler = random.maybe([...cluster.schedulers.values()]);
    if (scheduler !== undefined) standStill(cluster, random, scheduler.process);
  },
  schedulerDies: (cluster, random) => {
    const id = random.pick(cluster.schedulerIds);
    cluster.killScheduler(id);
    cluster.world.after(lastsMs(random), undefined, () => cluster.startScheduler(id));
  },
  /** Orders a scheduler to lead, whether or not another one does. */
  schedulerIsMadeToLead: (cluster, random) => {
    const scheduler = random.maybe([...cluster.schedulers.values()]);
    if (scheduler === undefined) return;
    cluster.world.after(0, scheduler.process, () => {
      cluster.world.trace(`${scheduler.id} is to lead`);
      void scheduler.running?.lead().catch((error: unknown) => {
        if (GodwitError.from(error).code !== "unavailable") throw error;
      });
    });
  },
  logIsDown: (cluster, random) => {
    cluster.world.trace("the log does not answer");
    cluster.server.down = true;
    cluster.world.after(lastsMs(random), undefined, () => {
      cluster.server.down = false;
    });
  },
  diskIsFull: (cluster, random, machine) => {
    if (machine.isDiskFull) return;
    cluster.world.trace(`the disk of ${machine.name} is full`);
    machine.isDiskFull = true;
    cluster.world.after(lastsMs(random), undefined, () => {
      machine.isDiskFull = false;
    });
  },
  criuDies: (cluster, _, machine) => cluster.kernel.killCriu(machine),
  containerExits: (cluster, random, machine) => {
    const id = random.maybe([...machine.copies.keys()]);
    if (id !== undefined) cluster.kernel.exit(machine, id, random.pick([0, 1, 137]));
  },
  clockJumps: (cluster, random, { agent }) => {
    const processes = [...cluster.schedulers.values()].map((scheduler) => scheduler.process);
    const process = random.maybe(agent === undefined ? processes : [...processes, agent]);
    if (process === undefined) return;
    cluster.world.hasTrueClocks = false;
    process.skewMs += random.pick([-60_000, -1_000, 1_000, 20_000, 24 * 3_600_000]);
    cluster.world.trace(`the clock of ${process.name} jumps`);
  },
};

/**
 * Faults that are also used in seeds with splits, because they make a host, a voter or a leader forget or
 * miss something about leases.
 */
const BESIDE_SPLITS: ReadonlySet<string> = new Set([
  "agentDies",
  "powerFails",
  "diskIsFull",
  "schedulerDies",
  "schedulerIsMadeToLead",
  "schedulerStandsStill",
]);

/** Faults that may prevent a target from running a container that it already owns. */
const TARGETS_FAULTS = ["agentDies", "powerFails", "agentIsCutOff", "criuDies", "criuDies"] as const;

const cutOff = (cluster: SimCluster, random: Random, ...processes: (Process | undefined)[]): void => {
  const ms = lastsMs(random);
  for (const process of processes) {
    const connection = process === undefined ? undefined : cluster.bus.of(process);
    if (connection === undefined || connection.link.cut) continue;
    cluster.world.trace(`${connection.owner.name} is cut off`);
    cluster.bus.cut(connection);
    cluster.world.after(ms, undefined, () => cluster.bus.heal(connection));
  }
};

const standStill = (cluster: SimCluster, random: Random, ...processes: (Process | undefined)[]): void => {
  const ms = lastsMs(random);
  for (const process of processes) {
    if (process === undefined || process.paused !== undefined) continue;
    cluster.world.trace(`${process.name} stands still`);
    cluster.world.pause(process);
    cluster.world.after(ms, undefined, () => cluster.world.resume(process));
  }
};

/** Chooses faults for one seed, each with its weight. */
class Mood {
  readonly #faults: readonly { readonly fault: Fault; readonly weight: number }[];
  readonly #total: number;

  constructor(random: Random, isSplit: boolean) {
    this.#faults = Object.entries(FAULTS).map(([name, fault]) => ({
      fault,
      weight: random.chance(0.45) || (isSplit && !BESIDE_SPLITS.has(name)) ? 0 : random.next() ** 2,
    }));
    this.#total = this.#faults.reduce((sum, { weight }) => sum + weight, 0);
  }
  strike(cluster: SimCluster, random: Random, machine: Machine): void {
    let at = random.next() * this.#total;
    for (const { fault, weight } of this.#faults) {
      at -= weight;
      if (weight === 0 || at > 0) continue;
      fault(cluster, random, machine);
      return;
    }
  }
}

/** Breaks something at random intervals until the given time, and also in the middle of moves. */
export const scheduleFaults = (cluster: SimCluster, untilMs: number): void => {
  const { world } = cluster;
  const random = world.random.fork("faults");
  const mood = new Mood(random, ["splits", "deaf leaders"].includes(cluster.kind));
  const everyMs = random.pick([1_000, 3_000, 8_000, 20_000]);
  const next = (): void => {
    world.after(random.between(0, 2 * everyMs), undefined, () => {
      if (world.nowMs > untilMs) return;
      mood.strike(cluster, random, random.pick(cluster.machines));
      next();
    });
  };
  next();
  const strikeIn = (ms: number, name: string, strike: (machine: Machine) => void): void => {
    const machine = cluster.kernel.machines.get(name);
    world.after(ms, undefined, () => {
      if (machine !== undefined && world.nowMs < untilMs) strike(machine);
    });
  };
  const inMoves = random.chance(0.5) ? random.next() ** 2 * 0.4 : 0;
  const inSwitches = random.chance(0.3) ? random.next() * 0.6 : 0;
  // The containers of a group begin to run so close together that the faults below hardly ever come between them.
  const inGroups = world.random.fork("faults in groups");
  cluster.kernel.onRunAhead = ({ name }) => {
    if (inGroups.chance(0.5)) return;
    strikeIn(inGroups.between(1, 5), name, (machine) => {
      cluster.powerOff(machine);
      world.after(inGroups.between(1, 1_000), undefined, () => cluster.powerOn(machine, false));
    });
  };
  cluster.referee.onMove = (from, to, isSwitched) => {
    if (world.nowMs > untilMs) return;
    // The fault follows within milliseconds, because most of what can go wrong in a move happens that fast.
    const soonMs = (most: number): number => 10 ** random.between(-1, most);
    if (random.chance(inMoves))
      strikeIn(soonMs(3), random.pick([from, to]), (machine) => mood.strike(cluster, random, machine));
    // Pages that a post-copy has not sent yet are lost with its source.
    if (isSwitched && random.chance(inSwitches / 2))
      strikeIn(soonMs(3), from, (machine) => FAULTS["powerFails"]?.(cluster, random, machine));
    if (isSwitched && random.chance(inSwitches))
      strikeIn(soonMs(2), to, (machine) => FAULTS[random.pick(TARGETS_FAULTS)]?.(cluster, random, machine));
  };
};
