/** Handles Ctrl-C while a verb waits. */

import { EXIT, ExitWith } from "./failure.ts";

/**
 * Runs `work`, which waits for something that continues in the cluster. Ctrl-C ends only the waiting; `hint`
 * then says how to follow the rest.
 */
export async function waitInterruptibly<T>(
  hint: () => string,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const onSignal = (): void => controller.abort();
  process.once("SIGINT", onSignal);
  process.once("SIGTERM", onSignal);
  try {
    return await work(controller.signal);
  } catch (error) {
    if (!controller.signal.aborted) throw error;
    throw new ExitWith(EXIT.interrupted, hint());
  } finally {
    process.off("SIGINT", onSignal);
    process.off("SIGTERM", onSignal);
  }
}
