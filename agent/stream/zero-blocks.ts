/** Computes sizes from the bitmap of zero blocks that a chunk leaves out (agent/c/bulk/chunk.c). Pure functions. */

const ZERO_BLOCK_BYTES = 1024;

export const zeroMapBytes = (rawLength: number): number => Math.ceil(rawLength / ZERO_BLOCK_BYTES / 8);

/** Returns the number of bytes that remain. Bit `n & 7` of byte `n >> 3` is set when block n is left out. */
export function restLength(zeroMap: Uint8Array, rawLength: number): number {
  let length = rawLength;
  for (let block = 0; block * ZERO_BLOCK_BYTES < rawLength; block += 1)
    if (((zeroMap[block >> 3] ?? 0) & (1 << (block & 7))) !== 0)
      length -= Math.min(ZERO_BLOCK_BYTES, rawLength - block * ZERO_BLOCK_BYTES);
  return length;
}
