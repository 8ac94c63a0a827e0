/** Paces the progress messages of long calls. */

import { setTimeout as delay } from "node:timers/promises";

const TICK_MS = 250;

/** Yields a few times a second until the work has ended, and throws if it failed. */
export async function* ticksUntil(work: Promise<unknown>): AsyncGenerator<void> {
  const ended = work.then(() => true);
  while (!(await Promise.race([ended, delay(TICK_MS, false)]))) yield;
}
