/** Decides when a container may fall asleep, and what a sleeping one needs next. No I/O. */

import { hasSharedVolume } from "../../proto/contract/volumes.ts";
import { type DesiredAllocation, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { SleepCause } from "../../proto/gen/godwit/v1/sleep.ts";
import type { ErrorCode } from "../../shared/error.ts";
import { type AsleepStatus, type ContainerRecord, lacksMemory, mayResumeAlone } from "./record.ts";

export type SleepStep =
  /** Save the container's memory, and end its processes. */
  | { readonly kind: "sleep" }
  /** Give a sleeper its address back, so that a packet can wake it. */
  | { readonly kind: "listen" }
  /** Do the part of a wake that takes long and costs no memory. Only when nothing else is to be done. */
  | { readonly kind: "prepare-wake" }
  | { readonly kind: "wake" }
  /** Target of a sleeper, after the switch: record that it sleeps here. */
  | { readonly kind: "settle-asleep" };

/** The agent knows this about a sleeper besides its record. */
export interface SleeperObservation {
  /** A packet, a request, an exec or a boot wants the container awake. */
  readonly isCalled: boolean;
  /** How long the request to wake has waited; 0 if there is none. */
  readonly calledForMs: number;
  readonly isListening: boolean;
  /** This is asked only when the container should wake, because the answer depends on all others of the host. */
  readonly hasRoom: () => boolean;
  /** After a failed wake, the next attempt must wait until this time. Undefined if none has failed. */
  readonly againAtMs: number | undefined;
}

/** Returns undefined if the sleeper needs nothing. The host must own it. */
export function sleeperStep(
  desired: DesiredAllocation,
  record: ContainerRecord,
  status: AsleepStatus,
  { againAtMs, hasRoom, isCalled, isListening }: SleeperObservation,
  nowMs: number,
): SleepStep | { readonly kind: "stop" } | { readonly kind: "wait"; readonly untilMs: number } | undefined {
  const isHeld = desired.sleep?.held === true;
  const mayWake = desired.sleep !== undefined && !isHeld;
  if (isToStop(desired, record)) {
    if (isHeld) return undefined;
    // It is woken for its stop signal, because many programs save their data only then.
    const getsSignal = mayWake && desired.kill !== true && againAtMs === undefined && hasRoom();
    return { kind: getsSignal ? "wake" : "stop" };
  }
  // The log has called its move off, or given it back.
  if (!mayResumeAlone(status)) return { kind: "listen" };
  // It would run between its wake and the next freeze, so a paused container sleeps until it is unpaused.
  const shouldWake = mayWake && isCalled && desired.paused !== true && hasRoom();
  if (shouldWake && (againAtMs ?? nowMs) <= nowMs) return { kind: "wake" };
  if (!isListening) return { kind: "listen" };
  return shouldWake ? { kind: "wait", untilMs: againAtMs ?? nowMs } : undefined;
}

/** Most moves of sleepers end within this time. A wake waits no longer, because a live move would not delay a client. */
const MOVE_PATIENCE_MS = 2_000;

/**
 * Decides for a sleeper whose move has not been switched. If it should wake and has room, that ends the move after a
 * short while. Otherwise it wakes on its target.
 *
 * @param hasFailed whether the move has failed here, which the leader may not have heard yet
 */
export function leavingSleeperStep(
  desired: DesiredAllocation,
  record: ContainerRecord,
  status: AsleepStatus,
  sleeper: SleeperObservation,
  { hasFailed, nowMs }: { readonly hasFailed: boolean; readonly nowMs: number },
): ReturnType<typeof sleeperStep> | { readonly kind: "copy"; readonly migrationId: string } {
  const { asleep = false, copy = false, id: migrationId = "" } = desired.migration ?? {};
  // The target may have everything, so only the log decides. A stop waits for the log to end the move, too.
  if ((!mayResumeAlone(status) && status.migrationId === migrationId) || isToStop(desired, record))
    return undefined;
  const isCalled = sleeper.isCalled && (hasFailed || !asleep || sleeper.calledForMs >= MOVE_PATIENCE_MS);
  const step = sleeperStep(desired, record, status, { ...sleeper, isCalled }, nowMs);
  if (step?.kind === "listen" || step?.kind === "wake") return step;
  // A move that was ordered for the running container fails in this step.
  return copy && !hasFailed ? { kind: "copy", migrationId } : step;
}

export const isToStop = (desired: DesiredAllocation, record: ContainerRecord): boolean =>
  desired.desired !== DesiredState.RUNNING || desired.restartGeneration > record.restartGeneration;

/** Returns why the container must not fall asleep. A sleep that is under way is called off for the same reasons. */
export function whyNoSleep(
  desired: DesiredAllocation | undefined,
  record: ContainerRecord | undefined,
  cause: SleepCause,
): string | undefined {
  if (desired === undefined || record === undefined || record.epoch !== desired.epoch)
    return "it is not on this host";
  if (desired.sleep === undefined)
    return "the leader has not sent the key for its saved memory yet; try again";
  // The leader may be gone at a shutdown, and then nobody calls a failed move off.
  const mayStay =
    cause === SleepCause.SHUTDOWN && desired.role === Role.SOURCE && desired.migration?.switched !== true;
  if (desired.role !== Role.OWNER && !mayStay) return "it is being moved";
  if (cause === SleepCause.IDLE && desired.migration !== undefined) return "it is being moved";
  if (record.status.kind === "stopped") return "it does not run";
  if (isToStop(desired, record)) return "it is being stopped";
  if ((desired.paused === true || record.paused === true) && cause !== SleepCause.SHUTDOWN)
    return "it is paused";
  // The time for a shutdown is planned with a stop of these containers; see `cannotBeSaved`.
  if (cause === SleepCause.SHUTDOWN && hasSharedVolume(record.spec))
    return "it has a shared volume, which others would change under it";
  return undefined;
}

/** Whether a sleep that is allowed can begin now, if the container has no other step to take. */
export const maySleepNow = (
  desired: DesiredAllocation,
  { status }: ContainerRecord,
  cause: SleepCause,
): boolean =>
  status.kind === "running" &&
  !lacksMemory(status) &&
  (desired.migration === undefined || cause === SleepCause.SHUTDOWN);

/** A wake is given up after this many refusals or failures of CRIU. */
const WAKE_TRIES = 5;
const FIRST_DELAY_MS = 250;
const LONGEST_DELAY_MS = 10_000;
const OF_HOST: readonly ErrorCode[] = ["cancelled", "deadline", "exhausted", "unavailable"];

export interface WakeFailures {
  readonly all: number;
  /** Excludes failures caused by the host. Those are transient, so the saved memory is never discarded for them. */
  readonly counted: number;
}

/** Adds a failed wake to the earlier ones. Returns undefined if no further attempt can help. */
export function afterFailedWake(
  { all, counted }: WakeFailures,
  code: ErrorCode,
): (WakeFailures & { readonly delayMs: number }) | undefined {
  if (code === "corrupt") return undefined;
  const now = counted + Number(!OF_HOST.includes(code));
  if (now >= WAKE_TRIES) return undefined;
  return { all: all + 1, counted: now, delayMs: Math.min(FIRST_DELAY_MS * 4 ** all, LONGEST_DELAY_MS) };
}
