/** Types shared by everything that copies a container, be it to another host, into a checkpoint or for a sleep. */

import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import type { Recording } from "../held-memory/recording.ts";
import type { ContainerRecord, RecordStatus } from "../../model/record.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { Copied } from "../files/copied.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";
import type { PreparedDump } from "./prepared-dump.ts";
import type { CopyPilot } from "./copy-pilot.ts";
import type { MigrationProgress } from "../progress.ts";
import type { MoveSubject } from "../../model/forecast.ts";

/** Measures a running container in the background, for the forecast of its move. */
export interface Sampler extends Disposable {
  /** A move begins to measure when it is ordered. This is that moment, by performance.now(). */
  readonly beganAt: number;
  /** Resolves when there is enough to make a forecast from. */
  readonly first: Promise<void>;
  /** Resolves after all looks. Rejects with the reason why the container cannot be measured, `cancelled` when disposed. */
  readonly done: Promise<void>;
  /** Call this when the copy begins. The sample is then read a few more times. Rejects as `done` does. */
  followCopy(): Promise<void>;
  /** Returns the measurements so far; undefined before the sample has been taken. */
  subject(): MoveSubject | undefined;
}

export interface OutgoingMove {
  readonly host: MigrationHost;
  readonly runtime: ContainerRuntime;
  readonly record: ContainerRecord;
  readonly order: MigrationOrder;
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
  readonly progress: MigrationProgress;
  readonly sampler: Sampler;
  /** Message to exec sessions that have to end. By default, they are told that the container moves. */
  readonly farewell?: string;
}

export type RunningStatus = Extract<RecordStatus, { kind: "running" }>;

/** Decides after each round how the copy continues, and when the container is frozen. */
export type Steering = Pick<
  CopyPilot,
  "signal" | "follow" | "wantsAnotherRound" | "add" | "freezes" | "committed" | "sent"
> &
  Partial<Pick<CopyPilot, "copiedFiles">>;

/** If a move with a crowd fails, the crowd may be the reason. The next one then leaves everything to CRIU. */
export interface CrowdHistory {
  readonly isSuspected: boolean;
  wasTaken: boolean;
}

export type Purpose =
  | { readonly kind: "move"; readonly recording: Recording | undefined; readonly crowd: CrowdHistory }
  /** The container runs on here afterwards. `base` is the earlier checkpoint that this one builds upon. */
  | { readonly kind: "checkpoint"; readonly base: Copied | undefined }
  /** The writable layer, the volumes and the log stay where they are, and are left out. For `changing`, see Verified. */
  | { readonly kind: "sleep"; readonly changing: readonly string[]; readonly isForShutdown: boolean };

export interface CopyJob extends Omit<OutgoingMove, "sampler" | "signal"> {
  readonly running: RunningStatus;
  readonly purpose: Purpose;
  readonly sender: ImageSender;
  readonly pilot: Steering;
}

/** A copy that is under way. */
export interface Copy extends CopyJob {
  readonly signal: AbortSignal;
  readonly writer: RecordWriter;
  readonly tracker: WriteTracker;
  readonly waitingDump: PreparedDump;
  /** Resources that are slow to release. They are disposed once the container runs again, here or on its target. */
  readonly afterwards: DisposableStack;
}

/** An agent that finds this status after a crash thaws the container, unless the other end may have all of it. */
export function recordFrozen({ order, running, setStatus }: CopyJob, sent: "no" | "maybe" | "yes"): void {
  const { init, startedAtMs } = running;
  setStatus({ kind: "frozen", init, startedAtMs, migrationId: order.id, sent });
}

export const baseOf = ({ purpose }: CopyJob): Copied | undefined =>
  purpose.kind === "checkpoint" ? purpose.base : undefined;
