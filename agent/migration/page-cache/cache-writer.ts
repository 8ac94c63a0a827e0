/**
 * Records the pages that a move sends while the container runs, so that they need not be sent back if it
 * returns. A thread of its own encrypts and writes them. A failure here never affects the move: fewer
 * pages are cached then, or none.
 */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { Worker } from "node:worker_threads";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS } from "../../native/block-hash.ts";
import type { CachedRun } from "./cache-index.ts";
import { CachedMemory } from "./cached-memory.ts";
import {
  type FromCacheWriter,
  CACHE_KEY_BYTES,
  type CacheWriterSetup,
  type ToCacheWriter,
} from "./cache-writer-messages.ts";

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
  readonly #key = randomBytes(CACHE_KEY_BYTES);
  readonly #worker: Worker;
  readonly #ended: Promise<unknown>;
  readonly #runs: CachedRun[] = [];
  readonly #digests: Uint32Array[] = [];
  readonly #free: ArrayBuffer[] = Array.from(
    { length: SLABS },
    () => new ArrayBuffer(SLAB_PAGES * PAGE_BYTES),
  );
  #slab: ArrayBuffer | undefined;
  #slabPages = 0;
  #pages = 0;
  readonly #beganAt = performance.now();
  #waitedMs = 0;
  #closed = false;
  #ending = false;
  #failed = false;
  #answered = Promise.withResolvers<void>();
  #memory: CachedMemory | undefined;
  /** How much the thread has encrypted and written, and in what time. */
  readonly writing = { bytes: 0, ms: 0 };

  constructor(options: CacheWriterOptions) {
    this.#options = options;
    const workerData: CacheWriterSetup = { path: options.path, key: this.#key };
    this.#worker = new Worker(new URL("cache-writer-thread.ts", import.meta.url), {
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: 32, maxYoungGenerationSizeMb: 4 },
    });
    this.#worker.unref();
    this.#worker.on("message", (message: FromCacheWriter) => this.#hear(message));
    this.#worker.on("error", (error) => this.#fail(GodwitError.from(error).message));
    this.#ended = once(this.#worker, "exit").catch(() => undefined);
  }

  #hear(message: FromCacheWriter): void {
    if (message.kind === "failed") {
      this.#fail(message.reason);
      return;
    }
    this.writing.bytes += message.pages * PAGE_BYTES;
    this.writing.ms += message.ms;
    this.#free.push(message.slab);
    this.#wake();
  }

  #fail(reason: string): void {
    this.#options.logger.warn(
      { container: this.#options.containerId, reason },
      "stopped caching the container's memory",
    );
    this.#failed = true;
    this.#closed = true;
    this.#wake();
  }

  #wake(): void {
    this.#answered.resolve();
    this.#answered = Promise.withResolvers();
  }

  /** Records consecutive pages, with whose digests `digests` begins. `bytes` may be reused when this resolves. */
  async add(space: string, address: number, bytes: Uint8Array, digests: Uint32Array): Promise<void> {
    for (let offset = 0; offset < bytes.byteLength;) {
      this.#slab ??= await this.#freeSlab();
      if (this.#slab === undefined) return;
      const pages = Math.min(SLAB_PAGES - this.#slabPages, (bytes.byteLength - offset) / PAGE_BYTES);
      const part = bytes.subarray(offset, offset + pages * PAGE_BYTES);
      new Uint8Array(this.#slab).set(part, this.#slabPages * PAGE_BYTES);
      this.#runs.push({ space, first: (address + offset) / PAGE_BYTES, pages });
      const at = (offset / PAGE_BYTES) * DIGEST_WORDS;
      this.#digests.push(digests.slice(at, at + pages * DIGEST_WORDS));
      this.#slabPages += pages;
      offset += part.byteLength;
      if (this.#slabPages === SLAB_PAGES) this.#send();
    }
  }

  async #freeSlab(): Promise<ArrayBuffer | undefined> {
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
    this.#post({ kind: "record", slab, pages: this.#slabPages }, [slab]);
    this.#slab = undefined;
    this.#slabPages = 0;
  }

  #post(message: ToCacheWriter, transfer: ArrayBuffer[] = []): void {
    if (!this.#failed) this.#worker.postMessage(message, transfer);
  }

  /**
   * Ends the recording. Resolves when everything is written, but after a short time in any case: the
   * container is about to be frozen, and the rest is written while other work goes on.
   */
  async close(): Promise<void> {
    if (this.#slabPages > 0) this.#send();
    this.#end();
    await Promise.race([this.#ended, delay(CLOSE_MS, undefined, { ref: false })]);
  }

  #end(): void {
    this.#closed = true;
    if (!this.#ending) this.#post({ kind: "end" });
    this.#ending = true;
  }

  /**
   * Returns what was recorded, once all of it is on the disk, or undefined if nothing was. Call `close`
   * before. The file then belongs to the result.
   */
  async memory(): Promise<CachedMemory | undefined> {
    await this.#ended;
    const { containerId, path } = this.#options;
    if (this.#failed || this.#pages === 0) return undefined;
    const pages = { runs: this.#runs, digests: this.#digests };
    this.#memory = new CachedMemory(containerId, { path, key: this.#key }, pages);
    return this.#memory;
  }

  /** Ends the recording, and deletes the file unless `memory` has handed it out. */
  async [Symbol.asyncDispose](): Promise<void> {
    // The thread is not terminated: stopping it while it loads or calls native code would crash the whole agent.
    this.#end();
    await this.#ended;
    if (this.#memory === undefined) await rm(this.#options.path, { force: true });
  }
}
