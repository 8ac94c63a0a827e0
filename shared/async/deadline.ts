/** Bounds the wait for a promise. */

import { setTimeout as delay } from "node:timers/promises";

/** Resolves with undefined when the time is up. The work behind the promise continues. */
export async function withDeadline<T>(promise: Promise<T>, ms: number): Promise<T | undefined> {
  const abort = new AbortController();
  try {
    const late = delay(ms, undefined, { signal: abort.signal });
    late.catch(() => undefined);
    return await Promise.race([promise, late]);
  } finally {
    abort.abort();
  }
}
