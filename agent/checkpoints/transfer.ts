/** Rules that the sender of a checkpoint and the node that keeps it must share. */

import { setTimeout as delay } from "node:timers/promises";

const TRIES = 3;
const AGAIN_MS = 1_000;

/** Name of the stream that brings a checkpoint to one of its keepers. */
export const checkpointStream = (id: string, keeper: string): string => `${id}-${keeper}`;

export async function withRetries(
  signal: AbortSignal,
  transfer: (attempt: number) => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await transfer(attempt);
    } catch (error) {
      if (signal.aborted || attempt === TRIES) throw error;
      await delay(AGAIN_MS, undefined, { signal, ref: false });
    }
  }
}
