/**
 * Records the pages that a move sends while the container runs, so that they need not be sent back if it
 * returns. A failure here never affects the move: fewer pages are held then, or none.
 */

import { randomBytes } from "node:crypto";
import { type FileHandle, rm, statfs } from "node:fs/promises";

import type { Logger } from "pino";

import { withDeadline } from "../../../shared/async/deadline.ts";
import { messageOf } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS } from "../../native/block-hash.ts";
import { type SealedPagesFile, SealedPagesWriter } from "../../pager/sealed-pages.ts";
import type { DiskWork } from "./disk-rates.ts";
import { HeldPages, type RecordedRun } from "./held-pages.ts";

const KEY_BYTES = 32;
/** The move waits when more batches than this are on their way to the disk. */
const MAX_BACKLOG = 3;
/**
 * A move waits for its pages to be recorded at most this long in all, plus a share of its duration so far.
 * After that, further pages are not recorded.
 */
const PATIENCE_MS = 500;
const PATIENCE_PART = 0.2;
const CLOSE_MS = 100;
/**
 * The file is synced after this many batches. It need not survive a power cut, but otherwise the disk's own cache
 * collects gigabytes and writes them at once, often during the blackout. Everything else that needs the disk then
 * waits, such as the cluster's log.
 */
const SYNC_EVERY = 4;
const LOOK_AT_DISK_EVERY = 32;
/** Share of the disk that must stay free for others. */
const FREE_PART = 0.1;

export interface RecordingOptions {
  readonly containerId: string;
  readonly path: string;
  readonly limitBytes: number;
  readonly logger: Logger;
}

export class Recording implements AsyncDisposable {
  readonly #options: RecordingOptions;
  readonly #file: SealedPagesFile;
  readonly #writer: SealedPagesWriter;
  readonly #runs: RecordedRun[] = [];
  readonly #beganAt = performance.now();
  #waitedMs = 0;
  /** Set when the recording takes no more pages. Resolves with whether the file is complete. */
  #ended: Promise<boolean> | undefined;
  #memory: HeldPages | undefined;

  constructor(options: RecordingOptions) {
    this.#options = options;
    this.#file = { path: options.path, key: randomBytes(KEY_BYTES) };
    this.#writer = new SealedPagesWriter(this.#file, {
      // A slow disk must not take up the threads that the moves need.
      threads: 1,
      beforeBatch: (batch, file) => this.#spareTheDisk(batch, file),
    });
  }

  /** How much was encrypted and written, and in what time. */
  get writing(): DiskWork {
    return { bytes: this.#writer.sizeBytes, ms: this.#writer.busyMs };
  }

  async #spareTheDisk(batch: number, file: FileHandle): Promise<void> {
    if (batch > 0 && batch % SYNC_EVERY === 0) await file.datasync();
    if (batch % LOOK_AT_DISK_EVERY !== 0) return;
    const { bavail, blocks } = await statfs(this.#file.path);
    if (bavail <= blocks * FREE_PART) throw new Error("the disk is nearly full");
  }

  /** Records consecutive pages. Their digests are at the start of `digests`. `bytes` may be reused when this resolves. */
  async add(space: string, address: number, bytes: Uint8Array, digests: Uint32Array): Promise<void> {
    const { backlog, slot } = this.#writer;
    const pages = Math.min(bytes.byteLength, this.#options.limitBytes - slot * PAGE_BYTES) / PAGE_BYTES;
    if (pages === 0 || (backlog > MAX_BACKLOG && !(await this.#catchUp())) || this.#ended !== undefined)
      return;
    this.#runs.push({
      space,
      first: address / PAGE_BYTES,
      pages,
      digests: digests.slice(0, pages * DIGEST_WORDS),
    });
    this.#writer.append(bytes.subarray(0, pages * PAGE_BYTES));
  }

  /** Returns whether the disk has caught up before the timeout (see PATIENCE_MS). */
  async #catchUp(): Promise<boolean> {
    const beganAt = performance.now();
    const patienceMs = PATIENCE_MS + PATIENCE_PART * (beganAt - this.#beganAt) - this.#waitedMs;
    if (patienceMs < 1 || this.#ended !== undefined) return false;
    const caughtUp = this.#writer.catchUp(MAX_BACKLOG).then(
      () => true,
      () => void this.#end(),
    );
    const isInTime = await withDeadline(caughtUp, patienceMs);
    this.#waitedMs += performance.now() - beganAt;
    return isInTime === true;
  }

  /**
   * Ends the recording. Resolves when everything is written, but after a short time in any case: the
   * container is about to be frozen, and the rest is written while other work goes on.
   */
  async close(): Promise<void> {
    await withDeadline(this.#end(), CLOSE_MS);
  }

  #end(): Promise<boolean> {
    return (this.#ended ??= this.#complete());
  }

  async #complete(): Promise<boolean> {
    try {
      await using writer = this.#writer;
      await writer.end();
      return true;
    } catch (error) {
      const { containerId: container, logger, path } = this.#options;
      logger.warn({ container, reason: messageOf(error) }, "stopped recording the container's memory");
      // The space is freed at once and not after the move, because a full disk may be the reason for the failure.
      await rm(path, { force: true }).catch(() => undefined); // disposal tries again
      return false;
    }
  }

  /** Returns what was recorded, once all of it is written, or undefined if nothing was. The file then belongs to the result. */
  async memory(): Promise<HeldPages | undefined> {
    if ((await this.#end()) && this.#runs.length > 0)
      this.#memory = new HeldPages(this.#options.containerId, this.#file, this.#runs);
    return this.#memory;
  }

  /** Ends the recording, and deletes the file unless `memory` has handed it out. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#end();
    if (this.#memory === undefined) await rm(this.#file.path, { force: true });
  }
}
