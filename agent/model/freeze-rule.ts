/**
 * Decides what comes next while memory is copied and the container runs: another round, the freeze, less CPU
 * time for the container, or a refusal. The agent asks after each round, and so does the forecast in its
 * simulation. No I/O.
 */

import type { DirtyCurve } from "./dirty-curve.ts";
import { PAGE_BYTES } from "./page-size.ts";

export interface CopiedRound {
  /** Pages that were checked, and the number of those that had changed and were sent. */
  readonly pages: number;
  readonly changedPages: number;
  /** The changed pages that belong to processes which started after the previous round. */
  readonly forkedPages?: number;
  /** The pages that were left for the next round, because they were written again during this one. */
  readonly hotPages?: number;
  readonly tookMs: number;
  /**
   * CPU time that the container got during this round, in percent of what it used before the move; undefined
   * means all of it.
   */
  readonly cpuPercent?: number;
}

export interface CopyView {
  readonly rounds: readonly CopiedRound[];
  /** Sampled from before the first round until its end. */
  readonly curve?: DirtyCurve;
  /** Milliseconds from the freeze to the first instruction on the target if no page has changed. */
  readonly standstillMs: number;
  /** Milliseconds that each changed page adds. */
  readonly pageMs: number;
  /** Longest blackout allowed; 0 means no limit. */
  readonly budgetMs: number;
  /** False if the move's mode does not allow to slow the container down, or the host cannot do it. */
  readonly canThrottle: boolean;
  /** The CPU share that its busy processes need to keep answering. It counts only without a budget. */
  readonly leastCpuPercent?: number;
}

export type CopyDecision =
  | { readonly kind: "copy" }
  | { readonly kind: "freeze"; readonly expectedMs: number }
  | { readonly kind: "throttle"; readonly cpuPercent: number; readonly expectedMs: number }
  | { readonly kind: "refuse"; readonly expectedMs: number };

/** Sending this many pages takes less time than CRIU needs to start, so another round would gain nothing. */
const SMALL_CHANGE_PAGES = (2 * 1024 * 1024) / PAGE_BYTES;
/** Another round is worth its time if it reduces the number of changed pages to this share or less. */
const WORTHWHILE = 0.7;
/** The first round looks for hot pages when it has lasted this long, and then at such intervals. */
export const HOT_AFTER_MS = 200;
/** A round begins with files and volumes if they are expected to be this far behind. */
export const WORTH_A_PASS_BYTES = 4 * 1024 * 1024;
/** Largest number of rounds at one CPU share of the container. */
export const MAX_ROUNDS = 5;
/** Without a budget, a container is slowed down only if its blackout would be longer than this. */
const UNBUDGETED_GOAL_MS = 300;
/** Safety margin for a budget, since the number of pages left is an estimate. */
const CAUTION = 0.85;
/**
 * A container is never given less CPU time than this: to its clients it would look as if it did not run at
 * all.
 */
const MIN_CPU_PERCENT = 5;
/**
 * Thousandths of a core for each busy process: one millisecond in each period of the kernel's quota. With less, the
 * processes queue for whole periods, also those that hold a lock, and a database's clients wait for many seconds.
 */
const BUSY_PROCESS_MILLIS = 10;

/** @param usedCpuMillis what the container uses when it is not slowed down */
export const leastCpuPercent = (busyProcesses: number, usedCpuMillis: number): number =>
  Math.ceil((100 * busyProcesses * BUSY_PROCESS_MILLIS) / Math.max(1, usedCpuMillis));

export function decideAfterRound(view: CopyView): CopyDecision {
  const { rounds, standstillMs, pageMs, budgetMs } = view;
  const last = rounds.at(-1);
  // The blackout would exceed the budget even if no page had changed, so copying cannot help.
  if (budgetMs > 0 && standstillMs > budgetMs) return { kind: "refuse", expectedMs: standstillMs };
  if (last === undefined) return { kind: "copy" };
  const left = remainingPages(view);
  const expectedMs = standstillMs + left * pageMs;
  const goalMs =
    budgetMs > 0
      ? standstillMs + CAUTION * (budgetMs - standstillMs)
      : Math.max(UNBUDGETED_GOAL_MS, 2 * standstillMs);
  const fits = expectedMs <= goalMs;
  const cpuPercent = last.cpuPercent ?? 100;
  const atThisPace = rounds.filter((round) => (round.cpuPercent ?? 100) === cpuPercent);
  // With a budget, even a container with many forks or busy processes is slowed down, or the move might be refused.
  const least = Math.max(MIN_CPU_PERCENT, budgetMs === 0 ? (view.leastCpuPercent ?? 0) : 0);
  const mayThrottle =
    !fits && view.canThrottle && cpuPercent > least && (budgetMs > 0 || !keepsForking(rounds));
  // Only a second round measures what the container writes, and samples alone are too inexact for a budget.
  const isUnmeasured = budgetMs > 0 && rounds.length === 1;
  if (fits && left <= SMALL_CHANGE_PAGES && !isUnmeasured) return { kind: "freeze", expectedMs };
  const isWorthARound = isShrinking(rounds, left) && atThisPace.length < MAX_ROUNDS;
  if (isWorthARound && !(mayThrottle && isFutile(view, last, left))) return { kind: "copy" };
  if (fits) return { kind: "freeze", expectedMs };
  if (mayThrottle) {
    const room = (goalMs - standstillMs) / Math.max(pageMs, Number.EPSILON);
    // Aim at half or less: a cut that turns out slightly too small would cost a round for nothing.
    const wanted = Math.floor(cpuPercent * Math.min(0.5, (CAUTION * room) / Math.max(1, left)));
    return { kind: "throttle", cpuPercent: Math.max(least, wanted), expectedMs };
  }
  if (budgetMs > 0 && expectedMs > budgetMs) return { kind: "refuse", expectedMs };
  return { kind: "freeze", expectedMs };
}

/**
 * Whether the last two rounds have mostly sent the memory of new processes. Less CPU time does not help against
 * that: such processes only live longer, and take longer to stop for their tracking.
 */
const keepsForking = (rounds: readonly CopiedRound[]): boolean =>
  rounds.slice(-2).every(({ changedPages, forkedPages = 0 }) => forkedPages > changedPages / 2);

/** Whether the samples show that at full speed, the container writes about as much during the next round as that sends. */
function isFutile({ curve }: CopyView, last: CopiedRound, left: number): boolean {
  if (curve === undefined || (last.cpuPercent ?? 100) < 100) return false;
  const nextMs = last.tookMs * Math.min(1, left / Math.max(1, last.changedPages));
  return curve.pagesAfter(nextMs) > left * WORTHWHILE;
}

/** Whether another round promises to leave fewer pages than the last one did. */
function isShrinking(rounds: readonly CopiedRound[], left: number): boolean {
  const last = rounds.at(-1);
  const before = rounds.at(-2);
  // The first round sends everything, so it says nothing about the rate of change.
  if (last === undefined || before === undefined || rounds.length === 2) return true;
  // After a change of the CPU share, the new share needs a round of its own to show its effect.
  if (last.cpuPercent !== before.cpuPercent) return left <= last.changedPages;
  return last.changedPages <= before.changedPages * WORTHWHILE;
}

/** Estimates how many pages a freeze at this moment would have to send. */
function remainingPages({ rounds, curve }: CopyView): number {
  const last = rounds.at(-1);
  if (last === undefined) return 0;
  const before = rounds.at(-2);
  if (before === undefined) {
    // Only the samples tell how much was written during the first round. Without them, assume that every page
    // that was sent has changed again.
    return Math.max(
      last.hotPages ?? 0,
      curve?.isKnown === true ? curve.pagesAfter(last.tookMs) : last.changedPages,
    );
  }
  // The last round found the pages written during the round before it. A freeze now would find those written
  // during the last round. So scale the number by how long the two rounds took, and by the container's CPU
  // share in each.
  const pace = (last.cpuPercent ?? 100) / (before.cpuPercent ?? 100);
  const then = curve?.pagesAfter(before.tookMs) ?? 0;
  const share =
    curve !== undefined && then > 0
      ? curve.pagesAfter(last.tookMs * pace) / then
      : Math.sqrt((last.tookMs * pace) / Math.max(1, before.tookMs));
  return last.changedPages * Math.min(1.5, share);
}
