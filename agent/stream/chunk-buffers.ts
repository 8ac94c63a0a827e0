/** Reuses the memory of chunks. New buffers would cost page faults, and keep V8's garbage collector busy. */

import { AES_GCM_TAG_BYTES } from "./aes-gcm.ts";
import { CHUNK_BYTES, FRAME_HEAD_BYTES } from "./frames.ts";
import { SEAL_HEAD_BYTES } from "./sealing.ts";
import { Spares } from "./spares.ts";

/** Offset at which a sender puts a chunk's content, so that the headers fit before it. */
export const CONTENT_OFFSET = SEAL_HEAD_BYTES + FRAME_HEAD_BYTES;
/** Most bytes that a message has beyond the payload of its chunk. */
export const OVERHEAD_BYTES = CONTENT_OFFSET + AES_GCM_TAG_BYTES;
export const BUFFER_BYTES = CHUNK_BYTES + OVERHEAD_BYTES;
/** Smaller messages are allocated outside the pool. */
const MIN_BYTES = 8 * 1024;

const spares = new Spares<ArrayBufferLike>(() => Buffer.allocUnsafeSlow(BUFFER_BYTES).buffer);

/** The buffer pool of one stream. It grows only to the number of buffers that were in use at once. */
export class ChunkBuffers {
  readonly #idle: ArrayBufferLike[] = [];

  /** Returns uninitialised memory. */
  take(bytes: number): Buffer {
    if (bytes < MIN_BYTES || bytes > BUFFER_BYTES) return Buffer.allocUnsafeSlow(bytes);
    return Buffer.from(this.#idle.pop() ?? spares.take(), 0, bytes);
  }

  /** Returns the underlying buffer to the pool. Nothing may refer to it any more. */
  giveBack({ buffer }: Uint8Array): void {
    if (buffer.byteLength === BUFFER_BYTES) this.#idle.push(buffer);
  }

  clear(): void {
    for (const buffer of this.#idle.splice(0)) spares.giveBack(buffer);
  }
}
