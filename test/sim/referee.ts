/**
 * Reads the log as it is written, and checks each entry against every rule. It has its own replica of the
 * state, but does not use the state machine's indexes, because these may be wrong.
 */

import {
  LogEntry,
  MigrationState,
  NodeState,
  DesiredState,
  type Command,
  type MigrationStarted,
  type State,
} from "../../proto/gen/godwit/v1/log.ts";
import { CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { companionsOf } from "../../scheduler/state/group-move.ts";
import { balanceSettingsOf } from "../../scheduler/state/rules/balancing.ts";
import { isAvailable } from "../../scheduler/state/availability.ts";
import { beginsAnew } from "../../scheduler/state/failover.ts";
import { Replica, stateHash } from "../../scheduler/log/replica.ts";
import type { StoredEntry } from "../../scheduler/log/log-store.ts";
import { movesWith } from "../../scheduler/state/sharing.ts";
import type { Kernel, Ruling } from "./kernel.ts";
import type { Machine } from "./machine.ts";
import { OnceRule } from "./once-rule.ts";
import { hasOwnData, ownDataBreach } from "./own-data.ts";
import { Refusals } from "./refusals.ts";
import { RollbackRule } from "./rollback-rule.ts";
import { rebootBreach } from "./shutdowns.ts";
import { sleepBreach } from "./sleep/rules.ts";
import { isClosed, neighbourFault, outdatedCopyBreach, stateFault } from "./state-rules.ts";
import type { World } from "./world.ts";
import { ZoneRule } from "./zone-rule.ts";

/** Returns the identity of a command that must occur only once. */
const identityOf = ({ command }: Command): string | undefined => {
  switch (command?.$case) {
    case "checkpointStarted":
    case "containerCreated":
    case "migrationStarted":
      return `${command.$case} ${command.value.id}`;
    case "drainStarted":
      return `${command.$case} ${command.value.drainId}`;
    case "leaderElected":
      return `${command.$case} ${command.value.epoch}`;
    default:
      return undefined;
  }
};

/** Commands after which a migration may have lost something. */
const MAY_LOSE: ReadonlySet<string> = new Set(["migrationLost", "nodeRemoved", "nodeFenced"]);

/**
 * States are compared only at some entries and at the end. That is enough, because a difference does not
 * disappear again.
 */
const COMPARED_EVERY = 5;
const isCompared = (sequence: number): boolean => sequence % COMPARED_EVERY === 0;

/** Largest age of a report on which a leader still acts. */
const HEARD_MS = 30_000;

/** Longest time between the decision to remove something and the log entry for it. */
const LATE_MS = 500;

interface Explained {
  readonly epoch: number;
  /** The source of a move that has been switched. */
  readonly source: string | undefined;
}

export class Referee implements Ruling {
  readonly replica = new Replica();
  readonly #world: World;
  readonly #kernel: Kernel;
  readonly #hashes = new Map<number, string>();
  readonly #given = new Set<string>();
  readonly #made = new Set<string>();
  readonly #entryIds = new Set<string>();
  /** The highest epoch of each container that the log has assigned. */
  readonly #epochs = new Map<string, number>();
  readonly #accepted = new Set<string>();
  /** Ids of requests that have taken effect. */
  readonly #requests = new Set<string>();
  /** Hash of the state before the repeated request that is being applied. */
  #repeated: string | undefined;
  /** Containers that may end because the log says that their node was lost or removed. */
  #explained = new Map<string, Explained>();
  /**
   * Time when the leader made the entry that is being applied, by the leader's clock. The entry may reach the
   * log much later.
   */
  #madeAtMs = 0;
  /** For each container, the time of the entry that ended its last move. */
  readonly #movedAtMs = new Map<string, number>();
  readonly #takenAtMs = new Map<string, number>();
  readonly #refusals = new Refusals();
  readonly #zones = new ZoneRule();
  readonly #once: OnceRule;
  readonly #rollbacks = new RollbackRule();
  /** Migrations that are known to have lost something. */
  readonly #lost = new Set<string>();
  /** For each migration, the life of its container that was switched. */
  readonly #moved = new Map<string, number | undefined>();
  #leaderEpoch = 0;
  /** Called at each step of each move. */
  onMove: (from: string, to: string, isSwitched: boolean) => void = () => undefined;
  /** Called when a container is ordered to resume from a checkpoint. */
  onRestore: (containerId: string) => void = () => undefined;
  /** Called after each entry, with its accepted commands. */
  onLogged: (commands: readonly Command[]) => void = () => undefined;
  counts = new Map<string, number>();

  constructor(world: World, kernel: Kernel) {
    this.#world = world;
    this.#kernel = kernel;
    this.#once = new OnceRule(kernel.machines);
  }

  get state(): State {
    return this.replica.cluster.state;
  }

  stored(stored: StoredEntry): void {
    const entry = LogEntry.decode(stored.bytes);
    const kinds = entry.commands.map(({ command }) => command?.$case ?? "?").join();
    this.#world.trace(`log ${stored.sequence} epoch ${entry.epoch} ${kinds}`);
    if (this.#entryIds.has(entry.id)) this.#world.violated(`entry ${entry.id} is in the log twice`);
    this.#entryIds.add(entry.id);
    const isStale = entry.epoch < this.state.epoch;
    const before = isStale ? this.#contentHash() : undefined;
    const explained = new Map(this.#explain());
    const breaches: (string | undefined)[] = [];
    const sequels: ((() => void) | undefined)[] = [];
    this.#madeAtMs = entry.atMs;
    // Checks each command before it is applied, and records the rule that it would break if it is accepted.
    const { outcomes } = this.replica.apply(stored, (command) => {
      this.#endRepeated(stored.sequence);
      // A node may be lost, fenced and back within one entry.
      if (command.command?.$case === "nodeFenced")
        for (const [id, how] of this.#explain()) if (!explained.has(id)) explained.set(id, how);
      const rollback = this.#rollbacks.look(this.state, command, entry.atMs);
      sequels.push(rollback.taken);
      breaches.push(
        this.#once.breach(this.state, command) ??
          this.#breach(command) ??
          this.#zones.breach(this.state, command) ??
          sleepBreach(this.state, command) ??
          (hasOwnData(this.#world.seed) ? ownDataBreach(this.state, command) : undefined) ??
          rollback.breach ??
          outdatedCopyBreach(this.state, command),
      );
      if (this.#requests.has(command.requestId ?? "")) this.#repeated = this.#contentHash();
    });
    this.#endRepeated(stored.sequence);
    if (before !== undefined && before !== this.#contentHash())
      this.#world.violated(
        `entry ${stored.sequence} of epoch ${entry.epoch} changed the state, and epoch ${this.#leaderEpoch} had begun`,
      );
    for (const [id, before] of explained) this.#forgive(id, before);
    this.#explain();
    if (isCompared(stored.sequence)) this.#hashes.set(stored.sequence, stateHash(this.replica.cluster));
    for (const [at, command] of entry.commands.entries()) {
      const isAccepted = outcomes[at] === undefined;
      const isRepeated = this.#requests.has(command.requestId ?? "");
      this.#count(command, isAccepted);
      const refusal = this.#refusals.note(stored.sequence, command, isAccepted);
      if (refusal !== undefined) this.#world.violated(`entry ${stored.sequence}: ${refusal}`);
      if (isAccepted && !isRepeated) sequels[at]?.();
      const breach = breaches[at];
      if (isAccepted && !isRepeated && breach !== undefined)
        this.#world.violated(`entry ${stored.sequence}: ${breach}`);
    }
    this.#state();
    for (const { command } of entry.commands)
      if (command?.$case === "migrationFinished" || command?.$case === "migrationAborted") {
        const { containerId, state } = this.state.migrations[command.value.id] ?? {};
        if (containerId !== undefined && state !== MigrationState.RUNNING)
          this.#movedAtMs.set(containerId, entry.atMs);
      }
    this.#excuseLost(entry.commands);
    this.#followCheckpoints(entry.commands, outcomes);
    this.onLogged(entry.commands.filter((_, at) => outcomes[at] === undefined));
    for (const { command } of entry.commands)
      if (command?.$case === "migrationStarted" || command?.$case === "migrationSwitched") {
        const migration = this.state.migrations[command.value.id];
        if (migration === undefined) continue;
        const isSwitched = migration.state === MigrationState.SWITCHED;
        const moves = movesWith(this, migration);
        const group = moves.map(({ containerId }) => containerId);
        for (const { containerId, id } of moves) {
          if (!isSwitched || this.#moved.has(id)) continue;
          this.#moved.set(id, this.#kernel.newestLife(containerId));
          this.#kernel.groups.set(containerId, group);
        }
        this.onMove(migration.from, migration.to, isSwitched);
      }
  }

  /** Allows containers that the log calls lost to end, and to restart from their images. */
  #excuseLost(commands: readonly Command[]): void {
    if (!commands.some(({ command }) => MAY_LOSE.has(command?.$case ?? ""))) return;
    for (const { containerId, id, state } of Object.values(this.state.migrations)) {
      if (state !== MigrationState.LOST || this.#lost.has(id)) continue;
      this.#lost.add(id);
      this.#kernel.forgive(containerId);
    }
  }

  #followCheckpoints(commands: readonly Command[], outcomes: readonly unknown[]): void {
    for (const [at, { command }] of commands.entries()) {
      if (outcomes[at] !== undefined) continue;
      switch (command?.$case) {
        case "checkpointStarted":
          this.#takenAtMs.set(command.value.id, this.#world.nowMs);
          break;
        case "containerRestored":
          // An operator has asked for an earlier state of the container, so the present one may be lost.
          this.#kernel.forgive(command.value.containerId);
          this.#kernel.beginsFrom(command.value.containerId, command.value);
          this.onRestore(command.value.containerId);
          break;
        case "allocationPlaced": {
          const { checkpointId = "", containerId, epoch } = command.value;
          this.#kernel.beginsFrom(containerId, checkpointId === "" ? undefined : { checkpointId, epoch });
          if (checkpointId !== "") this.onRestore(containerId);
          break;
        }
        default:
      }
    }
  }

  /** Returns how long an incomplete checkpoint has been in progress. */
  takenForMs(id: string): number {
    return this.#world.nowMs - (this.#takenAtMs.get(id) ?? 0);
  }

  /** Checks that a repeated request, which had already taken effect, changed nothing. */
  #endRepeated(sequence: number): void {
    const before = this.#repeated;
    this.#repeated = undefined;
    if (before !== undefined && before !== this.#contentHash())
      this.#world.violated(`entry ${sequence}: a request that had been granted was granted once more`);
  }

  /** Hashes the state without the part that every entry changes. */
  #contentHash(): string {
    const { state } = this.replica.cluster;
    return stateHash({ state: { ...state, lastSequence: 0 } } as Parameters<typeof stateHash>[0]);
  }

  /**
   * Collects the containers of lost nodes. They may be started elsewhere, because the loss of their node is
   * recorded.
   */
  #explain(): ReadonlyMap<string, Explained> {
    this.#explained = new Map();
    const { containers, migrations, nodes } = this.state;
    for (const { id, allocation, migrationId } of Object.values(containers)) {
      const node = nodes[allocation?.node ?? ""];
      if (allocation === undefined || node?.state === NodeState.READY) continue;
      const migration = migrations[migrationId];
      const source = migration?.state === MigrationState.SWITCHED ? migration.from : undefined;
      this.#explained.set(id, { epoch: allocation.epoch, source });
    }
    return this.#explained;
  }

  /**
   * Allows a container of a lost node to restart from its image if it now belongs to another node. If it was
   * returned to the source of its move, the source must continue with the state that it kept.
   */
  #forgive(id: string, { epoch, source }: Explained): void {
    const now = this.state.containers[id]?.allocation;
    if (now?.epoch === epoch) return;
    const isBack = now !== undefined && now.node === source;
    if (isBack && this.#kernel.whereItIs(id)?.name === source) return;
    this.#kernel.forgive(id);
    if (isBack) this.#kernel.givenBack(id, now.node);
  }

  /**
   * Checks a cold move that no operator ordered against the service's disruption budget, because it makes a
   * container unavailable for a time.
   */
  #budgetFault({ containerId, from, mode, reason }: MigrationStarted): string | undefined {
    if (mode !== MigrationMode.COLD || reason === "operator") return undefined;
    const { cluster } = this.replica;
    const container = cluster.state.containers[containerId];
    const { spec, removing = true } = cluster.state.services[container?.service ?? ""] ?? {};
    if (container === undefined || spec === undefined || removing || !isAvailable(cluster, container))
      return undefined;
    // A drain with --force respects budgets until its deadline, by the leader's clock, but not after it.
    const { deadlineMs = 0, force = false } = cluster.state.nodes[from]?.drain ?? {};
    if (force && deadlineMs > 0) return undefined;
    const { limit } = spec.disruption ?? {};
    const most = limit?.$case === "maxUnavailable" ? limit.value : 1;
    const available = Object.values(cluster.state.containers).filter(
      (other) => other.service === spec.name && isAvailable(cluster, other),
    ).length;
    return available - 1 < spec.replicas - most
      ? `${containerId} is moved cold (${reason}) with ${available} of ${spec.replicas} of ${spec.name} available, of which ${most} may be missing`
      : undefined;
  }

  /** Checks that the balancer's own moves stay within its settings. */
  #balanceFault({ balance, containerId }: MigrationStarted): string | undefined {
    if (balance === undefined || !this.#world.hasTrueClocks) return undefined;
    const { coolDownMs, parallel } = balanceSettingsOf(this.state);
    const container = this.state.containers[containerId];
    const along = container ? companionsOf(this.replica.cluster, container, MigrationMode.PRECOPY) : [];
    const running = along.filter(({ stopped }) => !stopped);
    if (running.some(({ mode }) => mode === MigrationMode.COLD))
      return `${containerId} is balanced, which restarts another of its group`;
    for (const id of [containerId, ...running.map((one) => one.container.id)]) {
      const restedMs = this.#madeAtMs - (this.#movedAtMs.get(id) ?? -Infinity);
      if (restedMs < coolDownMs - LATE_MS)
        return `${id} is balanced again after ${Math.round(restedMs)} of ${coolDownMs} ms`;
    }
    const moving = [...this.replica.cluster.index.moving].filter(
      (id) => this.state.migrations[id]?.balance !== undefined,
    ).length;
    return moving >= parallel
      ? `${containerId} is balanced beside ${moving} others, and ${parallel} may be at once`
      : undefined;
  }

  /** Checks that each keeper has the checkpoint, except keepers whose disk was replaced a moment ago. */
  #storedFault(id: string): string | undefined {
    const missing = (this.state.checkpoints[id]?.keepers ?? []).find((keeper) => {
      const machine = this.#kernel.machines.get(keeper);
      if (machine === undefined || machine.diskSinceMs >= this.#world.nowMs - HEARD_MS) return false;
      return this.#kernel.chainOf(id).some((link) => !machine.kept.has(link));
    });
    return missing === undefined
      ? undefined
      : `checkpoint ${id} counts as stored, and ${missing} has not got it`;
  }

  /** Returns the rule that the command would break if it took effect now. */
  #breach({ command }: Command): string | undefined {
    const { state } = this;
    switch (command?.$case) {
      case "allocationPlaced": {
        const { containerId, node } = command.value;
        return isClosed(state, node)
          ? `${containerId} comes to ${node}, which is cordoned or lost`
          : neighbourFault(state, containerId, node);
      }
      case "migrationStarted": {
        const { containerId, to } = command.value;
        return isClosed(state, to)
          ? `${containerId} is to move to ${to}, which is cordoned or lost`
          : (neighbourFault(state, containerId, to) ??
              this.#budgetFault(command.value) ??
              this.#balanceFault(command.value));
      }
      case "migrationSwitched": {
        const { id } = command.value;
        const to = state.migrations[id]?.to ?? "";
        return state.nodes[to]?.state === NodeState.LOST
          ? `migration ${id} is switched to ${to}, which is lost`
          : undefined;
      }
      case "nodeFenced": {
        const machine = this.#kernel.machines.get(command.value.node);
        return machine?.isUp === true && machine.isLeased && !machine.isFenced
          ? `the containers of ${machine.name} are said to stand still, and it lets them run`
          : rebootBreach(state, command.value.node);
      }
      case "checkpointStored":
        return this.#storedFault(command.value.id);
      case "migrationLost": {
        const { id } = command.value;
        const { containerId = "" } = state.migrations[id] ?? {};
        const where = this.#kernel.whereItIs(containerId);
        // The entry is also correct if the host restarted the container from its image before anybody knew
        // what was lost.
        return where === undefined || this.#kernel.newestLife(containerId) !== this.#moved.get(id)
          ? undefined
          : `migration ${id} counts ${containerId} as lost, and ${where.name} has it`;
      }
      case "containerRemoved": {
        const { id } = command.value;
        if (state.containers[id]?.removeForce === true) return undefined;
        const running = this.#kernel.runningOn(id);
        return running.length === 0
          ? undefined
          : `${id} is forgotten, and runs on ${running.map(({ name }) => name).join()}`;
      }
      default:
        return undefined;
    }
  }

  #count(command: Command, isAccepted: boolean): void {
    const kind = `${command.command?.$case ?? "?"}${isAccepted ? "" : " (rejected)"}`;
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    if (isAccepted && command.command?.$case === "migrationStarted" && command.command.value.balance?.ofGroup)
      this.counts.set("group balanced", (this.counts.get("group balanced") ?? 0) + 1);
    const { requestId = "" } = command;
    const isRepeated = this.#requests.has(requestId);
    if (isAccepted && requestId !== "") this.#requests.add(requestId);
    const identity = identityOf(command);
    if (identity === undefined || isRepeated) return;
    // Requests with an id may be repeated, and the log does not show whether the first attempt was refused.
    if (command.command?.$case !== "leaderElected" && requestId === "") {
      if (this.#made.has(identity)) this.#world.violated(`${identity} is in the log twice`);
      this.#made.add(identity);
    }
    if (isAccepted) this.#accepted.add(identity);
  }

  #state(): void {
    const { state } = this;
    if (state.epoch < this.#leaderEpoch)
      this.#world.violated(`the leader's epoch fell from ${this.#leaderEpoch} to ${state.epoch}`);
    this.#leaderEpoch = state.epoch;
    for (const { id, allocation } of Object.values(state.containers)) {
      if (allocation === undefined) continue;
      const before = this.#epochs.get(id) ?? 0;
      if (allocation.epoch < before)
        this.#world.violated(`the epoch of ${id} fell from ${before} to ${allocation.epoch}`);
      const given = `${id} ${allocation.node} ${allocation.epoch}`;
      if (allocation.epoch === before && !this.#given.has(given))
        this.#world.violated(`epoch ${before} of ${id} was given twice, last to ${allocation.node}`);
      this.#epochs.set(id, allocation.epoch);
      this.#given.add(given);
    }
    this.#once.follow(state);
    const fault = stateFault(state) ?? this.#rollbacks.fault(state);
    if (fault !== undefined) this.#world.violated(`after entry ${state.lastSequence}: ${fault}`);
  }

  /** Compares the state of a scheduler that has applied an entry. */
  applied(name: string, replica: Replica): void {
    if (isCompared(replica.sequence)) this.compare(name, replica);
  }
  compare(name: string, replica: Replica): void {
    const expected = this.#hashes.get(replica.sequence) ?? this.replica.hash();
    if (expected !== stateHash(replica.cluster))
      this.#world.violated(`${name} has another state than others have at entry ${replica.sequence}`);
  }

  isAccepted(identity: string): boolean {
    return this.#accepted.has(identity);
  }
  /** Returns true if the command is in the log, whether or not it had an effect. */
  isMade(identity: string): boolean {
    return this.#made.has(identity);
  }

  wasGiven(containerId: string, node: string, epoch: number): boolean {
    return this.#given.has(`${containerId} ${node} ${epoch}`);
  }
  isExcused(containerId: string, restartGeneration: number): boolean {
    const container = this.state.containers[containerId];
    if (container === undefined || container.removing || container.retiring) return true;
    if (this.#explained.has(containerId) || container.preemption !== undefined) return true;
    return container.desired === DesiredState.STOPPED || container.restartGeneration > restartGeneration;
  }

  sees(what: "begins" | "runs", machine: Machine, containerId: string): void {
    const breach = this.#once[what](this.state, machine, containerId);
    if (breach !== undefined) this.#world.violated(breach);
  }

  isKept(checkpointId: string, node: string): boolean {
    const checkpoint = this.state.checkpoints[checkpointId];
    return checkpoint?.state === CheckpointState.STORED && checkpoint.keepers.includes(node);
  }

  isRemoved(containerId: string): boolean {
    return this.state.containers[containerId]?.removing !== false;
  }

  isForgotten(containerId: string): boolean {
    const container = this.state.containers[containerId];
    if (container === undefined || container.removing || container.retiring) return true;
    if (this.#explained.has(containerId)) return true;
    // A container that was stopped to make room still has its files, unless it restarts from its image.
    return container.preemption !== undefined && beginsAnew(container) && !hasOwnData(this.#world.seed);
  }
}
