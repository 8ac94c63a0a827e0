/** One scheduler process: its replica of the state and, while it leads, the leader's work. */

import type { Expiries } from "../../shared/net/certificate-expiry.ts";
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "pino";
import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import type { Disk } from "../../proto/gen/godwit/v1/scheduler.ts";
import { Committer } from "../log/committer.ts";
import type { EventQuery } from "../log/event-log.ts";
import type { Link } from "../log/link.ts";
import { idFrom, type Machine } from "../log/machine.ts";
import type { OpenedLog } from "../log/open.ts";
import type { Applied } from "../log/replica.ts";
import { takeSnapshot } from "../log/snapshots.ts";
import { Snapshotter } from "../log/snapshotter.ts";
import { formatBytes, formatSeconds } from "../model/quantity.ts";
import { containerWarnings } from "../plan/container-warnings.ts";
import { eventsOf, projectOfEvent } from "../operations/events.ts";
import type { ObservedMoves } from "../plan/observed-cluster.ts";
import { backupWarnings } from "../operations/backups/schedule.ts";
import { volumeWarnings } from "../plan/volume-warnings.ts";
import { definitionsWarnings } from "../state/rules/definitions.ts";
import { storageWarnings } from "../plan/storage-warnings.ts";
import { strandedWarning } from "../plan/stranded.ts";
import type {
  DeepReadonlyState,
  LogServer,
  DryRun,
  Runtime,
  Scheduler,
  SchedulerMember,
  SchedulerStatus,
} from "../public.ts";
import type { Cluster } from "../state/cluster.ts";
import { isRepeated } from "../state/requests.ts";
import { encryptionWarnings } from "../plan/encryption.ts";
import { entryWarnings } from "../plan/entry.ts";
import { forgetTouched } from "../state/touched.ts";
import { UNSEEN, whyOf, type WhyView } from "../plan/movable.ts";
import { Changes } from "./requests/changes.ts";
import { limitsWarning } from "../operations/limits/operations.ts";
import { type Certificate, certificatesOf, certificateWarnings } from "./requests/certificates.ts";
import { machineWarnings, stuckWarnings } from "./requests/machine-warnings.ts";
import { Leader } from "./leader.ts";
import { Membership } from "./election/membership.ts";
import { sleepWarnings } from "../plan/sleep-warnings.ts";
import { lostWarning, nodeWarnings } from "./requests/node-warnings.ts";
import { runtimeOf } from "./requests/runtime.ts";
import { auditWarnings } from "../state/rules/audit.ts";
import { isBookkeeping } from "../operations/access/operations.ts";
import { withItsAuthor, requestId, takeRequestId } from "./requests/request.ts";
import { initialSettings } from "./election/initial-settings.ts";
import { operationsOf, type ResourceOperations } from "../operations/all.ts";
import type { OperationsContext } from "../operations/operations.ts";
import { dryRunOf } from "../operations/dry-run.ts";
import type { EventDraft } from "../operations/event.ts";
import { powerWarnings } from "../plan/power/warnings.ts";
import { controlHostsOf, type PowerSwitch } from "./hosts/power-switch.ts";
import { LastHeard } from "./election/last-heard.ts";
import { leaseOf } from "../state/rules/failover.ts";
import { WhatIfResponse } from "../../proto/gen/godwit/v1/failover.ts";
import { whatIf } from "../operations/failover/what-if.ts";
import { tooOld } from "../../proto/contract/speaks.ts";
import { GodwitError } from "../../shared/error.ts";
import { outdatedAgents } from "./hosts/outdated-agents.ts";
import { commandDuringUpgrade } from "../state/upgrade.ts";

/** Schedulers announce the entries that they append. This interval finds entries whose announcement was lost. */
const LOOK_AT_LOG_MS = 5_000;
const LATE_EVENTS_MS = 30_000;

export interface RunningSchedulerOptions {
  readonly link: Link;
  readonly machine: Machine;
  readonly id: string;
  readonly logger: Logger;
  /** The hosts' lease. If set, it overrides the cluster's setting. */
  readonly leaseMs: number | undefined;
  readonly leaderLeaseMs: number;
  readonly addresses: readonly string[];
  readonly disks: () => readonly Disk[];
  readonly expiries: () => Expiries;
  readonly version?: string | undefined;
  readonly onAppended?: ((ms: number) => void) | undefined;
  readonly power?: PowerSwitch | undefined;
  /** Names and addresses of this machine and of the nats-servers. */
  readonly controlHosts?: readonly string[];
  /** How a leader makes sure that it leads; see Committer. */
  readonly confirmBy: "read" | "append";
  readonly snapshotEvery: number;
  readonly opened: OpenedLog;
}

// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- the constructor assigns these members
export interface RunningScheduler extends ResourceOperations {}

export class RunningScheduler implements Scheduler {
  readonly id: string;
  readonly #options: RunningSchedulerOptions;
  readonly #committer: Committer;
  readonly #snapshotter: Snapshotter;
  readonly #membership: Membership;
  readonly #context: OperationsContext;
  readonly #lastHeard: LastHeard;
  readonly #changes = new Changes();
  readonly #cleanup = new DisposableStack();
  /** Events of the entry that is being applied, one list for each command. */
  #drafts: EventDraft[][] = [];
  /**
   * True once the log was replayed: entries applied from then on are new, and not those of a
   * leader that may be long gone.
   */
  #hasReplayed = false;
  #leader: Leader | undefined;
  #reelection: Promise<void> | undefined;
  #disposed: Promise<void> | undefined;

  constructor(options: RunningSchedulerOptions) {
    const { confirmBy, id, link, logger, machine, opened, snapshotEvery } = options;
    const { log, makeSnapshot, replica, snapshots } = opened;
    this.id = id;
    this.#options = options;
    this.#lastHeard = new LastHeard(machine);
    this.#snapshotter = new Snapshotter({
      make: makeSnapshot,
      rescue: () => snapshots.save(takeSnapshot(replica)),
      log,
      replica,
      every: snapshotEvery,
      machine,
      logger,
    });
    this.#committer = new Committer({
      schedulerId: id,
      log,
      replica,
      link,
      machine,
      logger,
      confirmBy,
      onAppended: options.onAppended,
      reload: opened.reload,
      together: (commands) => this.#leader?.placeAtOnce(commands) ?? [],
      settings: initialSettings,
      shape: (command) => (this.#membership.isUpgrading ? commandDuringUpgrade(command) : command),
      onCommand: (command) =>
        this.#drafts.push(
          isRepeated(replica.cluster, command)
            ? []
            : eventsOf(replica.cluster, command).map((one) => this.#withProject({ ...one, by: command.by })),
        ),
      onApplied: (applied) => this.#onApplied(applied),
    });
    this.#membership = new Membership({
      ...options,
      committer: this.#committer,
      onElected: () => this.#beginToLead(),
    });
    const context: OperationsContext = {
      cluster: replica.cluster,
      append: (command) => this.#committer.propose(withItsAuthor(command)),
      isUpgrading: () => this.#membership.isUpgrading,
      reports: () => this.#leader?.reports,
      requestId,
      takeRequestId,
      nowMs: () => machine.nowMs(),
      newId: () => idFrom(machine),
      newKey: () => Buffer.from(machine.randomHex(32), "hex"),
      sleep: (ms) => delay(ms),
    };
    this.#context = context;
    Object.assign(this, operationsOf(context));
    const onSignOfNats = (): void => {
      this.#lastHeard.natsWorks();
      this.#committer.catchUp();
    };
    this.#cleanup.use(log.onForeignAppend(onSignOfNats));
    this.#cleanup.use(machine.every(LOOK_AT_LOG_MS, () => this.#committer.catchUp()));
    this.#cleanup.use(link.onReconnect(onSignOfNats));
  }

  /** Replays the log; resolves once this scheduler leads or knows of one that does. */
  async begin(): Promise<void> {
    await this.#committer.synchronize();
    this.#hasReplayed = true;
    const [agent] = await outdatedAgents(this.#cluster, this.#options.link);
    if (agent !== undefined) throw new GodwitError("refused", tooOld(`the agent of ${agent}`));
    await this.#membership.begin();
    const [scheduler] = this.#membership.outdated();
    if (scheduler !== undefined) throw new GodwitError("refused", tooOld(`the scheduler ${scheduler}`));
  }

  async lead(): Promise<void> {
    if (this.#leader !== undefined && this.#committer.leading) return;
    await this.#committer.lead();
    this.#beginToLead();
  }

  #beginToLead(): void {
    const { leaderLeaseMs, link, logger, machine, opened } = this.#options;
    // This scheduler may still have its `Leader` of an earlier epoch, if a log snapshot was loaded after the log
    // had gone on without it.
    this.#stepDownIfOvertaken();
    if (this.#leader !== undefined) return this.#followLease(this.#leader);
    if (this.#disposed !== undefined) return;
    opened.events.start();
    this.#leader = new Leader({
      link,
      machine,
      committer: this.#committer,
      leaseMs: this.lease().ms,
      outage: this.#lastHeard.outage(),
      leaderLeaseMs,
      logger,
      isUpgrading: () => this.#membership.isUpgrading,
      power: this.#options.power,
      controlHosts: () => controlHostsOf(this.schedulers(), this.#options.controlHosts),
      history: () => opened.events.history(),
      onChange: () => this.#changes.notify(),
    });
    this.#membership.setLeading(true);
    logger.info(
      { epoch: this.#cluster.state.epoch, sequence: this.#committer.replica.sequence },
      `${this.id} leads`,
    );
    this.#changes.notify();
    this.#stepDownIfOvertaken();
  }

  lease(): { ms: number; isConfigured: boolean } {
    const { leaseMs } = this.#options;
    return { ms: leaseMs ?? leaseOf(this.#cluster.state), isConfigured: leaseMs !== undefined };
  }

  schedulersOn(nodes: readonly string[]): readonly SchedulerMember[] {
    const names = new Set(
      nodes.flatMap((name) => [name, this.#cluster.state.nodes[name]?.info?.underlayAddress]),
    );
    return this.schedulers().filter(
      (one) => !controlHostsOf([{ ...one, server: one.id }]).isDisjointFrom(names),
    );
  }

  whatIf(nodes: readonly string[]): WhatIfResponse {
    const all = this.schedulers();
    const heard = all.filter(({ role }) => role !== "silent");
    const dying = this.schedulersOn(nodes).filter(({ role }) => role !== "silent").length;
    const schedulers = { all: all.length, silent: all.length - heard.length, dying };
    return whatIf(this.#cluster, this.#seen, {
      nodes,
      schedulers,
      leaseMs: this.lease().ms,
      nowMs: this.#options.machine.nowMs(),
    });
  }

  /** Begins a new epoch for a new lease, so that hosts ignore answers that still grant the old one. */
  #followLease({ leaseMs }: Leader): void {
    if (leaseMs === this.lease().ms || this.#reelection !== undefined) return;
    this.#reelection = this.#committer
      .lead()
      .then(() => this.#beginToLead())
      .catch((err: unknown) => this.#options.logger.warn({ err }, "cannot change the lease yet"))
      .finally(() => (this.#reelection = undefined));
  }

  get #cluster(): Cluster {
    return this.#options.opened.replica.cluster;
  }

  get #seen(): ObservedMoves {
    return this.#leader?.reports ?? UNSEEN;
  }

  #onApplied({ bytes, entry, outcomes, sequence }: Applied): void {
    this.#lastHeard.applied(entry, sequence);
    // A scheduler that does not lead sends no orders, and it sends all of them again once it leads.
    if (this.#leader === undefined) forgetTouched(this.#cluster);
    const happened = this.#drafts.filter((_, position) => outcomes[position] === undefined).flat();
    this.#drafts = [];
    this.#options.opened.events.add(
      { sequence, atMs: entry.atMs },
      happened.map((one) => this.#withProject(one)),
    );
    this.#stepDownIfOvertaken();
    if (this.#committer.leading) this.#snapshotter.consider(bytes);
    else if (this.#hasReplayed) this.#membership.signOfLife();
    // A leader appends entries that change nothing to make sure that it leads. Planning after
    // each of them would never end.
    if (outcomes.every((outcome) => outcome !== undefined)) return;
    if (!entry.commands.every(isBookkeeping)) this.#leader?.wake();
    this.#changes.notify();
  }

  /** Adds the event's project. It runs before and after a command, because the command may remove or create the subject. */
  #withProject(draft: EventDraft): EventDraft {
    return { ...draft, project: draft.project ?? projectOfEvent(this.#cluster, draft) };
  }

  #stepDownIfOvertaken(): void {
    const leader = this.#leader;
    if (leader === undefined) return;
    if (this.#committer.leading && leader.epoch === this.#cluster.state.epoch) return;
    this.#leader = undefined;
    this.#membership.setLeading(false);
    this.#options.opened.events.stop();
    void leader[Symbol.asyncDispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return (this.#disposed ??= this.#dispose());
  }
  async #dispose(): Promise<void> {
    this.#cleanup.dispose();
    const leaderDone = this.#leader?.[Symbol.asyncDispose]();
    const led = this.#committer.leading;
    const membershipDone = this.#membership[Symbol.asyncDispose]();
    // This rejects the proposals that a round of the leader, or an election, may be waiting for.
    await this.#committer[Symbol.asyncDispose]();
    await leaderDone;
    await membershipDone;
    if (led) await this.#membership.leave();
    await this.#snapshotter[Symbol.asyncDispose]();
    await this.#options.opened.events[Symbol.asyncDispose]();
    this.#changes.notify();
  }

  get leads(): boolean {
    return this.#leader !== undefined && this.#committer.leading && this.#disposed === undefined;
  }
  confirmedWithin(ms: number): boolean {
    return this.leads && this.#committer.confirmedWithin(Math.max(ms, this.#options.leaderLeaseMs));
  }
  certificates(): readonly Certificate[] {
    return certificatesOf(this.#cluster, this.#seen, this.#membership.expiries());
  }
  status(explained?: ReadonlySet<string>): SchedulerStatus {
    const { replica } = this.#options.opened;
    const { state } = replica.cluster;
    return {
      leaderId: state.leaderId,
      leading: this.#committer.leading,
      epoch: state.epoch,
      logSequence: replica.sequence,
      snapshotSequence: this.#snapshotter.sequence,
      snapshotHash: this.#snapshotter.stateHash,
      logStuckMs: this.#committer.stuckMs,
      unstoredEvents: this.#options.opened.events.backlog(),
      warnings: this.#warnings(explained),
    };
  }

  stateHash(): string {
    return this.#options.opened.replica.hash();
  }

  lostWarning(name: string): string | undefined {
    const node = this.#cluster.state.nodes[name];
    return node && lostWarning(this.#cluster, this.#leader, name, node);
  }

  #warnings(explained: ReadonlySet<string> | undefined): string[] {
    const { link, machine } = this.#options;
    const { state } = this.#cluster;
    const warnings: string[] = [];
    const { failure } = this.#committer;
    if (failure !== undefined) warnings.push(`this scheduler has stopped: ${failure.message}`);
    else if (!this.#committer.leading)
      warnings.push(
        `this scheduler is not the leader: ${state.leaderId === "" ? "there is none" : `${state.leaderId} is`}`,
      );
    const sinceMs = link.disconnectedSinceMs;
    if (sinceMs !== undefined)
      warnings.push(`not connected to NATS for ${formatSeconds(machine.nowMs() - sinceMs)}`);
    if (this.#snapshotter.failure !== undefined)
      warnings.push(`the last snapshot failed: ${this.#snapshotter.failure.message}`);
    for (const [name, bytes] of this.#leader?.oversized ?? [])
      warnings.push(
        `node ${name} gets no new orders: one of them (${formatBytes(bytes)} in all) is too large for a NATS message; raise max_payload of nats-server`,
      );
    warnings.push(...(this.#leader?.refusals ?? []));
    warnings.push(...stuckWarnings(this.#committer.stuckMs));
    const { lagMs } = this.#options.opened.events.backlog();
    if (lagMs > LATE_EVENTS_MS)
      warnings.push(
        `events have waited ${formatSeconds(lagMs)} to be stored, and a restart may lose them: check nats-server`,
      );
    warnings.push(...machineWarnings(this.#cluster, this.#seen, this.#membership.disks()));
    warnings.push(...certificateWarnings(this.certificates(), Date.now()));
    const paused = state.balancing?.pausedReason ?? "";
    if (paused !== "") warnings.push(`the balancer has paused itself: ${paused}`);
    const stranded = strandedWarning(this.#cluster, explained);
    if (stranded !== undefined) warnings.push(stranded);
    warnings.push(
      ...sleepWarnings(this.#cluster, explained),
      ...containerWarnings(this.#cluster, this.#seen),
    );
    warnings.push(...nodeWarnings(this.#cluster, this.#leader, explained));
    if (this.#leader !== undefined)
      warnings.push(
        ...powerWarnings(this.#cluster, this.#leader.reports.power, this.#options.power !== undefined),
      );
    // Replicas' times come from the hosts' system clocks, and `machine.nowMs` ignores corrections of the system clock.
    if (this.#leader !== undefined)
      warnings.push(...volumeWarnings(this.#cluster, this.#seen, Date.now(), explained));
    warnings.push(...storageWarnings(this.#cluster, this.#seen));
    warnings.push(...auditWarnings(this.#cluster));
    warnings.push(...backupWarnings(this.#cluster), ...definitionsWarnings(this.#cluster));
    warnings.push(
      ...limitsWarning(this.#cluster),
      ...this.#membership.outdated().map((id) => tooOld(`the scheduler ${id}`)),
      ...entryWarnings(this.#cluster),
      ...encryptionWarnings(this.#cluster, this.#seen),
    );
    return warnings;
  }

  schedulers(): readonly SchedulerMember[] {
    return this.#membership.schedulers();
  }
  servers(): Promise<readonly LogServer[]> {
    return this.#options.opened.log.servers();
  }
  confirm(): Promise<void> {
    return this.#committer.confirm();
  }
  state(): DeepReadonlyState {
    return this.#cluster.state;
  }
  dryRun(): DryRun {
    return {
      ...dryRunOf(this.#context),
      changes: (signal) => this.changes(signal),
      idOf: (name) => this.idOf(name),
      runtime: () => this.runtime(),
    };
  }
  idOf(name: string): string | undefined {
    return this.#cluster.index.idByName.get(name);
  }
  containerIds(): string[] {
    return [...this.#cluster.index.idByName.values()];
  }
  why(containerId: string): WhyView | undefined {
    const container = this.#cluster.state.containers[containerId];
    return container === undefined ? undefined : whyOf(this.#cluster, this.#seen, container);
  }
  runtime(): Runtime {
    return runtimeOf(
      this.#cluster,
      this.#leader?.reports,
      this.#leader?.nowMs() ?? this.#options.machine.nowMs(),
    );
  }
  changes(signal: AbortSignal): AsyncIterable<void> {
    return this.#changes.watch(signal);
  }

  events(query: EventQuery): AsyncIterable<readonly Event[]> {
    return this.#options.opened.events.events(query);
  }
}
