/** Notes how long requests take, and works out what a move has done to them. */

import { median } from "./statistics.ts";

/** When a request was answered, by the time of day, and how long it took. Both are milliseconds. */
export type Request = readonly [endedAtMs: number, tookMs: number];

const EVERY_MS = 5;
const WINDOW_MS = 250;
/** A load is back at full speed when its median request takes at most this many times as long as before the move. */
const FULL_SPEED = 1.5;

/** Keeps a request for every few milliseconds, and thus each that was slow. */
export class RequestSample {
  #requests: Request[] = [];

  add(tookMs: number): void {
    const nowMs = Date.now();
    if (tookMs > EVERY_MS || nowMs - (this.#requests.at(-1)?.[0] ?? 0) >= EVERY_MS)
      this.#requests.push([nowMs, tookMs]);
  }

  take(): Request[] {
    return this.#requests.splice(0);
  }
}

export interface Felt {
  readonly waitMs: number;
  /** When the longest wait ended, counted from the order to move. A busy disk can cause one outside of the blackout. */
  readonly waitEndedMs: number;
  /** How many times as long the median request took while the container was copied. */
  readonly slowdown: number;
  /** The time from the end of the longest wait until the load was at full speed. Infinity if it never was. */
  readonly recoveryMs: number;
}

export function feltIn(requests: readonly Request[], movedAtMs: number): Felt {
  const typical = (fromMs: number, toMs: number): number => {
    const times = requests.filter(([atMs]) => atMs >= fromMs && atMs < toMs).map(([, tookMs]) => tookMs);
    return times.length === 0 ? NaN : median(times);
  };
  const since = requests.filter(([atMs]) => atMs >= movedAtMs);
  const [resumedAtMs, waitMs] = since.reduce((longest, one) => (one[1] > longest[1] ? one : longest));
  const before = typical(0, movedAtMs);
  const lastMs = since.reduce((last, [atMs]) => Math.max(last, atMs), 0);
  let atMs = resumedAtMs;
  while (atMs < lastMs && !(typical(atMs, atMs + WINDOW_MS) <= FULL_SPEED * before)) atMs += WINDOW_MS / 5;
  const recoveryMs = atMs < lastMs ? atMs - resumedAtMs : Infinity;
  return {
    waitMs,
    waitEndedMs: resumedAtMs - movedAtMs,
    slowdown: typical(movedAtMs, resumedAtMs - waitMs) / before,
    recoveryMs,
  };
}
