/** One scheduler process: its replica of the state and, while it leads, the leader's work. */

import type { Logger } from "pino";
import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import type { Command, Container, ContainerUpdated, Migration } from "../../proto/gen/godwit/v1/log.ts";
import type { Disk } from "../../proto/gen/godwit/v1/scheduler.ts";
import type { ContainerSpec, Image } from "../../proto/gen/godwit/v1/spec.ts";
import { Committer } from "../log/committer.ts";
import type { Link } from "../log/link.ts";
import { idFrom, type Machine } from "../log/machine.ts";
import type { OpenedLog } from "../log/open.ts";
import type { Applied } from "../log/replica.ts";
import { takeSnapshot } from "../log/snapshots.ts";
import { Snapshotter } from "../log/snapshotter.ts";
import { formatBytes, formatSeconds } from "../model/quantity.ts";
import { happeningsOf, type Happening } from "../resources/events.ts";
import type { ObservedMoves } from "../plan/observed-cluster.ts";
import { backupWarnings } from "../resources/backups/schedule.ts";
import { volumeWarnings } from "../plan/volume-warnings.ts";
import { definitionsWarnings } from "../resources/backups/definitions.ts";
import { storageWarnings } from "../plan/storage-warnings.ts";
import { strandedWarning, strandingOf, type Stranding } from "../plan/stranded.ts";
import type { DrainOptions, DrainProgress, ReturnOptions } from "../maintenance.ts";
import type {
  DeepReadonlyState,
  LogServer,
  MovePlan,
  MoveRequest,
  NodeRemoval,
  Runtime,
  Scheduler,
  SchedulerMember,
  SchedulerStatus,
} from "../public.ts";
import type { Cluster } from "../state/cluster.ts";
import { isRepeated } from "../state/requests.ts";
import { entryWarnings } from "../plan/entry.ts";
import { forgetTouched } from "../state/touched.ts";
import { UNSEEN, whyOf, type WhyView } from "../plan/movable.ts";
import { BalanceOperations } from "../resources/balancing/resource.ts";
import { Changes } from "./requests/changes.ts";
import { Checkpoints } from "../resources/checkpoints/resource.ts";
import { giveUpFiles, setFailover } from "../resources/failover/resource.ts";
import { KeptOperations } from "../resources/kept/resource.ts";
import { LimitsOperations, limitsWarning } from "../resources/limits/resource.ts";
import { machineWarnings, stuckWarnings } from "./requests/machine-warnings.ts";
import { Leader } from "./leader.ts";
import { commandForAll } from "../state/log-version.ts";
import { MaintenanceOperations } from "../resources/maintenance/resource.ts";
import { Membership } from "./election/membership.ts";
import { NodeOperations } from "../resources/nodes/resource.ts";
import { nodeWarnings } from "./requests/node-warnings.ts";
import { Operations } from "../resources/containers/resource.ts";
import { PlacementOperations } from "../resources/placement/resource.ts";
import { runtimeOf } from "./requests/runtime.ts";
import { ServiceOperations } from "../resources/services/resource.ts";
import type { Admissions } from "../public-admissions.ts";
import { projectOfHappening } from "../resources/access/events.ts";
import type { Access } from "../public-access.ts";
import type { Outcome } from "../state/rejection.ts";
import { accessOperations, isBookkeeping } from "../resources/access/resource.ts";
import { withItsAuthor } from "./requests/request.ts";
import { admissionOperations } from "../resources/invitations/resource.ts";
import { BackupOperations } from "../resources/backups/resource.ts";
import { initialSettings } from "./election/initial-settings.ts";
import { NetworkOperations } from "../resources/networks/resource.ts";
import { VolumeOperations } from "../resources/volumes/resource.ts";

/** Schedulers announce the entries that they append. This interval finds entries whose announcement was lost. */
const LOOK_AT_LOG_MS = 5_000;

export interface RunningSchedulerOptions {
  readonly link: Link;
  readonly machine: Machine;
  readonly id: string;
  readonly logger: Logger;
  readonly leaseMs: number;
  readonly leaderLeaseMs: number;
  readonly addresses: readonly string[];
  readonly disks: () => readonly Disk[];
  readonly version?: string | undefined;
  readonly onAppended?: ((ms: number) => void) | undefined;
  /** How a leader makes sure that it leads; see Committer. */
  readonly confirmBy: "read" | "append";
  readonly snapshotEvery: number;
  readonly opened: OpenedLog;
}

export class RunningScheduler implements Scheduler {
  readonly id: string;
  readonly #options: RunningSchedulerOptions;
  readonly #committer: Committer;
  readonly #snapshotter: Snapshotter;
  readonly #operations: Operations;
  readonly #nodes: NodeOperations;
  readonly #maintenance: MaintenanceOperations;
  readonly #checkpoints: Checkpoints;
  readonly #membership: Membership;
  readonly services: ServiceOperations;
  readonly balancing: BalanceOperations;
  readonly placement: PlacementOperations;
  readonly kept: KeptOperations;
  readonly volumes: VolumeOperations;
  readonly networks: NetworkOperations;
  readonly admissions: Admissions;
  readonly access: Access;
  readonly backups: BackupOperations;
  readonly limits: LimitsOperations;
  readonly #propose = (command: Command): Promise<Outcome> =>
    this.#committer.propose(withItsAuthor(commandForAll(command, this.#membership.logVersion)));
  readonly #changes = new Changes();
  readonly #cleanup = new DisposableStack();
  /** Events of the entry that is being applied, one list for each command. */
  #happenings: Happening[][] = [];
  /**
   * True once the log was replayed: entries applied from then on are new, and not those of a
   * leader that may be long gone.
   */
  #hasReplayed = false;
  #leader: Leader | undefined;
  #disposed: Promise<void> | undefined;

  constructor(options: RunningSchedulerOptions) {
    const { confirmBy, id, link, logger, machine, opened, snapshotEvery } = options;
    const { log, makeSnapshot, replica, snapshots } = opened;
    this.id = id;
    this.#options = options;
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
      settings: () => initialSettings(this.#membership.logVersion),
      onCommand: (command) =>
        this.#happenings.push(
          isRepeated(replica.cluster, command)
            ? []
            : happeningsOf(replica.cluster, command).map((one) =>
                this.#withProject({ ...one, by: command.by }),
              ),
        ),
      onApplied: (applied) => this.#onApplied(applied),
    });
    this.#membership = new Membership({
      ...options,
      committer: this.#committer,
      onElected: () => this.#beginToLead(),
    });
    const logVersion = (): number => this.#membership.logVersion;
    this.services = new ServiceOperations(replica.cluster, this.#propose, logVersion);
    this.#operations = new Operations(replica.cluster, this.#propose, machine, () => this.#seen, logVersion);
    this.#nodes = new NodeOperations(replica.cluster, this.#propose, logVersion);
    this.#checkpoints = new Checkpoints(replica.cluster, this.#propose, machine, () => this.#seen);
    this.balancing = new BalanceOperations({
      cluster: replica.cluster,
      propose: this.#propose,
      nowMs: () => machine.nowMs(),
      newId: () => idFrom(machine),
      reports: () => this.#leader?.reports,
    });
    this.#maintenance = new MaintenanceOperations({
      cluster: replica.cluster,
      propose: this.#propose,
      seen: () => this.#seen,
      machine,
      logVersion,
    });
    this.placement = new PlacementOperations(replica.cluster, this.#propose, () => this.#seen, logVersion);
    this.kept = new KeptOperations(replica.cluster, this.#propose, machine);
    const shared = {
      cluster: replica.cluster,
      propose: this.#propose,
      logVersion,
      machine,
    };
    this.volumes = new VolumeOperations({ ...shared, seen: () => this.#seen });
    this.networks = new NetworkOperations(shared);
    this.admissions = admissionOperations({ ...shared, nowMs: () => machine.nowMs() });
    this.access = accessOperations(shared);
    this.backups = new BackupOperations(shared);
    this.limits = new LimitsOperations(replica.cluster, this.#propose, logVersion);
    this.#cleanup.use(log.onForeignAppend(() => this.#committer.catchUp()));
    this.#cleanup.use(machine.every(LOOK_AT_LOG_MS, () => this.#committer.catchUp()));
    this.#cleanup.use(link.onReconnect(() => this.#committer.catchUp()));
  }

  /** Replays the log; resolves once this scheduler leads or knows of one that does. */
  async begin(): Promise<void> {
    await this.#committer.synchronize();
    this.#hasReplayed = true;
    await this.#membership.begin();
  }

  async lead(): Promise<void> {
    if (this.#leader !== undefined && this.#committer.leading) return;
    await this.#committer.lead();
    this.#beginToLead();
  }

  #beginToLead(): void {
    const { leaderLeaseMs, leaseMs, link, logger, machine, opened } = this.#options;
    // This scheduler may still have its `Leader` of an earlier epoch, if a snapshot was loaded after the log
    // had gone on without it.
    this.#stepDownIfOvertaken();
    if (this.#leader !== undefined || this.#disposed !== undefined) return;
    opened.events.start();
    this.#leader = new Leader({
      link,
      machine,
      committer: this.#committer,
      leaseMs,
      leaderLeaseMs,
      logger,
      logVersion: () => this.#membership.logVersion,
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

  get #cluster(): Cluster {
    return this.#options.opened.replica.cluster;
  }

  get #seen(): ObservedMoves {
    return this.#leader?.reports ?? UNSEEN;
  }

  #onApplied({ bytes, entry, outcomes, sequence }: Applied): void {
    // A scheduler that does not lead sends no orders, and it sends all of them again once it leads.
    if (this.#leader === undefined) forgetTouched(this.#cluster);
    const happened = this.#happenings.filter((_, position) => outcomes[position] === undefined).flat();
    this.#happenings = [];
    this.#options.opened.events.add(
      happened.map((one) => ({ atMs: entry.atMs, sequence, ...this.#withProject(one) })),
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

  /** This is tried before and after a command, which may remove or create the event's subject. */
  #withProject(happening: Happening): Happening {
    return { ...happening, project: happening.project ?? projectOfHappening(this.#cluster, happening) };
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
  status(): SchedulerStatus {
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
      warnings: this.#warnings(),
    };
  }

  stateHash(): string {
    return this.#options.opened.replica.hash();
  }

  #warnings(): string[] {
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
    warnings.push(...machineWarnings(this.#cluster, this.#seen, this.#membership.disks()));
    const paused = state.balancing?.pausedReason ?? "";
    if (paused !== "") warnings.push(`the balancer has paused itself: ${paused}`);
    const stranded = strandedWarning(this.#cluster);
    if (stranded !== undefined) warnings.push(stranded);
    warnings.push(...nodeWarnings(this.#cluster, this.#leader));
    // Replicas' times come from the hosts' system clocks. `machine.nowMs` does not follow when this one is corrected.
    if (this.#leader !== undefined) warnings.push(...volumeWarnings(this.#cluster, this.#seen, Date.now()));
    warnings.push(...storageWarnings(this.#cluster, this.#seen));
    warnings.push(...backupWarnings(this.#cluster), ...definitionsWarnings(this.#cluster));
    warnings.push(
      ...limitsWarning(this.#cluster, this.#membership.logVersion),
      ...entryWarnings(this.#cluster),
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

  addImage(image: Image): Promise<void> {
    return this.#operations.addImage(image);
  }
  removeImage(name: string, keepsContent?: true): Promise<void> {
    return this.#operations.removeImage(name, keepsContent);
  }
  createContainer(spec: ContainerSpec): Promise<Pick<Container, "id">> {
    return this.#operations.createContainer(spec);
  }
  setDesired(containerId: string, action: "start" | "stop" | "restart"): Promise<void> {
    return this.#operations.setDesired(containerId, action);
  }
  updateContainer(update: ContainerUpdated): Promise<void> {
    return this.#operations.updateContainer(update);
  }
  removeContainer(containerId: string, force: boolean): Promise<void> {
    return this.#operations.removeContainer(containerId, force);
  }
  planMove(request: MoveRequest): MovePlan {
    return this.#operations.planMove(request);
  }
  startMigration(request: MoveRequest): Promise<Migration> {
    return this.#operations.startMigration(request);
  }
  cancelMigration(id: string): Promise<void> {
    return this.#operations.cancelMigration(id);
  }
  setVerifyMoves(enabled: boolean): Promise<void> {
    return this.#operations.setVerifyMoves(enabled);
  }

  setDirectMoves(enabled: boolean): Promise<void> {
    return this.#operations.setDirectMoves(enabled);
  }
  trustNodeKey(node: string, key: Uint8Array): Promise<void> {
    return this.#nodes.trustNodeKey(node, key);
  }
  setSchedulable(node: string, schedulable: boolean): Promise<void> {
    return this.#nodes.setSchedulable(node, schedulable);
  }
  removeNode(node: string, isOff: boolean): Promise<NodeRemoval> {
    return this.#nodes.removeNode(node, isOff, this.#seen);
  }
  setNodeZone(node: string, zone: string): Promise<void> {
    return this.#nodes.setNodeZone(node, zone);
  }
  putOutNode(node: string): Promise<readonly string[]> {
    return this.#nodes.putOutNode(node);
  }
  planDrain(node: string, options?: Partial<Pick<DrainOptions, "deadlineMs" | "force">>): DrainProgress {
    return this.#maintenance.planDrain(node, options);
  }
  startDrain(options: DrainOptions): Promise<void> {
    return this.#maintenance.startDrain(options);
  }
  cancelDrain(node: string): Promise<void> {
    return this.#maintenance.cancelDrain(node);
  }
  createCheckpoint(containerId: string): Promise<string> {
    return this.#checkpoints.createCheckpoint(containerId);
  }
  restoreCheckpoint(id: string, node?: string): Promise<string> {
    return this.#checkpoints.restoreCheckpoint(id, node);
  }
  removeCheckpoint(id: string): Promise<void> {
    return this.#checkpoints.removeCheckpoint(id);
  }
  strandingOf(containerId: string): Stranding | undefined {
    const container = this.#cluster.state.containers[containerId];
    return container === undefined ? undefined : strandingOf(this.#cluster, container);
  }
  giveUpFiles(containerId: string): Promise<void> {
    return giveUpFiles(
      { cluster: this.#cluster, propose: this.#propose, seen: () => this.#seen },
      containerId,
    );
  }
  setFailover(enabled: boolean): Promise<void> {
    return setFailover(this.#propose, enabled);
  }
  drainProgress(node: string): DrainProgress | undefined {
    return this.#maintenance.drainProgress(node);
  }
  planReturn(node: string): DrainProgress {
    return this.#maintenance.planReturn(node);
  }
  startReturn(options: ReturnOptions): Promise<void> {
    return this.#maintenance.startReturn(options);
  }
  cancelReturn(node: string): Promise<void> {
    return this.#maintenance.cancelReturn(node);
  }
  returnProgress(node: string): DrainProgress | undefined {
    return this.#maintenance.returnProgress(node);
  }

  events(options: { sinceMs: number; follow: boolean; signal: AbortSignal }): AsyncIterable<Event> {
    return this.#options.opened.events.events(options);
  }
}
