/**
 * Protocol between an agent and its shim: JSON objects, one per line, on the unix socket
 * <stateDir>/shim.sock. A request {id, op, …} is answered by {id, ok: true, …} or {id, ok: false, error}.
 * Events have no id and go to every connection.
 */

import type { ErrorCode } from "../../shared/error.ts";

export const SHIM_SOCKET = "shim.sock";

/** Output after the last newline of each stream, in base64. */
export interface PartialLines {
  readonly o: string;
  readonly e: string;
}

export interface RecordedExit {
  /**
   * Exit code as a shell reports it: the exit status, or 128 + the signal's number. UNKNOWN_EXIT_CODE when no
   * process observed the exit.
   */
  readonly code: number;
  /** Number of the signal that killed the process; 0 for an ordinary exit. */
  readonly signal: number;
  readonly atMs: number;
}
/**
 * The exit code is unknown, because the init died while it was not a child of the shim: the shim had been
 * killed and restarted.
 */
export const UNKNOWN_EXIT_CODE = -1;

export interface AttachRequest {
  readonly op: "attach";
  readonly container: string;
  /** Folder of the log and of exit.json. */
  readonly dir: string;
  /** Pid of the container's init; 0 means that it is not known yet and that setInit follows. */
  readonly initPid: number;
  /** Start time of the init in clock ticks since boot, if the caller knows it. */
  readonly startTicks?: number;
  /** Paths that open the read ends of the pipes, such as /proc/PID/fd/N; "" means that there is none. */
  readonly stdout: string;
  readonly stderr: string;
  /** How much of the log is kept, in bytes. Absent means the default (log-store.ts). */
  readonly logBytes?: number;
  /**
   * The answer of `detach`. If it is absent, the shim uses what it remembers of its own last detach of this
   * container.
   */
  readonly partial?: PartialLines;
}
export interface SetInitRequest {
  readonly op: "setInit";
  readonly container: string;
  readonly initPid: number;
  readonly startTicks?: number;
}
interface DetachRequest {
  readonly op: "detach";
  readonly container: string;
}
interface StatusRequest {
  readonly op: "status";
}
export type ShimRequest = AttachRequest | SetInitRequest | DetachRequest | StatusRequest;

export interface AttachAnswer {
  /** End of the container's log in bytes since its creation. */
  readonly offset: number;
}
export interface DetachAnswer {
  readonly partial: PartialLines;
  readonly offset: number;
}
export interface ContainerStatus {
  readonly container: string;
  readonly initPid: number;
  readonly exit?: RecordedExit;
}
interface StatusAnswer {
  readonly containers: readonly ContainerStatus[];
}

export interface ExitEvent extends RecordedExit {
  readonly event: "exit";
  readonly container: string;
  readonly initPid: number;
}
/** First message on every connection. */
export interface HelloEvent {
  readonly event: "hello";
  readonly shimPid: number;
  readonly startedAtMs: number;
}
export type ShimEvent = ExitEvent | HelloEvent;

export type ShimAnswer =
  | ({ readonly id: number; readonly ok: true } & Partial<AttachAnswer & DetachAnswer & StatusAnswer>)
  | { readonly id: number; readonly ok: false; readonly error: string; readonly code: ErrorCode };
