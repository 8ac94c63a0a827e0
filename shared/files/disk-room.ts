/** Measures the room on a disk, and keeps large copies from filling it. */

import { statfsSync } from "node:fs";

import { GodwitError } from "../error.ts";

const RESERVE_BYTES = 256 * 2 ** 20;
const FULL_BYTES = 16 * 2 ** 20;

export function roomIn(folder: string): { readonly freeBytes: number; readonly sizeBytes: number } {
  const { bavail, blocks, bsize } = statfsSync(folder);
  return { freeBytes: bavail * bsize, sizeBytes: blocks * bsize };
}

/** Whether the folder's disk is so full that even a small write may fail. */
export const isFull = (folder: string): boolean => roomIn(folder).freeBytes < FULL_BYTES;

/**
 * Yields the pieces while the folder's disk has RESERVE_BYTES free; otherwise throws with the message `refusal`.
 * @param inner a file system in a file on that disk, if the pieces go there. They take room only once it has written them.
 */
export async function* whileRoom(
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  folder: string,
  refusal: string,
  inner?: { sync(): Promise<void> },
): AsyncGenerator<Uint8Array> {
  const spareBytes = (): number => roomIn(folder).freeBytes - RESERVE_BYTES;
  let unsyncedBytes = 0;
  for await (const piece of pieces) {
    if (unsyncedBytes > Math.max(FULL_BYTES, spareBytes()))
      await inner?.sync().then(() => (unsyncedBytes = 0));
    if (spareBytes() < 0) throw new GodwitError("exhausted", refusal);
    unsyncedBytes += piece.length;
    yield piece;
  }
}
