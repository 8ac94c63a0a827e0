/** Hashes pages of memory and blocks of files, many in one call (deploy/bulk/hash.c). */

import { GodwitError } from "../../proto/contract/error.ts";
import { bulkFunction } from "./bulk-library.ts";
import { errorName } from "./errno.ts";

/** A digest is an XXH3 hash of 128 bits in this many words, which are never all zero. */
export const DIGEST_WORDS = 4;

const ofBuffer = bulkFunction(
  "void godwit_hash_blocks(const void *bytes, size_t length, size_t block_bytes, void *digests)",
);
const ofFile = bulkFunction(
  "intptr_t godwit_hash_file(int fd, int64_t position, size_t length, size_t block_bytes, void *digests, void *into)",
);

function roomForDigests(length: number, blockBytes: number): Uint32Array {
  if (!Number.isSafeInteger(blockBytes) || blockBytes < 1) throw new RangeError("invalid size of a block");
  return new Uint32Array(Math.ceil(length / blockBytes) * DIGEST_WORDS);
}

/** Returns the digests of all blocks, one after the other. The last block may be shorter than the others. */
export function hashBlocksNow(bytes: Uint8Array, blockBytes: number): Uint32Array {
  const digests = roomForDigests(bytes.byteLength, blockBytes);
  ofBuffer.now(bytes, bytes.byteLength, blockBytes, digests);
  return digests;
}

/** Does the same on another thread, which pays from about a megabyte on. */
export async function hashBlocks(bytes: Uint8Array, blockBytes: number): Promise<Uint32Array> {
  const digests = roomForDigests(bytes.byteLength, blockBytes);
  await ofBuffer.onThread(bytes, bytes.byteLength, blockBytes, digests);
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
