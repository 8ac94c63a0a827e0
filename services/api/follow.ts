/** Follows the scheduler's changes, for streams and for calls that wait for something. */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import type { Scheduler } from "../../scheduler/mod.ts";
import { inTurn, metered } from "./access/call-meter.ts";

/** The part of the scheduler that following needs. */
export type Changing = Pick<Scheduler, "changes">;

/**
 * Yields what `read` returns now, and again each time its `key` has changed. Ends when `read` returns
 * undefined, after a value for which `last` holds, or when the signal aborts.
 */
export async function* follow<T>(
  scheduler: Changing,
  signal: AbortSignal,
  read: () => T | undefined,
  options: {
    readonly key: (value: T) => string;
    readonly last?: (value: T) => boolean;
    /** The least time between two reads, if they are costly. */
    readonly pauseMs?: number;
  },
): AsyncGenerator<T> {
  // Watching begins before the first read, so that a change in between is not missed.
  const own = new AbortController();
  const changes = scheduler.changes(AbortSignal.any([signal, own.signal]))[Symbol.asyncIterator]();
  try {
    for (let before: string | undefined; !signal.aborted;) {
      const value = await inTurn(signal, read);
      if (value === undefined) return;
      const key = metered(() => options.key(value));
      if (key !== before) {
        before = key;
        yield value;
      }
      if (options.last?.(value) === true) return;
      if (options.pauseMs !== undefined) await delay(options.pauseMs);
      if ((await changes.next()).done === true) return;
    }
  } finally {
    own.abort();
    await changes.return?.();
  }
}

/**
 * Returns the first defined value of `read`, which is called again at each change.
 *
 * @param what the error's message at the deadline: "web has not …"
 * @throws GodwitError `deadline` after `timeoutMs`, `cancelled` when the signal aborts; also what `read` throws
 */
export async function waitFor<T>(
  scheduler: Changing,
  signal: AbortSignal,
  timeoutMs: number,
  what: () => string,
  read: () => T | undefined,
): Promise<T> {
  const deadline = AbortSignal.timeout(timeoutMs);
  const either = AbortSignal.any([signal, deadline]);
  const own = new AbortController();
  const changes = scheduler.changes(AbortSignal.any([either, own.signal]))[Symbol.asyncIterator]();
  try {
    for (;;) {
      const value = read();
      if (value !== undefined) return value;
      const ended = (await changes.next()).done === true;
      if (signal.aborted) throw GodwitError.from(signal.reason, "cancelled");
      if (deadline.aborted) throw new GodwitError("deadline", what());
      if (ended) throw new GodwitError("unavailable", "the scheduler is stopping; try again in a moment");
    }
  } finally {
    own.abort();
    await changes.return?.();
  }
}
