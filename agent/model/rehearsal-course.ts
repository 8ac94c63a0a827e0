/** When the dump of a container is rehearsed, and what the results say about it. No I/O. */

/** Result of one rehearsal. */
export type RehearsalOutcome =
  | { readonly kind: "passed"; readonly standstillMs: number }
  /** CRIU refused. The reason is worded as for a move that fails because of it. */
  | { readonly kind: "refused"; readonly reason: string }
  /** The rehearsal did not take place or was given up, which says nothing about the container. */
  | { readonly kind: "put-off"; readonly why: string };

/** A container's rehearsals, valid for the lifetime of its init process. Times are by a monotonic clock. */
export interface RehearsalCourse {
  /** When the next rehearsal is due; Infinity means never. */
  readonly dueAtMs: number;
  /** Reason of the last refusal; empty if there was none, or if a later rehearsal passed. */
  readonly reason: string;
  /** Number of rehearsals in a row that were refused for the same reason. */
  readonly refusals: number;
  /** Number of rehearsals in a row that were put off. */
  readonly delays: number;
}

/** Time that a program is given to start before its first rehearsal. */
const FIRST_AFTER_MS = 20_000;
/**
 * A refusal is checked again soon, to see whether it lasts, and then less and less often: each rehearsal
 * freezes the container for a moment.
 */
const CONFIRM_AFTER_MS = 3_000;
const AGAIN_AFTER_MS = 30_000;
const LONGEST_PAUSE_MS = 30 * 60_000;
const PUT_OFF_MS = 10_000;

/**
 * Number of equal refusals in a row that count as an obstacle. A refusal that may pass by itself needs more of them.
 */
const LASTING_FROM = 2;
const PASSING_FROM = 4;

export const beginCourse = (nowMs: number): RehearsalCourse => ({
  dueAtMs: nowMs + FIRST_AFTER_MS,
  reason: "",
  refusals: 0,
  delays: 0,
});

/** CRIU has dumped this process before: in the move that brought it here, or for a checkpoint. */
export const DUMPED: RehearsalCourse = { dueAtMs: Infinity, reason: "", refusals: 0, delays: 0 };

/** Whether the obstacle may be transient. Such reasons say "try again"; see agent/criu/reasons.ts. */
export const mayPass = (reason: string): boolean => /\btry again\b/.test(reason);

export function afterRehearsal(
  course: RehearsalCourse,
  outcome: RehearsalOutcome,
  nowMs: number,
): RehearsalCourse {
  switch (outcome.kind) {
    case "passed":
      return DUMPED;
    case "put-off":
      if (course.dueAtMs === Infinity) return course;
      return { ...course, dueAtMs: nowMs + doubled(PUT_OFF_MS, course.delays), delays: course.delays + 1 };
    case "refused": {
      const { reason } = outcome;
      const refusals = withoutNumbers(reason) === withoutNumbers(course.reason) ? course.refusals + 1 : 1;
      const needed = neededFor(reason);
      const pauseMs = refusals < needed ? CONFIRM_AFTER_MS : doubled(AGAIN_AFTER_MS, refusals - needed);
      return { dueAtMs: nowMs + pauseMs, reason, refusals, delays: 0 };
    }
  }
}

/** Why the container cannot be moved; undefined if no lasting obstacle is known. */
export const obstacleOf = ({ reason, refusals }: RehearsalCourse): string | undefined =>
  reason !== "" && refusals >= neededFor(reason) ? reason : undefined;

/** Removes numbers of processes and sockets, which may differ in the next rehearsal. */
const withoutNumbers = (reason: string): string => reason.replace(/0x[0-9a-f]+|\d+/g, "");

const neededFor = (reason: string): number => (mayPass(reason) ? PASSING_FROM : LASTING_FROM);

const doubled = (pauseMs: number, times: number): number =>
  Math.min(LONGEST_PAUSE_MS, pauseMs * 2 ** Math.min(times, 20));
