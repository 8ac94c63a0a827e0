/**
 * Charges a project for the work that its calls cause, because one call can cost a thousand times as much as another. The
 * account is in an AsyncLocalStorage. Callers without limits, and the API's own background work, have none.
 */

import { AsyncLocalStorage } from "node:async_hooks";

/** At the default rate, this gives a project a fifth of the API's thread. */
const CPU_MS_A_CALL = 4;

export interface Meter {
  charge(calls: number): void;
  /** Returns undefined if the project is within its rate. Otherwise it resolves in its turn, or when the signal aborts. */
  turn(signal: AbortSignal): Promise<void> | undefined;
}

const present = new AsyncLocalStorage<Meter | undefined>();

export const withMeter = <T>(meter: Meter | undefined, work: () => T): T => present.run(meter, work);

/** Counts work as this many calls. The project's next calls wait for it. */
export const charge = (calls: number): void => present.getStore()?.charge(calls);

/** Charges for the processor time of `work`. An async function is measured only up to its first `await`. */
export function metered<T>(work: () => T): T {
  if (present.getStore() === undefined) return work();
  const before = process.threadCpuUsage();
  try {
    return work();
  } finally {
    const { system, user } = process.threadCpuUsage(before);
    charge((system + user) / 1_000 / CPU_MS_A_CALL);
  }
}

/** Like `metered`, but first waits while the project is over its rate. Many open calls may want to work at once. */
export async function inTurn<T>(signal: AbortSignal, work: () => T | Promise<T>): Promise<T> {
  const turn = present.getStore()?.turn(signal);
  // Without a wait, the work must be charged before the next call looks at the rate.
  if (turn !== undefined) await turn;
  return await metered(work);
}
