/** Measures the age of kept copies, of volumes and of containers alike. Only the time in which an agent runs counts. */

/** Interval at which the ages of copies are saved. After a crash, a copy may be kept for that much longer. */
export const NOTE_AGE_MS = 600_000;

export interface Aging {
  /** Since when it is kept, by performance.now(). This is negative if an earlier agent has kept it. */
  readonly sinceMs: number;
}

export const ageOf = ({ sinceMs }: Aging): number => performance.now() - sinceMs;
export const secondsLeft = (copy: Aging, keepMs: number): number =>
  Math.max(0, Math.ceil((keepMs - ageOf(copy)) / 1_000));
