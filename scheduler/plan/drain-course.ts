/**
 * Decides what happens to one container of a node that is being drained. The steps are live move, cold move
 * and stop, as far as its policy, its service's disruption budget and the operator allow. Pure functions.
 */

import {
  AllocationState,
  DesiredState,
  NodeState,
  type Container,
  type Migration,
} from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import type { Cluster } from "../state/cluster.ts";
import { isResting } from "../state/failover.ts";
import { companionsCheck } from "../state/group-move.ts";
import { leaveCheck } from "../state/move-check.ts";
import type { Outcome } from "../state/rejection.ts";
import { repeatCheck } from "../state/run-once.ts";
import { sharersOf } from "../state/sharing.ts";
import { isAsleep } from "../state/sleep.ts";
import { disruptionCheck, type PlannedDisruptions } from "./disruption.ts";
import { blockersOf, chooseStoppedTarget, chooseTarget, stayCheck } from "./movable.ts";
import type { ObservedMoves } from "./observed-cluster.ts";
import type { Placement, PlannedUse } from "./placement/choose-node.ts";
import type { Timetable } from "./timetable.ts";
import { staysStopped } from "../state/conditions.ts";
import { TOO_LATE } from "./drain-tenants.ts";

/** A container is left alone after this many aborted moves of one kind, live or cold. */
export const MOVE_ATTEMPTS = 3;

type LowerRung =
  | { readonly kind: "cold"; readonly to: string; readonly why: string }
  | { readonly kind: "stop"; readonly why: string };

export type Course =
  /** "live" includes a sleeper's move. `why` explains an unusual course, and is empty otherwise. */
  | { readonly kind: "live"; readonly to: string; readonly why: string; readonly postcopy?: true }
  | LowerRung
  /** The container is stopped, and only its files move. */
  | { readonly kind: "copy"; readonly to: string; readonly why: string }
  /**
   * The obstacle will pass. `patient` means that it is worth waiting for even after the deadline, and `needsHost` that a
   * host must be switched on.
   */
  | { readonly kind: "wait"; readonly why: string; readonly patient?: true; readonly needsHost?: true }
  /** Nothing can be done now. The cold move or stop in `rung` follows once such steps are allowed. */
  | { readonly kind: "later"; readonly why: string; readonly rung: LowerRung }
  /** The container stays, and does not keep the node from counting as drained. */
  | { readonly kind: "stay"; readonly why: string }
  | { readonly kind: "failed"; readonly why: string; readonly last?: Migration };

export interface CourseOptions {
  readonly cluster: Cluster;
  readonly seen: ObservedMoves;
  readonly planned: PlannedUse;
  readonly disruptions: PlannedDisruptions;
  /** Moves the container even if its policy forbids it, and allows stopping it as a last resort. */
  readonly force: boolean;
  /** Whether stopped containers move too. */
  readonly all: boolean;
  /** Whether cold moves and stops are allowed at some point: there is a deadline, or --force. */
  readonly hasLadder: boolean;
  readonly hasDeadline: boolean;
  /** Whether cold moves and stops are allowed now. */
  readonly isLate: boolean;
  /** Whether the drain began so recently that it still waits for obstacles that may pass by themselves. */
  readonly isYoung: boolean;
  /** Aborted moves of the container that this drain started. */
  readonly attempts: readonly Migration[];
  /** Target in the plan that was shown to the operator. */
  readonly preferred?: string | undefined;
  /** Present for a node that has been given notice. A move then has to end in time. */
  readonly timetable?: Timetable | undefined;
}

export const modeOf = (course: Course): MigrationMode => {
  if (course.kind !== "live") return MigrationMode.COLD;
  return course.postcopy ? MigrationMode.POSTCOPY : MigrationMode.PRECOPY;
};

const STAYS = "stays on its node until started or removed";

/** Why a container cannot be moved at this moment, and whether that will pass. */
export const idleness = (
  container: Container,
): Extract<Course, { kind: "wait" | "stay" | "failed" }> | undefined => {
  const allocation = container.allocation;
  const stopping = container.desired === DesiredState.STOPPED;
  if (container.removing) return { kind: "wait", why: "is being removed" };
  if (container.job !== undefined && allocation !== undefined && isOver(allocation.state))
    return { kind: "wait", why: "has ended, and is removed once its output is stored" };
  if (isResting(container)) return { kind: "stay", why: `stopped to make room for others: ${STAYS}` };
  if (allocation?.paused === true) return { kind: "failed", why: "is paused: unpause or stop it first" };
  switch (allocation?.state) {
    case AllocationState.RUNNING:
    case AllocationState.ASLEEP:
      return stopping ? { kind: "wait", why: "is being stopped" } : undefined;
    case AllocationState.EXITED:
      if (stopping) return { kind: "stay", why: `stopped: ${STAYS}` };
      if (!staysStopped(container)) return { kind: "wait", why: "is being restarted" };
      return { kind: "stay", why: `exited with code ${allocation.exitCode}: ${STAYS}` };
    case AllocationState.FAILED: {
      const why = allocation.message || "no reason given";
      if (stopping) return { kind: "stay", why: `stopped, after it failed (${why}): ${STAYS}` };
      // The agent keeps trying, so the node is not free of the container; but that may go on for ever.
      return { kind: "failed", why: `does not run (${why})` };
    }
    default:
      return { kind: "wait", why: stopping ? "is being stopped" : "is starting" };
  }
};

/**
 * Prefers the planned target as long as it fits, then the best node to which no move has failed, then the
 * best of all.
 */
const targetOf = (options: CourseOptions, container: Container, mode: MigrationMode): Placement => {
  const { attempts, cluster, planned, preferred, seen } = options;
  const avoid = new Set(
    attempts.filter((attempt) => isCold(attempt) === (mode === MigrationMode.COLD)).map(({ to }) => to),
  );
  if (preferred !== undefined && !avoid.has(preferred)) {
    const placement = chooseTarget(cluster, seen, container, { planned, only: preferred, mode });
    if (placement.node !== undefined) return placement;
  }
  return chooseTarget(cluster, seen, container, { planned, avoid, mode });
};

const isCold = ({ mode }: Migration): boolean => mode === MigrationMode.COLD;

interface Failing {
  readonly why: string;
  readonly last?: Migration | undefined;
  /** The obstacle will pass by itself. */
  readonly passes?: boolean;
}

const tooOften = (attempts: readonly Migration[]): Failing | undefined => {
  const last = attempts.at(-1);
  if (last?.error.includes(TOO_LATE) === true) return { why: `its move was aborted: ${last.error}`, last };
  if (last === undefined || attempts.length < MOVE_ATTEMPTS) return undefined;
  return { why: `failed to move ${attempts.length} times, last: ${last.error}`, last };
};

/** Returns a target, or why the container cannot be moved in this mode. */
const moveOf = (options: CourseOptions, container: Container, mode: MigrationMode): string | Failing => {
  const { attempts, cluster, force, seen } = options;
  const failing = tooOften(attempts.filter((attempt) => isCold(attempt) === (mode === MigrationMode.COLD)));
  if (failing !== undefined) return failing;
  const refused = stayCheck(cluster, seen, container, force, mode);
  if (refused !== undefined) {
    const blockers = blockersOf(seen, container, mode);
    return {
      why: refused.message,
      passes: blockers.length > 0 && blockers.every(({ passing }) => passing),
    };
  }
  const placement = targetOf(options, container, mode);
  if (placement.node === undefined) return { why: placement.failure };
  const late = options.timetable?.obstacle(container, mode);
  return late === undefined ? placement.node : { why: late };
};

/** Post-copy is chosen only when the time left allows no pre-copy, and is tried once. */
const postcopyOf = (options: CourseOptions, container: Container, why: string): Course | undefined => {
  const { attempts, cluster, timetable } = options;
  const isTried = attempts.some(({ mode }) => mode === MigrationMode.POSTCOPY);
  if (timetable === undefined || isTried || sharersOf(cluster, container).length > 0) return undefined;
  const to = moveOf(options, container, MigrationMode.POSTCOPY);
  return typeof to === "string" ? { kind: "live", to, why, postcopy: true } : undefined;
};

/** With --force, disruption budgets are kept only until the deadline. */
const budgetCheck = (options: CourseOptions, container: Container): Outcome =>
  options.force && options.hasDeadline && options.isLate
    ? undefined
    : disruptionCheck(options.cluster, options.disruptions, container);

const stopOf = (options: CourseOptions, container: Container, why: string): Course => {
  const refused = budgetCheck(options, container);
  return refused === undefined
    ? { kind: "stop", why }
    : { kind: "wait", why: refused.message, patient: true };
};

/** Decides about a container that does not run, in a drain that is to leave nothing behind. */
const copyOf = ({ attempts, cluster, force, planned, seen }: CourseOptions, container: Container): Course => {
  if (cluster.state.nodes[container.allocation?.node ?? ""]?.state === NodeState.LOST)
    return { kind: "wait", why: "its node is lost" };
  const tried = attempts.filter(({ stoppedWith }) => stoppedWith !== undefined);
  const last = tried.at(-1);
  const why =
    leaveCheck(cluster, container, force, true)?.message ??
    companionsCheck(cluster, container, MigrationMode.COLD, force)?.message ??
    (last?.cancelRequested ? "its move was cancelled" : tooOften(tried)?.why);
  if (why !== undefined) return { kind: "failed", why, ...(last && { last }) };
  const { failure, node } = chooseStoppedTarget(cluster, seen, container, {
    planned,
    avoid: new Set(tried.map(({ to }) => to)),
  });
  return node === undefined ? { kind: "failed", why: failure } : { kind: "copy", to: node, why: "" };
};

/** Decides about a container that is on the node and in no migration. */
export const courseOf = (options: CourseOptions, container: Container): Course => {
  const { attempts, cluster, force, isLate } = options;
  if (cluster.state.services[container.service]?.spec?.global)
    return { kind: "wait", why: "is removed, because its service has one on each node" };
  const idle = idleness(container);
  if (idle?.kind === "stay" && options.all) return copyOf(options, container);
  if (idle !== undefined) {
    const canBeStopped =
      idle.kind !== "stay" &&
      !container.removing &&
      !isAsleep(container) &&
      container.desired === DesiredState.RUNNING;
    if (!force || !canBeStopped) return idle;
    return isLate ? stopOf(options, container, idle.why) : idle;
  }
  if (cluster.state.nodes[container.allocation?.node ?? ""]?.state === NodeState.LOST)
    return { kind: "wait", why: "its node is lost" };
  const last = attempts.at(-1);
  if (last?.cancelRequested === true) return { kind: "failed", why: "its move was cancelled", last };
  // A sleeper moves asleep or not at all: a cold move or a stop would discard its memory.
  if (isAsleep(container)) {
    const move = moveOf(options, container, MigrationMode.PRECOPY);
    if (typeof move === "string") return { kind: "live", to: move, why: "" };
    return { kind: "failed", why: move.why, ...(move.last && { last: move.last }) };
  }
  const policy = container.spec?.migration;
  let live: Failing | undefined;
  if (policy !== MigrationPolicy.COLD) {
    const move = moveOf(options, container, MigrationMode.PRECOPY);
    if (typeof move === "string") return { kind: "live", to: move, why: "" };
    const mayWait = options.isYoung && (!isLate || options.timetable !== undefined);
    if (move.passes === true && mayWait) return { kind: "wait", why: move.why };
    const postcopy = postcopyOf(options, container, move.why);
    if (postcopy !== undefined) return postcopy;
    live = move;
  }
  // For a container that may not be moved at all, nothing else is tried.
  if (policy === MigrationPolicy.NEVER && !force) return { kind: "failed", why: live?.why ?? "" };
  let cold: Failing | undefined;
  if (policy === MigrationPolicy.COLD || isLate) {
    const move = moveOf(options, container, MigrationMode.COLD);
    if (typeof move === "string") {
      const refused = budgetCheck(options, container);
      if (refused !== undefined) return { kind: "wait", why: refused.message, patient: true };
      return { kind: "cold", to: move, why: live?.why ?? "" };
    }
    // A container that runs once can only move live, so the message names the obstacle to that first.
    cold =
      live !== undefined && repeatCheck(cluster, container, MigrationMode.COLD) !== undefined
        ? { ...live, why: `${live.why}; ${move.why}` }
        : move;
  }
  const failing = cold ?? live ?? { why: "" };
  if (isLate && force) return stopOf(options, container, failing.why);
  if (options.hasLadder && !isLate) {
    const rung = courseOf({ ...options, isLate: true }, container);
    if (rung.kind === "cold" || rung.kind === "stop") return { kind: "later", why: failing.why, rung };
    if (rung.kind === "wait") return { ...rung, why: `${failing.why}; ${rung.why}` };
  }
  return { kind: "failed", why: failing.why, ...(failing.last === undefined ? {} : { last: failing.last }) };
};
