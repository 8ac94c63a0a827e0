/** Reads from a file until a buffer is full. */

import { readSync } from "node:fs";

/**
 * Returns false if the file ends before that.
 * @param position without it, the read begins where the last one has ended
 */
export function readFully(descriptor: number, into: Uint8Array, position?: number): boolean {
  for (let filled = 0; filled < into.byteLength;) {
    const from = position === undefined ? null : position + filled;
    const bytes = readSync(descriptor, into, filled, into.byteLength - filled, from);
    if (bytes === 0) return false;
    filled += bytes;
  }
  return true;
}
