/**
 * Values that this agent sends only because agents of 0.4 read them. Nothing here reads them, so they go when 0.4 is no
 * longer a peer.
 */

import { createHash } from "node:crypto";

import type { Credit } from "../../proto/gen/godwit/v1/stream.ts";

/**
 * A receiver of 0.4 refuses a last chunk without a digest over the checksums of all chunks. No chunk has a checksum, so
 * this is the SHA-256 of nothing.
 */
export const EMPTY_DIGEST: Uint8Array = createHash("sha256").digest();

/** Without these, a sender of 0.4 computes checksums, sends small files one by one, and does not list cached files. */
export const CREDIT_FLAGS = {
  needsNoChecksums: true,
  takesBatches: true,
  takesCachedFiles: true,
} as const satisfies Partial<Credit>;
