/**
 * Decides what one container needs next on this host, from the cluster's orders and the container's record. No I/O.
 */

import { type DesiredAllocation, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { HealthState, MigrationMode, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { type ContainerRecord, lacksMemory, mayResumeAlone } from "./record.ts";
import { isAmended } from "./amendment.ts";
import { isRestarted, leftDelayMs } from "./restart-policy.ts";
import { leavingSleeperStep, type SleeperObservation, sleeperStep, type SleepStep } from "./sleep-step.ts";

/** The next step for a container. Each step can be repeated after a crash at any point of it. */
export type Step =
  | { readonly kind: "none" }
  | SleepStep
  /** Nothing now; decide again at this time. */
  | { readonly kind: "wait"; readonly untilMs: number }
  | { readonly kind: "start" }
  | { readonly kind: "stop" }
  /** Freeze the container for a user, or let it run again. */
  | { readonly kind: "pause" | "unpause" }
  /** End the container at once and delete everything, including its writable layer. */
  | { readonly kind: "remove" }
  /** Target: prepare, receive, restore, hold the container, and run it once the log says so. */
  | { readonly kind: "receive"; readonly migrationId: string }
  /** Target after a crash: restore again from the dump, which was received completely, and run it. */
  | { readonly kind: "resume"; readonly migrationId: string }
  /** Owner: take a checkpoint into a sealed file, for other nodes to keep. */
  | { readonly kind: "checkpoint"; readonly checkpointId: string }
  /**
   * Owner: test whether CRIU can dump the container, before anybody wants to move it. Only when nothing else
   * is to be done.
   */
  | { readonly kind: "rehearse" }
  /** Owner: work on the container's files for a client; see errand.ts. Only when nothing else is to be done. */
  | { readonly kind: "errand" }
  /** This host owns the container but has no copy yet, so it restores a checkpoint that it keeps. */
  | { readonly kind: "restore"; readonly checkpointId: string }
  /** Source: copy, freeze, dump, send. */
  | { readonly kind: "copy"; readonly migrationId: string }
  /** Source: the migration was aborted, so let the container run again. */
  | { readonly kind: "thaw" }
  /** Repeat what has failed in a thaw or a clean-up. Only when nothing else is to be done. */
  | { readonly kind: "finish" }
  /** The container runs but is unhealthy: stop it, so that it is restarted. */
  | { readonly kind: "give-up" }
  /** The spec has changed in fields that need no restart. */
  | { readonly kind: "amend" }
  /** Target of a stopped container, after the switch: record that it is here, and stopped. */
  | { readonly kind: "settle"; readonly exitCode: number }
  /** The migration was returned, so the copy on this host belongs to the new epoch. */
  | { readonly kind: "inherit" };

export interface Observation {
  /** Undefined means that this host has nothing of the container. */
  readonly record: ContainerRecord | undefined;
  /** Migrations that have failed here, until the leader aborts them. */
  readonly failedMigrations: ReadonlySet<string>;
  /** The migration for which this agent has sent everything. */
  readonly sentMigration?: string | undefined;
  /** The last checkpoint that was begun here, whether it succeeded or not. */
  readonly begunCheckpoint?: string | undefined;
  /** The host has just failed to apply the ordered settings. */
  readonly isAmendmentPutOff?: boolean;
  /** It is present while the container is asleep. */
  readonly sleeper?: SleeperObservation | undefined;
  readonly nowMs: number;
}

/** Whether the container is frozen during the step, or at its end. */
export const freezes = ({ kind }: Step): boolean =>
  ["copy", "checkpoint", "rehearse", "errand", "sleep"].includes(kind);

const NONE: Step = { kind: "none" };

/**
 * Decides the next step.
 *
 * @param desired undefined means that the container does not belong on this host
 */
export function nextStep(desired: DesiredAllocation | undefined, observed: Observation): Step {
  const { record } = observed;
  if (desired === undefined || desired.role === Role.RELEASED)
    return record === undefined ? NONE : { kind: "remove" };
  const migrationId = desired.migration?.id ?? "";
  if (record !== undefined && desired.inheritsEpoch > 0 && record.epoch === desired.inheritsEpoch)
    return { kind: "inherit" };
  // This copy is from an older epoch, and the cluster has gone on without it.
  if (record !== undefined && record.epoch < desired.epoch && desired.role !== Role.TARGET)
    return { kind: "remove" };
  if (record !== undefined && record.epoch > desired.epoch) return NONE;
  // This step first finds out what an interrupted wake has left.
  if (record?.status.kind === "waking" && desired.role !== Role.TARGET) return { kind: "wake" };
  switch (desired.role) {
    case Role.TARGET:
      if (observed.failedMigrations.has(migrationId)) return NONE;
      // Whatever an earlier stay or attempt left here is older than what the source will send.
      if (record !== undefined) return { kind: "remove" };
      return { kind: "receive", migrationId };
    case Role.SOURCE:
      return sourceStep(desired, observed, migrationId);
    case Role.OWNER:
      return ownerStep(desired, observed, migrationId);
    case Role.UNSPECIFIED:
      return NONE;
  }
}

function sourceStep(desired: DesiredAllocation, observed: Observation, migrationId: string): Step {
  const { nowMs, record, sleeper } = observed;
  const status = record?.status;
  // The target owns the container but has not yet reported that it runs, so the copy here stays as it is.
  if (desired.migration?.switched === true) return NONE;
  // A stopped container stays as it is, so only this agent's memory says that it has been sent.
  if (desired.migration?.stoppedWith !== undefined) {
    const isOver = observed.failedMigrations.has(migrationId) || observed.sentMigration === migrationId;
    return desired.migration.copy && !isOver ? { kind: "copy", migrationId } : NONE;
  }
  if (record !== undefined && status?.kind === "asleep" && sleeper !== undefined) {
    const hasFailed = observed.failedMigrations.has(migrationId);
    return leavingSleeperStep(desired, record, status, sleeper, { hasFailed, nowMs }) ?? NONE;
  }
  if (status?.kind === "frozen") {
    // The container was frozen for an earlier migration, which is over.
    if (status.migrationId !== migrationId) return { kind: "thaw" };
    return mayResumeAlone(status) ? { kind: "thaw" } : NONE;
  }
  // The same rules apply to a container that was stopped for a cold move.
  if (status?.kind === "halted")
    return status.migrationId !== migrationId || mayResumeAlone(status) ? { kind: "start" } : NONE;
  // The move was ordered before this host heard that a pause has ended.
  if (observed.record?.paused === true) return { kind: "unpause" };
  if (
    status?.kind === "running" &&
    desired.migration?.copy === true &&
    !observed.failedMigrations.has(migrationId)
  ) {
    return { kind: "copy", migrationId };
  }
  return NONE;
}

function ownerStep(desired: DesiredAllocation, observed: Observation, migrationId: string): Step {
  const { record } = observed;
  if (record === undefined) {
    if (desired.desired !== DesiredState.RUNNING) return NONE;
    // The container came by a move, and this host has lost it. The leader finds out whether the source still has it.
    if (desired.migration?.switched === true) return NONE;
    const { restore } = desired;
    return restore === undefined
      ? { kind: "start" }
      : { kind: "restore", checkpointId: restore.checkpointId };
  }
  const { status } = record;
  switch (status.kind) {
    case "frozen":
      return { kind: "thaw" };
    case "waking":
      return { kind: "wake" };
    case "asleep":
      // A checkpoint that was ordered as the container fell asleep fails at once.
      return (
        (observed.sleeper && sleeperStep(desired, record, status, observed.sleeper, observed.nowMs)) ??
        checkpointStep(desired, observed)
      );
    case "restoring":
      if (status.sleep !== undefined) return { kind: "settle-asleep" };
      if (
        desired.migration?.switched === true &&
        migrationId === status.migrationId &&
        status.stage !== "receiving"
      ) {
        // Only files came, so there is nothing to resume.
        const { stoppedWith: exitCode } = desired.migration;
        if (exitCode !== undefined) return { kind: "settle", exitCode };
        if (desired.migration.mode === MigrationMode.COLD) return startOrStop(desired);
        // After "given-up", the source gets the container back as soon as the leader knows.
        return status.stage === "given-up" ? NONE : { kind: "resume", migrationId };
      }
      // The container has run here, but that was never recorded on disk. This host has the only copy of its files.
      if (
        desired.migration === undefined &&
        desired.restore === undefined &&
        (status.stage === "received" || status.stage === "ran")
      )
        return startOrStop(desired);
      return { kind: "remove" };
    case "starting":
    case "halted":
      return startOrStop(desired);
    case "running":
      if (desired.desired === DesiredState.STOPPED) return { kind: "stop" };
      if (desired.restartGeneration > record.restartGeneration) return { kind: "stop" };
      if (isToAmend(desired, observed)) return { kind: "amend" };
      if (desired.paused === true) return record.paused === true ? NONE : { kind: "pause" };
      if (record.paused === true) return { kind: "unpause" };
      if (
        record.health === HealthState.UNHEALTHY &&
        record.spec.restart !== RestartPolicy.NEVER &&
        record.spec.keepUnhealthy !== true
      )
        return { kind: "give-up" };
      return checkpointStep(desired, observed);
    case "stopped": {
      if (isToAmend(desired, observed)) return { kind: "amend" };
      if (desired.desired !== DesiredState.RUNNING) return NONE;
      if (desired.restartGeneration > record.restartGeneration) return { kind: "start" };
      // The leader stops a paused container when it hears of its end.
      if (desired.paused === true) return NONE;
      if (!startsByItself(record.spec, status)) return NONE;
      return leftDelayMs(status.startAtMs, observed.nowMs, record.spec.backoff) === 0
        ? { kind: "start" }
        : { kind: "wait", untilMs: status.startAtMs };
    }
  }
}

const startsByItself = (
  spec: ContainerRecord["spec"],
  { exitCode, failed, isHeld }: Extract<ContainerRecord["status"], { kind: "stopped" }>,
): boolean => isHeld !== true && (failed || isRestarted(spec, exitCode));

const isToAmend = ({ spec }: DesiredAllocation, { isAmendmentPutOff, record }: Observation): boolean =>
  isAmendmentPutOff !== true && spec !== undefined && record !== undefined && isAmended(record.spec, spec);

const checkpointStep = ({ checkpoint }: DesiredAllocation, { begunCheckpoint }: Observation): Step =>
  checkpoint === undefined || checkpoint.id === begunCheckpoint
    ? NONE
    : { kind: "checkpoint", checkpointId: checkpoint.id };

/** Whether the container is stopped under these orders, and this host would not start it again. */
export function staysStopped(desired: DesiredAllocation, record: ContainerRecord | undefined): boolean {
  if (record?.status.kind !== "stopped" || record.epoch !== desired.epoch) return false;
  if (desired.desired !== DesiredState.RUNNING) return true;
  return desired.restartGeneration <= record.restartGeneration && !startsByItself(record.spec, record.status);
}

/**
 * Whether a container only has to keep running. A rehearsal of its dump begins only then, and ends when this
 * changes.
 */
export function isLeftAlone(desired: DesiredAllocation | undefined, observed: Observation): boolean {
  const { record } = observed;
  if (desired?.role !== Role.OWNER || record === undefined) return false;
  if (desired.migration !== undefined || desired.checkpoint !== undefined) return false;
  const { status } = record;
  if (status.kind !== "running" && status.kind !== "frozen") return false;
  if (lacksMemory(status) || record.paused === true) return false;
  const { init, startedAtMs } = status;
  const running = { ...record, status: { kind: "running", init, startedAtMs } } as const;
  return nextStep(desired, { ...observed, record: running }).kind === "none";
}

/** Whether the orders only want the container to keep running on this host, and it has all its memory. */
export const isToStay = (
  desired: DesiredAllocation | undefined,
  record: ContainerRecord | undefined,
): boolean => allowsErrand(desired, record) && record?.status.kind !== "stopped";

/**
 * Whether an errand may begin or continue. It gives way to moves, stops and removals. Starts, checkpoints and
 * updates wait for it, or else a container that keeps crashing could never be committed.
 */
export function allowsErrand(
  desired: DesiredAllocation | undefined,
  record: ContainerRecord | undefined,
): boolean {
  if (desired?.role !== Role.OWNER || desired.migration !== undefined || record?.epoch !== desired.epoch)
    return false;
  if (record.status.kind === "stopped") return true;
  return (
    desired.desired === DesiredState.RUNNING &&
    desired.restartGeneration <= record.restartGeneration &&
    !lacksMemory(record.status)
  );
}

/** Milliseconds until the container restarts by itself; 0 if it is not about to. */
export function restartInMs(
  { spec, status }: ContainerRecord,
  desired: DesiredAllocation | undefined,
  nowMs: number,
): number {
  if (status.kind !== "stopped" || desired?.role !== Role.OWNER || desired.desired !== DesiredState.RUNNING)
    return 0;
  return startsByItself(spec, status) ? leftDelayMs(status.startAtMs, nowMs, spec.backoff) : 0;
}

/** Whether the container is to be stopped by SIGKILL, without the stop signal. */
export const isKilled = (desired: DesiredAllocation | undefined): boolean =>
  desired?.kill === true && desired.desired === DesiredState.STOPPED;

const startOrStop = (desired: DesiredAllocation): Step => ({
  kind: desired.desired === DesiredState.RUNNING ? "start" : "stop",
});

/** Whether the copy on this host is the one that these orders mean, and may run. */
export function belongsHere(
  desired: DesiredAllocation | undefined,
  record: ContainerRecord | undefined,
): boolean {
  if (desired === undefined || record === undefined || record.epoch !== desired.epoch) return false;
  if (desired.role === Role.SOURCE) return desired.migration?.switched !== true;
  return desired.role === Role.OWNER || desired.role === Role.TARGET;
}

/** The effect of changed orders on a step that is under way. */
export type Interruption = "none" | "abort" | "commit";

export function interruption(step: Step, desired: DesiredAllocation | undefined): Interruption {
  const migrationId = desired?.migration?.id;
  switch (step.kind) {
    case "receive":
      if (desired === undefined || migrationId !== step.migrationId) return "abort";
      if (desired.role === Role.OWNER && desired.migration?.switched === true) return "commit";
      return desired.role === Role.TARGET ? "none" : "abort";
    case "copy":
      return desired?.role === Role.SOURCE && migrationId === step.migrationId ? "none" : "abort";
    case "checkpoint":
      return desired?.role === Role.OWNER && desired.checkpoint?.id === step.checkpointId ? "none" : "abort";
    case "stop":
      // This cuts the grace period short.
      return isKilled(desired) ? "abort" : "none";
    case "restore":
      return desired?.role === Role.OWNER && desired.desired === DesiredState.RUNNING ? "none" : "abort";
    case "start": {
      // The source, too, may have to start the container: after a cold move that has failed.
      const isOwner = desired?.role === Role.OWNER || desired?.role === Role.SOURCE;
      return isOwner && desired.desired === DesiredState.RUNNING ? "none" : "abort";
    }
    case "resume":
      // This may be the only copy of the container, so go on as long as it belongs here, whatever becomes of
      // the migration. In any other role, the container was removed or has been given back to its source.
      return desired?.role === Role.OWNER || desired?.role === Role.SOURCE ? "none" : "abort";
    case "wake":
      // A move that was ordered meanwhile fails, because the container is no longer asleep.
      return (desired?.role === Role.OWNER || desired?.role === Role.SOURCE) && !isKilled(desired)
        ? "none"
        : "abort";
    default:
      return "none";
  }
}
