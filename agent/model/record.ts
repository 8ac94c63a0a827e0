/** The agent's record of a container: what it must know after a restart. No I/O. */

import type { Addresses } from "../../proto/gen/godwit/v1/network.ts";
import { ContainerSpec, Image, type HealthState } from "../../proto/gen/godwit/v1/spec.ts";
import type { SleepCause, SleepReport } from "../../proto/gen/godwit/v1/sleep.ts";
import type { Tolerance } from "./volume-tolerance.ts";

/**
 * The agent stores this about each container, in a JSON file of its own. The file is replaced atomically before
 * each step after which a crash would otherwise leave an unclear state.
 */
export interface ContainerRecord {
  readonly containerId: string;
  readonly epoch: number;
  readonly spec: ContainerSpec;
  readonly image: Image;
  /** IPv4 address of the container, with prefix length. */
  readonly address: string;
  readonly mac: string;
  /** Undefined means that the container has no further addresses. */
  readonly addresses?: Addresses | undefined;
  readonly restartGeneration: number;
  readonly restarts: number;
  /** Quick restarts in a row, which determine the delay before the next one. Undefined means none. */
  readonly recentRestarts?: number;
  /** Undefined means that the container has no health check, or has not been checked yet. */
  readonly health?: HealthState;
  /** A user has paused the container, so nothing but a stop may thaw it. */
  readonly paused?: boolean;
  /** Undefined means that the container has never slept here, nor been asked to. */
  readonly sleepNotes?: SleepNotes | undefined;
  readonly status: RecordStatus;
}

export interface InitProcess {
  readonly pid: number;
  /** Clock ticks from boot to the start of the process. Together with the pid, they identify it uniquely. */
  readonly startTicks: number;
}

/** Where the missing memory of a running container is. */
export interface FollowingMemory {
  readonly migrationId: string;
  readonly from: string;
}

export type SleepNotes = Partial<Omit<SleepReport, "asleep">>;

/** Describes the saved state of a sleeping container. None of it depends on the host, so it moves with the files. */
export interface Sleep {
  /** It is random, and the keys of the files depend on it. */
  readonly id: string;
  readonly cause: SleepCause;
  readonly sinceMs: number;
  /** The size of its memory, with its tmpfs mounts. */
  readonly memoryBytes: number;
  readonly diskBytes: number;
  /** These two say what its processes need of a host; see ObservedAllocation. */
  readonly needs: readonly string[];
  readonly mostCpus?: number;
  /** The CheckpointDescription of its dump, in base64. */
  readonly description: string;
  /** This says who may use its shared volumes meanwhile. */
  readonly tolerance?: Tolerance;
  /** Set if a restore was attempted and the container did not run. */
  readonly wasTried?: true;
  /** Set if a client waited for the container when it was asked to sleep. */
  readonly isAwaited?: true;
  /** Set if its dump has ownerless connections or unread datagrams, which a host of 0.4 would refuse at the wake. */
  readonly hasCarried?: true;
}

/**
 * No process runs, and the memory is in the container's sealed files. `sent` says whether the target of the move
 * `migrationId` may have received them. While it falls asleep, a container is "frozen" with the id "sleep".
 */
export interface AsleepStatus {
  readonly kind: "asleep";
  readonly sleep: Sleep;
  readonly migrationId?: string;
  readonly sent: "no" | "maybe" | "yes";
}

export type RecordStatus =
  | AsleepStatus
  /** Being restored from its sealed files. `init` is set before CRIU is told to let it run. */
  | { readonly kind: "waking"; readonly sleep: Sleep; readonly init?: InitProcess }
  /** No process runs, and the writable layer is there. The container must not start before `startAtMs`. */
  | {
      readonly kind: "stopped";
      readonly exitCode: number;
      readonly message: string;
      readonly failed: boolean;
      readonly startAtMs: number;
      /** It lacks the files that it should have, so only a restart by an operator starts it. */
      readonly isHeld?: true;
      /** Why a part of its clean-up has failed. The step "finish" repeats that. */
      readonly unfinished?: string | undefined;
    }
  /**
   * From the first side effect of a start until the container runs. One that must not be restarted gets `init` before its
   * program is let go.
   */
  | { readonly kind: "starting"; readonly init?: InitProcess }
  | {
      readonly kind: "running";
      readonly init: InitProcess;
      readonly startedAtMs: number;
      /** After a post-copy migration: some memory is still on that host. */
      readonly following?: FollowingMemory;
      /** CRIU has dumped this process before, so no rehearsal is needed. */
      readonly dumped?: true;
      /** Why a part of the work around its last thaw or restore has failed. The step "finish" repeats that. */
      readonly unfinished?: string | undefined;
    }
  /**
   * Frozen for a move. `sent` says whether the target may have received everything. If it is "no", this host
   * may thaw the container by itself; otherwise the log decides.
   */
  | {
      readonly kind: "frozen";
      readonly init: InitProcess;
      readonly startedAtMs: number;
      readonly migrationId: string;
      readonly sent: "no" | "maybe" | "yes";
    }
  /**
   * Stopped, or about to be, for a cold move, after which it is restarted from its files on the target.
   * `sent` is used as above: if it is "no", this host restarts the container by itself.
   */
  | {
      readonly kind: "halted";
      readonly init: InitProcess;
      readonly startedAtMs: number;
      readonly migrationId: string;
      readonly sent: "no" | "maybe" | "yes";
    }
  /**
   * Being restored from a dump. "receiving": the dump is not complete. "received": it is complete, and
   * nothing has run yet. "ran": CRIU was told to let the container run, and CRIU's log says whether it did.
   * "given-up": it cannot be restored, has not run, and never will on this host.
   */
  | {
      readonly kind: "restoring";
      readonly migrationId: string;
      readonly stage: "receiving" | "received" | "ran" | "given-up";
      readonly init?: InitProcess;
      /** The received CheckpointDescription in base64, from "received" on. */
      readonly description?: string;
      /** Where the rest of the memory is, in a post-copy migration. Set from "received" on. */
      readonly following?: FollowingMemory;
      /** The container has come asleep, with this saved state. Set at "received". */
      readonly sleep?: Sleep;
      /** Why the restore was given up. */
      readonly failure?: string;
    };

export type RunningStatus = Extract<RecordStatus, { kind: "running" }>;

export const unfinishedOf = (status: RecordStatus | undefined): string | undefined =>
  status?.kind === "running" || status?.kind === "stopped" ? status.unfinished : undefined;

/**
 * Whether this host may by itself resume a container that it froze or stopped for a move. It may not once the
 * target may have received everything, however long this host hears nothing. Silence can mean a lost link,
 * but also a finished switch, after which the target runs the container. Only the log decides then.
 */
export const mayResumeAlone = ({ sent }: { readonly sent: "no" | "maybe" | "yes" }): boolean => sent === "no";

export function encodeRecord(record: ContainerRecord): string {
  return JSON.stringify({
    ...record,
    spec: ContainerSpec.toJSON(record.spec),
    image: Image.toJSON(record.image),
  });
}

/** The version of the data folder vouches for the shape; see agent/migrate. */
export function decodeRecord(text: string): ContainerRecord {
  const parsed = JSON.parse(text) as ContainerRecord;
  return { ...parsed, spec: ContainerSpec.fromJSON(parsed.spec), image: Image.fromJSON(parsed.image) };
}

/** Whether a container runs while some of its memory is still on its source host, after a post-copy migration. */
export const lacksMemory = (
  status: RecordStatus | undefined,
): status is RunningStatus & { readonly following: FollowingMemory } =>
  status?.kind === "running" && status.following !== undefined;

/** Returns the saved state of a container that is asleep, or has not finished waking. */
export const sleepOf = (status: RecordStatus | undefined): Sleep | undefined =>
  status?.kind === "asleep" || status?.kind === "waking" ? status.sleep : undefined;
