/** The scheduler's interface to the rest of Godwit; see mod.ts. */

import type { NatsConnection, NodeConnectionOptions } from "@nats-io/transport-node";
import type { Logger } from "pino";
import type { Load, MigrationReport } from "../proto/gen/godwit/v1/agent.ts";
import type { Event } from "../proto/gen/godwit/v1/api.ts";
import type { Disk } from "../proto/gen/godwit/v1/scheduler.ts";
import type {
  AllocationState,
  Container,
  ContainerUpdated,
  Migration,
  State,
} from "../proto/gen/godwit/v1/log.ts";
import type {
  Blocker,
  ContainerSpec,
  Image,
  MemoryKills,
  MigrationForecast,
  MigrationMode,
} from "../proto/gen/godwit/v1/spec.ts";
import type { Maintenance } from "./maintenance.ts";
import type { WhyView } from "./plan/movable.ts";
import type { CheckpointOperations } from "./public-checkpoints.ts";
import type { FailoverOperations } from "./public-failover.ts";
import type { KeptFiles } from "./public-kept.ts";
import type { Access } from "./public-access.ts";
import type { Admissions } from "./public-admissions.ts";
import type { Backups } from "./public-backups.ts";
import type { Networks } from "./public-networks.ts";
import type { Volumes } from "./public-volumes.ts";
import type { LimitSettings } from "./public-limits.ts";
import type { Services } from "./public-services.ts";
import type { Balancing } from "./public-balance.ts";
import type { PlacementScheduling } from "./public-placement.ts";
import type { Verification } from "./state/verification.ts";

type DeepReadonly<T> = T extends Uint8Array
  ? T
  : T extends (infer U)[]
    ? readonly DeepReadonly<U>[]
    : T extends object
      ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
      : T;

/**
 * The replicated state. This is the replica's own object, not a copy, and every log entry changes it in
 * place. Read it and drop the reference: never write to it, and copy whatever has to outlive an `await`.
 */
export type DeepReadonlyState = DeepReadonly<State>;

export interface SchedulerOptions {
  /**
   * Made with `connectionOptions` (mod.ts), so that it survives a restart of nats-server. The scheduler does
   * not close it.
   */
  readonly connection: NatsConnection;
  /** Settings of `connection` as plain data: the thread that makes snapshots opens a connection of its own. */
  readonly settings: NodeConnectionOptions;
  readonly id: string;
  readonly logger: Logger;
  /** Copies of the log that JetStream keeps: 1, 3 or 5. Default 1. */
  readonly replicas?: number;
  /** A node that is silent for longer counts as lost. Default 15,000. */
  readonly leaseMs?: number;
  /** A leader that is silent for longer is replaced by another scheduler. Default 3,000, at most `leaseMs`. */
  readonly leaderLeaseMs?: number;
  /** Addresses of this scheduler's API as clients write them; the other schedulers learn them. */
  readonly addresses?: readonly string[];
  /** Disks of this machine that hold the cluster's own state. */
  readonly disks?: () => readonly Disk[];
  /** The version of Godwit that this scheduler tells the others. */
  readonly version?: string;
  /** Log entries between two snapshots. Default 1,000. */
  readonly snapshotEvery?: number;
  readonly nowMs?: () => number;
  /** Called with the time that it took to store an entry of the log. */
  readonly onAppended?: (ms: number) => void;
}

export interface SchedulerStatus {
  readonly leaderId: string;
  readonly leading: boolean;
  readonly epoch: number;
  readonly logSequence: number;
  readonly snapshotSequence: number;
  /**
   * SHA-256 in hexadecimal of the canonical state in the newest snapshot that this scheduler made; empty
   * before the first.
   */
  readonly snapshotHash: string;
  /** How long nats-server has neither answered nor stored anything; 0 while it works. */
  readonly logStuckMs: number;
  readonly warnings: readonly string[];
}

/** One of the cluster's schedulers, as far as this one knows. */
export interface SchedulerMember {
  readonly id: string;
  readonly role: "leader" | "standby" | "silent";
  /** Sequence number of the last log entry that it has read. */
  readonly logSequence: number;
  readonly addresses: readonly string[];
  /** The nats-server to which it is connected. */
  readonly server: string;
  /** Time since it was last heard from. */
  readonly silentMs: number;
  /** Undefined means that it is too old to say. */
  readonly version?: string | undefined;
}

/** A nats-server that keeps a copy of the log. */
export interface LogServer {
  readonly name: string;
  /** Whether appends go through this server. */
  readonly leads: boolean;
  /** Whether it has the complete log. */
  readonly current: boolean;
  /** Number of log entries that it lacks. */
  readonly lag: number;
}

export interface NodeRuntime {
  /** Time left of the node's lease; negative when it ended that long ago. */
  readonly leaseMs: number;
  /** Whether the node's containers are frozen because its lease ended. */
  readonly fenceClosed: boolean;
  /** Whether the node had read its latest orders when it last reported. */
  readonly isCurrent: boolean;
  /** Whether `load` counts all kept files: the node has reported, and has no container that the log has forgotten. */
  readonly hasCountedKept?: () => boolean;
  readonly load: Load;
  /** Digests of the images that are unpacked on the node. */
  readonly images: readonly string[];
}
export interface ContainerRuntime {
  readonly memoryBytes: number;
  readonly cpuUsageUsec: number;
  /** Why the container cannot be moved live to any node, as its node last found. */
  readonly blockers: readonly Blocker[];
  /** Output of its last health check. */
  readonly healthOutput: string;
  /** Time until it is started again; 0 when no restart is due. */
  readonly restartInMs: number;
  /** State last reported by the owning node, which may be ahead of the log. */
  readonly state: AllocationState;
  /** Undefined means that the kernel has killed none of its processes for lack of memory. */
  readonly memoryKills?: MemoryKills | undefined;
  readonly diskUsedBytes?: number | undefined;
}
export interface MigrationRuntime {
  readonly source?: MigrationReport;
  readonly target?: MigrationReport;
  /** Why the migration can neither continue nor end for now, and what an operator can do. */
  readonly stalledReason?: string;
}
/** The part of the agents' reports that the log does not keep. Empty right after a start. */
export interface Runtime {
  node(name: string): NodeRuntime | undefined;
  container(id: string): ContainerRuntime | undefined;
  migration(id: string): MigrationRuntime | undefined;
}

export interface MoveRequest {
  readonly containerId: string;
  /** Absent when the scheduler is to choose the target. */
  readonly to?: string;
  readonly mode: MigrationMode;
  /** 0 means the container's own budget. */
  readonly blackoutBudgetMs: number;
  /** Limit for the stream of the move on the link; 0 or absent means the limit configured for the agents. */
  readonly bandwidthBytesPerSecond?: number;
  /** Absent when the setting of the container, or else that of the cluster, is to decide. */
  readonly verify?: boolean | undefined;
  /** Allows the move of a stopped container. */
  readonly stopped?: boolean | undefined;
  /** Why the container is moved, for the log and `why`. The API passes "operator". */
  readonly reason: string;
  /** Forecast of the move by the source's agent. */
  readonly predicted?: MigrationForecast;
  /**
   * Set only for a plan whose caller next asks the source's agent whether CRIU can dump the container. The
   * result of an earlier test is then ignored.
   */
  readonly isTried?: boolean;
}

export interface MovePlan extends Readonly<Verification> {
  readonly from: string;
  readonly to: string;
  readonly mode: MigrationMode;
  /** The request's budget or the container's own; 0 means none. */
  readonly blackoutBudgetMs: number;
  /** 0 means the limit configured for the source's agent. */
  readonly bandwidthBytesPerSecond: number;
  /** The container is stopped, and only its files move. */
  readonly stopped?: true;
}

export interface NodeRemoval {
  /** Names of the containers that are resumed from their frozen copy on the source host of their move. */
  readonly returned: readonly string[];
  /** Names of the containers that are placed again and restarted from their image. */
  readonly placedAnew: readonly string[];
  /** Says what happens to the other containers, and to volumes without a container. */
  readonly notices: readonly string[];
}

/**
 * The scheduler. Every method that changes something resolves once the change is in the log, and rejects with
 * a GodwitError, whose code is `unavailable` when another scheduler leads.
 */
export interface Scheduler extends AsyncDisposable, FailoverOperations, CheckpointOperations, Maintenance {
  readonly id: string;
  /** Whether this scheduler leads, as far as it knows; see `confirm`. */
  readonly leads: boolean;
  status(): SchedulerStatus;
  /**
   * SHA-256 in hexadecimal of the present canonical state. Walks all of it, which takes seconds when it is
   * large.
   */
  stateHash(): string;
  state(): DeepReadonlyState;
  /** Sorted by id. */
  schedulers(): readonly SchedulerMember[];
  /** Rejects with `unavailable` while the log cannot be asked. */
  servers(): Promise<readonly LogServer[]>;
  /**
   * Resolves once it was certain, at some moment since the call, that this scheduler leads. What `state` then
   * returns was not out of date when the call was made. Rejects with `unavailable` when another scheduler
   * leads.
   */
  confirm(): Promise<void>;
  /** Takes leadership, whichever scheduler has it. */
  lead(): Promise<void>;
  runtime(): Runtime;
  /** Returns the id of the container with this full name. */
  idOf(name: string): string | undefined;
  /** With many containers this is far quicker than listing the keys of the state. */
  containerIds(): string[];
  /** Undefined when there is no such container. */
  why(containerId: string): WhyView | undefined;
  readonly services: Services;
  readonly balancing: Balancing;
  readonly placement: PlacementScheduling;
  readonly kept: KeptFiles;
  readonly volumes: Volumes;
  readonly networks: Networks;
  readonly admissions: Admissions;
  readonly access: Access;
  readonly backups: Backups;
  readonly limits: LimitSettings;
  /**
   * Yields after changes of state or runtime since the call, several at once if need be, until the signal
   * aborts.
   */
  changes(signal: AbortSignal): AsyncIterable<void>;

  addImage(image: Image): Promise<void>;
  /** @param keepsContent only the name goes, and the image stays under its digest */
  removeImage(name: string, keepsContent?: true): Promise<void>;

  /**
   * Resolves `spec.imageDigest` from `spec.image`. A container for which there is no room is recorded and
   * waits.
   */
  createContainer(spec: ContainerSpec): Promise<Pick<Container, "id">>;
  setDesired(containerId: string, action: "start" | "stop" | "restart"): Promise<void>;
  updateContainer(update: ContainerUpdated): Promise<void>;
  /** Resolves when the removal is recorded. Refuses to remove a running container without `force`. */
  removeContainer(containerId: string, force: boolean): Promise<void>;

  /** @throws GodwitError that says why the move may not be made */
  planMove(request: MoveRequest): MovePlan;
  startMigration(request: MoveRequest): Promise<Migration>;
  cancelMigration(id: string): Promise<void>;
  /** Sets whether live moves and checkpoints are verified, for containers without a setting of their own. */
  setVerifyMoves(enabled: boolean): Promise<void>;
  /** Sets whether the hosts of a move send to each other directly instead of through NATS. */
  setDirectMoves(enabled: boolean): Promise<void>;

  /** Trusts this stream key for the node from now on, and replaces any earlier one. */
  trustNodeKey(node: string, key: Uint8Array): Promise<void>;
  setSchedulable(node: string, schedulable: boolean): Promise<void>;
  /** Sets the trust zone of a host, which its containers do not leave; empty means none. */
  setNodeZone(node: string, zone: string): Promise<void>;
  /** Forgets a lost node. A node that has containers is refused unless the caller knows that its host `isOff`. */
  removeNode(node: string, isOff: boolean): Promise<NodeRemoval>;
  /**
   * Refuses a lost or stolen host from now on, whether it reports or not, and forgets its node once nothing
   * runs there. Resolves with the names of the containers that then continue elsewhere.
   */
  putOutNode(node: string): Promise<readonly string[]>;

  events(options: { sinceMs: number; follow: boolean; signal: AbortSignal }): AsyncIterable<Event>;
}
