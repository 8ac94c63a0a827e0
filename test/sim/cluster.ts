/** Builds the simulated cluster of one seed: hosts, schedulers, and the networks between them. */

import type { LeaseMemory } from "../../agent/fence/lease.ts";
import { Bus, type SimConnection } from "./bus.ts";
import { Conditions, drawTroubles, withLateOrders } from "./conditions.ts";
import { enter } from "./context.ts";
import { startAgent, killAgent } from "./agent-process.ts";
import { beginFence } from "./fence.ts";
import { HostNetwork } from "./host-network.ts";
import { Kernel } from "./kernel.ts";
import { Machine } from "./machine.ts";
import { mild } from "./outage.ts";
import { LogServer } from "./log-server.ts";
import { PageSessions } from "./page-sessions.ts";
import { SimPower } from "./power/power.ts";
import type { Random } from "./random.ts";
import {
  drawKind,
  FIRST_SLEEP_SEED,
  FIRST_STORAGE_SEED,
  hasEverything,
  kindDraws,
  savesPower,
  type SeedKind,
} from "./seed-kind.ts";
import { Referee } from "./referee.ts";
import { SimScheduler } from "./scheduler-process.ts";
import { Storage } from "./storage/storage.ts";
import { StreamHub } from "./stream-hub.ts";
import type { World } from "./world.ts";
import { SHORT_LEASE_MS } from "../../proto/contract/lease.ts";

export const MIB = 1024 * 1024;
/** Longest time that a client usually takes to reconnect, as a fraction of a lease. */
const WAY_BACK = 0.8;
const HOUR_MS = 3_600_000;

export class SimCluster {
  readonly world: World;
  readonly random: Random;
  readonly conditions: Conditions;
  readonly bus: Bus;
  readonly hosts: HostNetwork;
  readonly server: LogServer;
  readonly kernel: Kernel;
  readonly referee: Referee;
  readonly machines: Machine[] = [];
  readonly schedulerIds: readonly string[];
  /** Keyed by id; undefined means that the scheduler is not running. */
  readonly schedulers = new Map<string, SimScheduler>();
  /** Hosts that stay off because an operator has confirmed that they are. */
  readonly keptOff = new Set<Machine>();
  readonly counts = new Map<string, number>();
  readonly kind: SeedKind;
  /** Undefined in seeds without volumes. */
  readonly storage: Storage | undefined;
  /** True if nothing breaks. Only some seeds with volumes are so. */
  readonly isCalm: boolean;
  /** Undefined in seeds in which no power is saved. */
  readonly power: SimPower | undefined;
  /** True if containers sleep in this seed. */
  readonly hasSleep: boolean;
  readonly leaseMs: number;
  readonly #leaderLeaseMs: number;
  readonly #confirmBy: "read" | "append";
  readonly #snapshotEvery: number;
  readonly #skews: boolean;
  readonly #losesState: boolean;
  #incarnations = 0;

  constructor(world: World) {
    this.world = world;
    this.random = world.random.fork("cluster");
    const { random } = this;
    const draws = kindDraws(world.random);
    this.kind = drawKind(draws);
    const troubles = drawTroubles(random);
    this.conditions = new Conditions(
      this.kind === "outage"
        ? mild(troubles, draws)
        : this.kind === "late orders"
          ? withLateOrders(troubles)
          : troubles,
    );
    this.hasSleep = world.seed >= FIRST_SLEEP_SEED;
    const hasStorage = (world.seed >= FIRST_STORAGE_SEED && !this.hasSleep) || hasEverything(world.seed);
    // With volumes, an outage of the control plane alone shows less than a time without any fault.
    this.isCalm = hasStorage && this.kind === "outage";
    if (this.isCalm) this.conditions.calm();
    this.storage = hasStorage ? new Storage(this) : undefined;
    this.bus = new Bus(world, this.conditions);
    this.hosts = new HostNetwork(world, this.conditions);
    this.server = new LogServer(world, this.conditions);
    this.kernel = new Kernel(world);
    this.referee = new Referee(world, this.kernel);
    this.kernel.ruling = this.referee;
    this.server.onStored = (stored) => this.referee.stored(stored);
    this.leaseMs = random.pick([3_000, 6_000, 15_000]);
    this.#leaderLeaseMs = random.pick([1_000, 3_000]);
    this.#confirmBy = random.pick(["read", "append"]);
    this.#snapshotEvery = random.pick([5, 20, 1_000]);
    this.#skews = random.chance(hasStorage ? 0.1 : 0.4);
    world.hasTrueClocks = !this.#skews;
    enter({
      world,
      conditions: this.conditions,
      bus: this.bus,
      hosts: this.hosts,
      kernel: this.kernel,
      hub: new StreamHub(world, this.conditions),
      sessions: new PageSessions(world),
      streams: new Map(),
      data: this.storage?.referee,
      random: world.random.fork("hosts"),
      leaseMs: this.leaseMs,
      count: (what) => this.count(what),
    });
    this.power = savesPower(world.seed) ? new SimPower(this) : undefined;
    // Three voters stay on in any case.
    const nodes = (this.power === undefined ? 2 : 4) + random.below(4);
    const versions = world.random.fork("versions");
    this.#losesState = versions.chance(0.5);
    for (let at = 1; at <= nodes; at += 1) {
      const machine = new Machine(`n${at}`, this.#newIncarnation(), {
        memoryBytes: random.pick([512, 1_024, 2_048]) * MIB,
        cpuMillis: random.pick([1_000, 2_000, 4_000]),
      });
      this.machines.push(machine);
      this.kernel.machines.set(machine.name, machine);
    }
    this.schedulerIds = Array.from({ length: 1 + random.below(3) }, (_, at) => `s${at + 1}`);
  }

  #newIncarnation(): string {
    this.#incarnations += 1;
    return `incarnation-${this.#incarnations}`;
  }
  #skewMs(): number {
    return this.#skews ? this.random.pick([0, -HOUR_MS, 40, -700, 5_000, 24 * HOUR_MS]) : 0;
  }

  start(): void {
    for (const id of this.schedulerIds) this.startScheduler(id);
    for (const machine of this.machines) {
      beginFence(machine);
      startAgent(machine, this.#skewMs());
    }
  }

  /** Returns the NATS connections of the machine's agent and its lease thread. */
  connectionsOf({ agent, leaseThread }: Machine): SimConnection[] {
    return [agent, leaseThread].flatMap((process) =>
      process === undefined ? [] : (this.bus.of(process) ?? []),
    );
  }

  startScheduler(id: string): void {
    if (this.schedulers.has(id)) return;
    const scheduler = new SimScheduler({
      id,
      server: this.server,
      // Without a lease in the configuration, operators can change it.
      leaseMs: hasEverything(this.world.seed) && this.leaseMs === SHORT_LEASE_MS ? undefined : this.leaseMs,
      leaderLeaseMs: this.#leaderLeaseMs,
      confirmBy: this.#confirmBy,
      snapshotEvery: this.#snapshotEvery,
      skewMs: this.#skewMs(),
      power: this.power,
      onApplied: (one, replica) => this.referee.applied(one.id, replica),
      onEnd: (one) => {
        if (this.schedulers.get(one.id) !== one) return;
        this.killScheduler(one.id);
        this.world.after(1_000, undefined, () => this.startScheduler(one.id));
      },
    });
    this.schedulers.set(id, scheduler);
  }
  killScheduler(id: string): void {
    this.schedulers.get(id)?.kill();
    this.schedulers.delete(id);
  }
  get leader(): SimScheduler | undefined {
    return [...this.schedulers.values()].find(
      ({ process, running }) => process.paused === undefined && running?.leads === true,
    );
  }

  /** Takes down all nats-servers, and the log with them. */
  loseNats(): void {
    this.world.trace("all nats-servers are gone");
    this.server.down = true;
    this.bus.goDown();
  }
  /** @param straggler A host that takes a whole lease to reconnect, while all other clients are fast. */
  restoreNats(straggler?: Machine): void {
    this.world.trace("the nats-servers are back");
    this.server.down = false;
    if (straggler === undefined) {
      this.bus.comeBack(WAY_BACK * this.leaseMs);
      return;
    }
    const late = this.connectionsOf(straggler);
    this.bus.comeBack(0, late);
    for (const connection of late) this.world.after(this.leaseMs, undefined, () => this.bus.heal(connection));
  }
  storedLeaseOf({ leaseFile }: Machine): LeaseMemory | undefined {
    return leaseFile === undefined ? undefined : (JSON.parse(leaseFile.text) as LeaseMemory);
  }
  count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  powerOff(machine: Machine): void {
    if (!machine.isUp) return;
    this.world.trace(`${machine.name} loses its power`);
    killAgent(machine);
    this.kernel.powerOff(machine);
    // In some seeds, state folders are in memory, so a host forgets its lease when it loses power.
    if (this.#losesState) machine.leaseFile = undefined;
  }
  powerOn(machine: Machine, losesDisk: boolean): void {
    if (machine.isUp || this.keptOff.has(machine) || this.power?.switchedOff.has(machine)) return;
    this.world.trace(`${machine.name} has power again${losesDisk ? ", with another disk" : ""}`);
    if (losesDisk) this.kernel.loseDisk(machine, this.#newIncarnation());
    machine.isUp = true;
    machine.boots += 1;
    beginFence(machine);
    startAgent(machine, this.#skewMs());
  }
  /** Replaces the machine with another one of the same name. */
  replace(machine: Machine): void {
    this.powerOff(machine);
    machine.generation += 1;
    this.kernel.loseDisk(machine, this.#newIncarnation());
    this.world.after(WAY_BACK * this.leaseMs, undefined, () => this.powerOn(machine, false));
  }
  /** Keeps the machine off for a time. An operator who has confirmed that a host is off must do the same. */
  keepOff(machine: Machine, ms: number): void {
    this.keptOff.add(machine);
    this.world.after(ms, undefined, () => {
      this.keptOff.delete(machine);
      this.powerOn(machine, false);
    });
  }
  restartAgent(machine: Machine): void {
    if (machine.isUp && machine.agent === undefined) startAgent(machine, this.#skewMs());
  }

  /** Repairs everything that was broken. */
  heal(): void {
    this.world.trace("everything works again");
    this.conditions.calm();
    this.storage?.heal();
    this.kernel.needs.evenFromMs = this.world.nowMs;
    this.server.down = false;
    this.hosts.sides.clear();
    this.bus.comeBack(200);
    this.keptOff.clear();
    for (const machine of this.machines) {
      machine.isDiskFull = false;
      this.powerOn(machine, false);
      this.restartAgent(machine);
      for (const process of [machine.agent, machine.leaseThread])
        if (process !== undefined) this.world.resume(process);
    }
    for (const { process } of this.schedulers.values()) this.world.resume(process);
    for (const connection of this.bus.connections) this.bus.heal(connection);
    for (const id of this.schedulerIds) this.startScheduler(id);
  }
}
