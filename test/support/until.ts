/** Waits for conditions in tests. */

import { setTimeout as delay } from "node:timers/promises";

type Nothing = undefined | null | false;

/**
 * Polls until `look` finds something, and returns that.
 *
 * @param what the condition in words, for the error at the deadline
 */
export async function until<T>(
  what: string | (() => string),
  look: () => T | Nothing | Promise<T | Nothing>,
  timeoutMs = 60_000,
  pauseMs = (_looks: number): number => 5,
): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let looks = 0; ; looks += 1) {
    const found = await look();
    if (found !== undefined && found !== null && found !== false) return found;
    if (performance.now() > deadlineMs)
      throw new Error(`waited ${timeoutMs} ms in vain for ${typeof what === "string" ? what : what()}`);
    await delay(pauseMs(looks));
  }
}
