/** Hashes pages of memory and blocks of files, many in one call (agent/c/bulk/hash.c). */

import { GodwitError } from "../../shared/error.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { bulkFunction } from "./bulk-library.ts";
import type { BulkThreads } from "./bulk-threads.ts";
import { errorName } from "../../shared/linux/errno.ts";

/** A digest is an XXH3 hash of 128 bits in this many words, which are never all zero. */
export const DIGEST_WORDS = 4;

const ofBuffer = bulkFunction(
  "void godwit_hash_blocks(const void *bytes, size_t length, size_t block_bytes, void *digests)",
);
const ofFile = bulkFunction(
  "intptr_t godwit_hash_file(int fd, int64_t position, size_t length, size_t block_bytes, void *digests, void *into)",
);

const ofMemory = bulkFunction(
  "void godwit_read_pages(int memory, const void *runs, size_t count, void *into, void *digests)",
);

/** Whether the words from `at` on are a digest, and not zeros. */
export const isDigest = (digests: Uint32Array, at: number): boolean =>
  ((digests[at] ?? 0) | (digests[at + 1] ?? 0) | (digests[at + 2] ?? 0) | (digests[at + 3] ?? 0)) !== 0;

function roomForDigests(length: number, blockBytes: number): Uint32Array {
  if (!Number.isSafeInteger(blockBytes) || blockBytes < 1) throw new RangeError("invalid size of a block");
  return new Uint32Array(Math.ceil(length / blockBytes) * DIGEST_WORDS);
}

/** Returns the digests of all blocks, one after the other. The last block may be shorter than the others. */
export function hashBlocks(bytes: Uint8Array, blockBytes: number): Uint32Array {
  const digests = roomForDigests(bytes.byteLength, blockBytes);
  ofBuffer.now(bytes, bytes.byteLength, blockBytes, digests);
  return digests;
}

export interface FilePart {
  readonly descriptor: number;
  readonly position: number;
  readonly length: number;
}

/**
 * Reads a part of a file and hashes its blocks, on another thread. `bytesRead` is less than the part's length
 * only if the file ends there, and the digests are those of what was read.
 *
 * @param into receives the content, if it is needed too
 */
export async function hashFileBlocks(
  { descriptor, position, length }: FilePart,
  blockBytes: number,
  into?: Uint8Array,
): Promise<{ readonly digests: Uint32Array; readonly bytesRead: number }> {
  if (into !== undefined && into.byteLength < length) throw new RangeError("the buffer is too small");
  const digests = roomForDigests(length, blockBytes);
  const bytesRead = await ofFile.onThread(descriptor, position, length, blockBytes, digests, into ?? null);
  if (bytesRead < 0) throw new GodwitError("internal", `read: ${errorName(-bytesRead)}`);
  return { digests: digests.subarray(0, Math.ceil(bytesRead / blockBytes) * DIGEST_WORDS), bytesRead };
}

/**
 * Reads runs of pages into a buffer, one after the other, and returns their digests. A page that cannot be read
 * has zeros in place of its digest.
 *
 * @param memory an open /proc/PID/mem
 */
export function readAndHashPages(
  memory: number,
  runs: readonly { readonly address: number; readonly pages: number }[],
  into: Uint8Array,
  { threads, wantsThread }: { readonly threads: BulkThreads; readonly wantsThread: boolean },
): Uint32Array | Promise<Uint32Array> {
  const bytes = runs.reduce((sum, { pages }) => sum + pages * PAGE_BYTES, 0);
  if (bytes > into.byteLength) throw new RangeError("the buffer is too small");
  const digests = roomForDigests(bytes, PAGE_BYTES);
  const numbers = new Float64Array(runs.flatMap(({ address, pages }) => [address, pages]));
  return threads.run(wantsThread, ofMemory, [memory, numbers, runs.length, into, digests], () => digests);
}
