/** Hosts that follow their power commands, with the real state machine and planners, but without a log or a clock. */

import { Feature } from "../../proto/contract/sandbox.ts";
import { AllocationState, type Command, MigrationState } from "../../proto/gen/godwit/v1/log.ts";
import {
  BalancePolicy,
  type BalanceSettings,
  type ContainerSpec,
  MigrationFigures,
} from "../../proto/gen/godwit/v1/spec.ts";
import { DEFAULT_BALANCE } from "../model/balance-settings.ts";
import type { ContainerLoad } from "../plan/balance/load.ts";
import { command } from "../state/command.ts";
import { PlannedDisruptions } from "../plan/disruption.ts";
import { planDrains } from "../plan/drain.ts";
import { MoveLimits } from "../plan/move-limits.ts";
import { planLeases } from "../plan/observe.ts";
import { PlannedUse } from "../plan/placement/choose-node.ts";
import { planPlacements } from "../plan/placement/unplaced.ts";
import { WaitingRoom } from "../plan/placement/waiting-room.ts";
import { PowerPlanner } from "../plan/power/planner.ts";
import type { PowerTimes } from "../plan/power/scene.ts";
import { VoterPlanner } from "../plan/voters.ts";
import { eventsOf } from "../operations/events.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import { isDown } from "../state/power.ts";
import { Drive, idOf } from "./drive.ts";
import { FakeObservedCluster } from "./fake-observed-cluster.ts";
import { sampleNode, sampleVoter } from "./sample.ts";

const LEASE_MS = 3_000;
export const TIMES: PowerTimes = { commandMs: 4_000, offMs: 6_000, onMs: 20_000 };
const STEP_MS = 1_000;

export class PowerWorld {
  readonly drive = new Drive();
  readonly seen = new FakeObservedCluster();
  planner = new PowerPlanner();
  times: PowerTimes | undefined = TIMES;
  readonly control = new Set<string>();
  /** CPU use by container name, in thousandths of a core. */
  readonly cpu = new Map<string, number>();
  /** These hosts have no power. */
  readonly dark = new Set<string>();
  /** Commands such as "on n4" that fail, and those that succeed without any effect. */
  readonly failing = new Set<string>();
  readonly ignored = new Set<string>();
  /** Time after which "off" takes effect. */
  offAfterMs = 0;
  readonly keptFiles = new Set<string>();
  /** Connections go through these hosts. */
  readonly gateways = new Set<string>();
  /** The commands that were run, and the events with their subjects. */
  readonly commands: string[] = [];
  readonly events: string[] = [];
  /** Hosts that were hit by "off" while they were in service. */
  readonly harmed: string[] = [];
  #pending: { readonly node: string; readonly atMs: number }[] = [];
  readonly #voters = new VoterPlanner();
  readonly #room = new WaitingRoom();
  #ids = 0x1000;
  #containers = 0;

  constructor(hosts: number, settings: Partial<BalanceSettings> = {}, { hasVoters = false } = {}) {
    for (let at = 1; at <= hosts; at += 1) {
      const features = [Feature.volumes];
      const info = (hasVoters ? sampleVoter : sampleNode)(`n${at}`, { features });
      this.drive.must(command("nodeJoined", { info, incarnation: "i" }));
    }
    this.set(settings);
  }

  get cluster(): Cluster {
    return this.drive.cluster;
  }
  /** Names the hosts that have power. */
  get on(): string {
    return Object.keys(this.cluster.state.nodes)
      .filter((name) => !this.dark.has(name))
      .join(" ");
  }
  readonly newId = (): string => idOf((this.#ids += 1));

  set(changes: Partial<BalanceSettings>): void {
    const own = {
      policy: BalancePolicy.AUTO,
      savePower: true,
      lowForMs: 30_000,
      roundMs: 2_000,
      holdRounds: 3,
    };
    const settings = { ...DEFAULT_BALANCE, ...own, ...this.cluster.state.balancing?.settings, ...changes };
    this.drive.must(command("balanceSet", { settings }));
  }

  /** Creates a container, on that node or wherever there is room. Returns its number. */
  run(name: string, node = "", spec: Partial<ContainerSpec> = {}): number {
    this.#containers += 1;
    if (node === "") this.drive.create(this.#containers, name, spec);
    else this.drive.run(this.#containers, name, node, spec);
    return this.#containers;
  }

  nodeOf(name: string): string | undefined {
    const { index, state } = this.cluster;
    return state.containers[index.idByName.get(name) ?? ""]?.allocation?.node;
  }

  /** Replaces the leader. Commands of the earlier one still take effect. */
  elect(): void {
    this.planner = new PowerPlanner();
  }

  go(seconds: number): void {
    for (let step = 0; step < seconds; step += 1) {
      this.#runCommands();
      this.drive.atMs += STEP_MS;
      this.#report();
      this.#plan();
    }
  }

  /** Runs until the event occurs, and stops before its power command is run. */
  until(event: string): void {
    const from = this.events.length;
    for (let seconds = 0; !this.events.includes(event, from); seconds += 1) {
      if (seconds > 600) throw new Error(`no ${event}: ${this.planner.remarks.join("; ")}`);
      this.go(1);
    }
  }

  #runCommands(): void {
    const { atMs } = this.drive;
    for (const order of this.planner.takeOrders(this.cluster)) {
      const text = `${order.action} ${order.node}`;
      this.commands.push(text);
      if (this.failing.has(text)) this.planner.failed(order, "it failed");
      else if (this.ignored.has(text)) continue;
      else if (order.action === "on") this.dark.delete(order.node);
      else this.#pending.push({ node: order.node, atMs: atMs + this.offAfterMs });
    }
    for (const { node } of this.#pending.filter((one) => one.atMs <= atMs)) {
      if (!isDown(this.cluster.state.nodes[node]) || this.cluster.index.onNode.has(node))
        this.harmed.push(node);
      this.dark.add(node);
    }
    this.#pending = this.#pending.filter((one) => one.atMs > atMs);
  }

  #report(): void {
    const { index, state } = this.cluster;
    for (const name of Object.keys(state.nodes).filter((one) => !this.dark.has(one))) {
      this.seen.leases.set(name, this.drive.atMs + LEASE_MS);
      this.seen.voters.set(name, state.voters?.version ?? 0);
      const here = [...(index.onNode.get(name) ?? [])];
      const load = { keptVolumes: 0, keptCopies: Number(this.keptFiles.has(name)) };
      this.seen.report(
        name,
        here.map((containerId) => ({ containerId })),
        true,
        { load },
      );
      const picture = this.seen.nodes.get(name);
      if (picture !== undefined && this.gateways.has(name))
        picture.report = { ...picture.report, translated: { count: 1, examples: ["a client"] } };
      for (const id of here) this.#start(id);
    }
    for (const id of [...index.moving]) {
      const { containerId = "", state: progress, to = "" } = state.migrations[id] ?? {};
      if (this.dark.has(to)) this.#apply([command("migrationAborted", { id, reason: "its target is off" })]);
      else if (progress === MigrationState.RUNNING) this.#apply([command("migrationSwitched", { id })]);
      else this.#apply([command("migrationFinished", { id, figures: MigrationFigures.create() })]);
      this.#start(containerId);
    }
  }

  #start(id: string): void {
    const state = this.cluster.state.containers[id]?.allocation?.state;
    if (state === AllocationState.PENDING || state === AllocationState.STARTING)
      this.drive.observe(Number.parseInt(id, 16), AllocationState.RUNNING);
  }

  #loadOf(id: string): ContainerLoad {
    const container = this.cluster.state.containers[id];
    return {
      cpuMillis: (container && this.cpu.get(nameOf(container))) ?? 0,
      residentBytes: 0,
    } as ContainerLoad;
  }

  #plan(): void {
    const { cluster, newId, seen, times } = this;
    const [nowMs, leaseMs] = [this.drive.atMs, LEASE_MS];
    const book = {
      container: (id: string) => this.#loadOf(id),
      isSilent: (name: string) => this.dark.has(name),
    };
    const round = {
      newId,
      nowMs,
      disruptions: new PlannedDisruptions(cluster),
      limits: new MoveLimits(cluster),
    };
    this.#apply([
      ...planLeases(cluster, seen, { leaseMs, names: Object.keys(cluster.state.nodes), nowMs }),
      ...this.#voters.plan(cluster, seen, { leaseMs, nowMs }),
      ...planPlacements(cluster, seen, { planned: new PlannedUse(cluster), room: this.#room, nowMs }),
      ...planDrains(cluster, seen, round),
      ...this.planner.plan(
        { cluster, seen, book, nowMs, leaseMs, times, controlHosts: () => this.control },
        newId,
      ),
    ]);
  }

  #apply(commands: readonly Command[]): void {
    for (const one of commands) {
      const events = eventsOf(this.cluster, one);
      if (this.drive.try(one) === undefined)
        this.events.push(...events.map(({ kind, subject }) => `${kind} ${subject}`));
    }
  }
}
