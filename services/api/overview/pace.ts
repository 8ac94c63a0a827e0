/** Slows the web UI's viewers down when there are many, so that all together take little of the leader's time. Pure. */

const CALLS_PER_SECOND = 25;
const LONGEST_PAUSE_MS = 5_000;

export class Pace {
  /** When the calls so far would be done if they came at the wanted rate. */
  #doneAtMs = -Infinity;

  /** Counts a call. Returns how much longer than usual its caller should wait before the next. */
  pauseMs(nowMs: number): number {
    const pauseMs = Math.min(Math.max(0, this.#doneAtMs - nowMs), LONGEST_PAUSE_MS);
    this.#doneAtMs = nowMs + pauseMs + 1_000 / CALLS_PER_SECOND;
    return Math.round(pauseMs);
  }
}
