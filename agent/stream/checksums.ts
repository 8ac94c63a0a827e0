/**
 * Computes the checksums of chunks, which version 0.2 sends and demands. Later versions do without them: the
 * cipher's tags already prove that every chunk arrived as it was sent.
 */

import { createHash } from "node:crypto";

import xxhash, { type XXHashAPI } from "xxhash-wasm";

let hashes: XXHashAPI | undefined;

export class Checksums {
  readonly #hashes: XXHashAPI;
  readonly #digest = createHash("sha256");

  private constructor(loaded: XXHashAPI) {
    this.#hashes = loaded;
  }

  static async begin(): Promise<Checksums> {
    return new Checksums((hashes ??= await xxhash()));
  }

  /** Returns the checksum of a chunk's content, and adds it to the digest. */
  add(content: Uint8Array): bigint {
    const checksum = this.#hashes.h64Raw(content);
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64LE(checksum);
    this.#digest.update(bytes);
    return checksum;
  }

  /** Returns the digest over all checksums. Call it once. */
  digest(): Buffer {
    return this.#digest.digest();
  }
}
