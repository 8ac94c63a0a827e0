/** Waits for conditions of clusters on this machine. */

import { setTimeout as sleep } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";

/**
 * Longest time for the start of a process, which may take minutes on a busy or emulated machine. A process that has died
 * is noticed at once.
 */
export const START_TIMEOUT_MS = 600_000;
const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 200;

/**
 * Calls `probe` until its answer is not undefined. The pauses in between grow.
 *
 * @param whatMissing says what was waited for when the time is over
 */
export async function waitFor<T>(
  probe: () => T | undefined | Promise<T | undefined>,
  timeoutMs: number,
  whatMissing: () => string,
  signal?: AbortSignal,
): Promise<T> {
  const endMs = performance.now() + timeoutMs;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 1.5, LONGEST_PAUSE_MS)) {
    signal?.throwIfAborted();
    const answer = await probe();
    if (answer !== undefined) return answer;
    if (performance.now() > endMs) throw new GodwitError("deadline", whatMissing());
    await sleep(pauseMs, undefined, { signal });
  }
}
