/** Splits long work into turns, so that it does not block the event loop. */

/** Intended length of a turn. It is short because CRIU, among others, waits for the event loop. */
const TURN_MS = 1;

/**
 * Returns a function to await between steps of long work. When the turn is over, it lets others use the event
 * loop: NATS, reports, CRIU.
 */
export function fairTurns(signal?: AbortSignal): () => Promise<void> {
  let turnAt = performance.now();
  return async () => {
    if (performance.now() - turnAt <= TURN_MS) return;
    await new Promise((resolve) => setImmediate(resolve));
    signal?.throwIfAborted();
    turnAt = performance.now();
  };
}
