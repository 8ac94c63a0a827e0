/** The scheduler's interface to the rest of Godwit; see mod.ts. */

import type { Expiries } from "../shared/net/certificate-expiry.ts";
import type { Certificate } from "./leader/requests/certificates.ts";
import type { NatsConnection, NodeConnectionOptions } from "@nats-io/transport-node";
import type { Logger } from "pino";
import type { Load, MigrationReport } from "../proto/gen/godwit/v1/agent.ts";
import type { Event } from "../proto/gen/godwit/v1/api.ts";
import type { Disk } from "../proto/gen/godwit/v1/scheduler.ts";
import type { AllocationState, State } from "../proto/gen/godwit/v1/log.ts";
import type { SleepReport } from "../proto/gen/godwit/v1/sleep.ts";
import type { Blocker, MemoryKills } from "../proto/gen/godwit/v1/spec.ts";
import type { EventBacklog, EventQuery } from "./log/event-log.ts";
import type { WhyView } from "./plan/movable.ts";
import type { ResourceOperations } from "./operations/all.ts";
import type { PowerSwitch } from "./leader/hosts/power-switch.ts";
import { WhatIfResponse } from "../proto/gen/godwit/v1/failover.ts";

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
  /** Settings of `connection` as plain data: the thread that makes log snapshots opens a connection of its own. */
  readonly settings: NodeConnectionOptions;
  readonly id: string;
  readonly logger: Logger;
  /** Copies of the log that JetStream keeps: 1, 3 or 5. Default 1. */
  readonly replicas?: number;
  /** A node that is silent for longer counts as lost. Default: the cluster's setting. */
  readonly leaseMs?: number | undefined;
  /** A leader that is silent for longer is replaced by another scheduler. Default 3,000, at most `leaseMs`. */
  readonly leaderLeaseMs?: number;
  /** Addresses of this scheduler's API as clients write them; the other schedulers learn them. */
  readonly addresses?: readonly string[];
  /** Disks of this machine that hold the cluster's own state. */
  readonly disks?: () => readonly Disk[];
  /** Says when the certificates that this scheduler uses expire. */
  readonly expiries?: () => Expiries;
  /** The version of Godwit that this scheduler tells the others. */
  readonly version?: string;
  /** Log entries between two log snapshots. Default 1,000. */
  readonly snapshotEvery?: number;
  readonly nowMs?: () => number;
  /** Switches hosts off and on. Without it, this scheduler saves no power. */
  readonly power?: PowerSwitch | undefined;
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
   * SHA-256 in hexadecimal of the canonical state in the newest log snapshot that this scheduler made; empty
   * before the first.
   */
  readonly snapshotHash: string;
  /** How long nats-server has neither answered nor stored anything; 0 while it works. */
  readonly logStuckMs: number;
  readonly unstoredEvents: EventBacklog;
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
  /** Undefined if the scheduler is too old to report its version. */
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
  readonly sleep?: Readonly<SleepReport> | undefined;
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

/** The part of a scheduler that a dry run has too. */
export type Operable = ResourceOperations & Pick<Scheduler, "changes" | "idOf" | "runtime" | "state">;

/** See scheduler/operations/dry-run.ts. */
export interface DryRun extends Operable {
  /** Goes on as if the image had been imported, or with `keepsConfig` as if only its files had changed. */
  assumeImage(name: string, keepsConfig?: boolean): void;
}

/** The scheduler. It has the operations of each resource under its name, such as `scheduler.volumes.create`. */
export interface Scheduler extends AsyncDisposable, ResourceOperations {
  readonly id: string;
  /** Whether this scheduler leads, as far as it knows; see `confirm`. */
  readonly leads: boolean;
  /** Whether it leads, and the log has confirmed that within this time or the leader's lease. */
  confirmedWithin(ms: number): boolean;
  /** @param explained lost nodes that the caller reports itself; the warnings that follow from them are left out */
  status(explained?: ReadonlySet<string>): SchedulerStatus;
  /** Says when the containers of this lost node start elsewhere, or what prevents that. */
  lostWarning(node: string): string | undefined;
  /** Returns the schedulers that have the name or the address of one of these nodes. */
  schedulersOn(nodes: readonly string[]): readonly SchedulerMember[];
  /** Lists the certificates of schedulers, nats-servers and nodes. Only the leader knows those of nodes. */
  certificates(): readonly Certificate[];
  /**
   * SHA-256 in hexadecimal of the present canonical state. Walks all of it, which takes seconds when it is
   * large.
   */
  stateHash(): string;
  /** Says what would become of the containers if these nodes died now. */
  whatIf(nodes: readonly string[]): WhatIfResponse;
  /** Returns the hosts' lease, and whether this scheduler's configuration sets it instead of the log. */
  lease(): { readonly ms: number; readonly isConfigured: boolean };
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
  /** Returns a stand-in for this scheduler on which changes can be tried. */
  dryRun(): DryRun;
  /** Returns the id of the container with this full name. */
  idOf(name: string): string | undefined;
  /** With many containers this is far quicker than listing the keys of the state. */
  containerIds(): string[];
  /** Undefined when there is no such container. */
  why(containerId: string): WhyView | undefined;
  /**
   * Yields after changes of state or runtime since the call, several at once if need be, until the signal
   * aborts.
   */
  changes(signal: AbortSignal): AsyncIterable<void>;
  /** Yields events in batches, oldest first. */
  events(query: EventQuery): AsyncIterable<readonly Event[]>;
}
