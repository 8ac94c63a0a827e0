/**
 * Records the pages that a move sends while the container runs, so that they need not be sent back if it
 * returns. A failure here never affects the move: fewer pages are cached then, or none.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { messageOf } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS } from "../../native/block-hash.ts";
import { CacheFile } from "./cache-file.ts";
import type { CachedRun } from "./cache-index.ts";
import { CachedMemory } from "./cached-memory.ts";

const SLAB_PAGES = 256;
/** Number of slabs, which limits the data on its way to the disk. */
const SLABS = 8;
/**
 * A move waits for its pages to be recorded at most this long in all, plus a share of its duration so far.
 * After that, further pages are not recorded.
 */
const PATIENCE_MS = 500;
const PATIENCE_PART = 0.2;
const CLOSE_MS = 100;

export interface CacheWriterOptions {
  readonly containerId: string;
  readonly path: string;
  readonly limitBytes: number;
  readonly logger: Logger;
}

export class Recording implements AsyncDisposable {
  readonly #options: CacheWriterOptions;
  readonly #file: CacheFile;
  /** Resolves when all work on the file that was asked for so far has ended. */
  #written = Promise.resolve();
  readonly #runs: CachedRun[] = [];
  readonly #digests: Uint32Array[] = [];
  readonly #free: Buffer[] = Array.from({ length: SLABS }, () =>
    Buffer.allocUnsafeSlow(SLAB_PAGES * PAGE_BYTES),
  );
  #slab: Buffer | undefined;
  #slabPages = 0;
  #pages = 0;
  readonly #beganAt = performance.now();
  #waitedMs = 0;
  #closed = false;
  #failed = false;
  #answered = Promise.withResolvers<void>();
  #memory: CachedMemory | undefined;
  /** How much was encrypted and written, and in what time. */
  readonly writing = { bytes: 0, ms: 0 };

  constructor(options: CacheWriterOptions) {
    this.#options = options;
    this.#file = new CacheFile(options.path);
  }

  /** Does this after the earlier work on the file, unless that has failed. */
  #queue(work: () => Promise<void>): void {
    this.#written = this.#written.then(async () => {
      if (!this.#failed) await work().catch((error: unknown) => this.#fail(error));
      this.#answered.resolve();
      this.#answered = Promise.withResolvers();
    });
  }

  async #fail(error: unknown): Promise<void> {
    const { containerId, logger } = this.#options;
    logger.warn(
      { container: containerId, reason: messageOf(error) },
      "stopped caching the container's memory",
    );
    this.#failed = this.#closed = true;
    // Free the space at once and not after the move: a full disk may be the reason for the failure.
    await this.#file.remove().catch(() => undefined); // disposal tries again
  }

  /** Records consecutive pages, with whose digests `digests` begins. `bytes` may be reused when this resolves. */
  async add(space: string, address: number, bytes: Uint8Array, digests: Uint32Array): Promise<void> {
    for (let offset = 0; offset < bytes.byteLength;) {
      this.#slab ??= await this.#freeSlab();
      if (this.#slab === undefined) return;
      const pages = Math.min(SLAB_PAGES - this.#slabPages, (bytes.byteLength - offset) / PAGE_BYTES);
      const part = bytes.subarray(offset, offset + pages * PAGE_BYTES);
      this.#slab.set(part, this.#slabPages * PAGE_BYTES);
      this.#runs.push({ space, first: (address + offset) / PAGE_BYTES, pages });
      const at = (offset / PAGE_BYTES) * DIGEST_WORDS;
      this.#digests.push(digests.slice(at, at + pages * DIGEST_WORDS));
      this.#slabPages += pages;
      offset += part.byteLength;
      if (this.#slabPages === SLAB_PAGES) this.#send();
    }
  }

  async #freeSlab(): Promise<Buffer | undefined> {
    if ((this.#pages + SLAB_PAGES) * PAGE_BYTES > this.#options.limitBytes) this.#closed = true;
    if (this.#free.length === 0 && !this.#closed) {
      const beganAt = performance.now();
      const patienceMs = PATIENCE_MS + PATIENCE_PART * (beganAt - this.#beganAt) - this.#waitedMs;
      if (patienceMs < 1) return undefined;
      await Promise.race([this.#answered.promise, delay(patienceMs, undefined, { ref: false })]);
      this.#waitedMs += performance.now() - beganAt;
    }
    return this.#closed ? undefined : this.#free.pop();
  }

  #send(): void {
    const slab = this.#slab;
    if (slab === undefined) return;
    this.#pages += this.#slabPages;
    const pages = slab.subarray(0, this.#slabPages * PAGE_BYTES);
    this.#slab = undefined;
    this.#slabPages = 0;
    this.#queue(async () => {
      const beganAt = performance.now();
      await this.#file.append(pages);
      this.writing.bytes += pages.byteLength;
      this.writing.ms += performance.now() - beganAt;
      this.#free.push(slab);
    });
  }

  /**
   * Ends the recording. Resolves when everything is written, but after a short time in any case: the
   * container is about to be frozen, and the rest is written while other work goes on.
   */
  async close(): Promise<void> {
    if (this.#slabPages > 0) this.#send();
    this.#end();
    await Promise.race([this.#written, delay(CLOSE_MS, undefined, { ref: false })]);
  }

  #end(): void {
    this.#closed = true;
    this.#queue(() => this.#file.close());
  }

  /**
   * Returns what was recorded, once all of it is on the disk, or undefined if nothing was. Call `close`
   * before. The file then belongs to the result.
   */
  async memory(): Promise<CachedMemory | undefined> {
    await this.#written;
    if (this.#failed || this.#pages === 0) return undefined;
    const { key, path } = this.#file;
    const pages = { runs: this.#runs, digests: this.#digests };
    this.#memory = new CachedMemory(this.#options.containerId, { path, key }, pages);
    return this.#memory;
  }

  /** Ends the recording, and deletes the file unless `memory` has handed it out. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#end();
    await this.#written;
    if (this.#memory === undefined) await this.#file.remove();
  }
}
