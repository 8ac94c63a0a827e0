/** The pages that this host holds of one container that moved away: a file of sealed pages, and their digests. */

import { type FileHandle, open, rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS, hashBlocks } from "../../native/block-hash.ts";
import { SealedPages, type SealedPagesFile } from "../../pager/sealed-pages.ts";
import type { DiskWork } from "./disk-rates.ts";
import { HeldIndex, type HeldRun } from "./held-index.ts";

/** Bytes freed at once when a file is removed, before a pause. */
const GIVEN_BACK_BYTES = 64 * 1024 * 1024;
const PAUSE_MS = 50;

export interface RecordedRun extends HeldRun {
  readonly digests: Uint32Array;
}

export class HeldPages {
  readonly containerId: string;
  readonly sizeBytes: number;
  readonly #file: SealedPagesFile;
  readonly #runs: readonly RecordedRun[];
  #index: HeldIndex | undefined;
  #sealed: SealedPages | undefined;
  #readingMs = 0;
  /** Whether a page could not be read as it was recorded. */
  isDamaged = false;

  /** @param runs in the order of the file */
  constructor(containerId: string, file: SealedPagesFile, runs: readonly RecordedRun[]) {
    this.containerId = containerId;
    this.#file = file;
    this.#runs = runs;
    this.sizeBytes = runs.reduce((sum, run) => sum + run.pages * PAGE_BYTES, 0);
  }

  /** How much has been read, decrypted and hashed, and in what time. */
  get reading(): DiskWork {
    return { bytes: this.#sealed?.decryptedBytes ?? 0, ms: this.#readingMs };
  }

  get index(): HeldIndex {
    if (this.#index !== undefined) return this.#index;
    this.#index = new HeldIndex();
    let slot = 0;
    for (const { space, first, pages, digests } of this.#runs)
      for (let at = 0; at < pages; at += 1)
        this.#index.set(space, first + at, digests, at * DIGEST_WORDS, slot++);
    return this.#index;
  }

  /**
   * Yields the content of pages. A piece is valid until the next one is requested.
   *
   * @throws GodwitError `corrupt` for pages that are not in the index, and for those that differ from what
   * was recorded
   */
  async *read({ space, first, pages }: HeldRun): AsyncGenerator<Uint8Array, void, undefined> {
    // The pages from `page` up to `end` are neighbours in the file too.
    for (let page = first, end = first; page < first + pages;) {
      const slot = this.index.slot(space, page);
      if (slot === undefined)
        throw new GodwitError("corrupt", "the source refers to a page that this host does not hold");
      while (end < first + pages && this.index.slot(space, end) === slot + end - page) end += 1;
      const piece = await this.#readPiece({ space, first: page, pages: end - page }, slot);
      page += piece.byteLength / PAGE_BYTES;
      yield piece;
    }
  }

  /** The seal proves that the file is unchanged. The digests prove that these are the pages that the source means. */
  async #readPiece({ space, first, pages }: HeldRun, slot: number): Promise<Uint8Array> {
    const beganAt = performance.now();
    try {
      this.#sealed ??= new SealedPages(this.#file);
      const piece = await this.#sealed.readPiece(slot * PAGE_BYTES, pages * PAGE_BYTES);
      const digests = hashBlocks(piece, PAGE_BYTES);
      for (let at = 0; at < digests.length; at += DIGEST_WORDS)
        if (!this.index.holds(space, first + at / DIGEST_WORDS, digests, at)) throw new Error("wrong digest");
      this.#readingMs += performance.now() - beganAt;
      return piece;
    } catch (cause) {
      this.isDamaged = true;
      const message = "the memory that this host holds of the container is damaged; try the move again";
      throw new GodwitError("corrupt", message, { cause });
    }
  }

  /** Removes the file. Does not wait until all of its space is free. Idempotent. */
  async remove(): Promise<void> {
    this.#sealed?.[Symbol.dispose]();
    this.#sealed = undefined;
    const file = await open(this.#file.path, "r+").catch(() => undefined);
    await rm(this.#file.path, { force: true });
    // If this fails, the space is still freed when the descriptor is closed, since the file has no name any
    // more.
    if (file !== undefined) giveBack(file).catch(() => undefined);
  }
}

/**
 * Frees the file piece by piece. Freeing gigabytes at once would keep a core busy just when a container that
 * has come back needs it.
 */
async function giveBack(file: FileHandle): Promise<void> {
  try {
    for (let { size } = await file.stat(); size > 0; size -= GIVEN_BACK_BYTES) {
      await file.truncate(Math.max(0, size - GIVEN_BACK_BYTES));
      await delay(PAUSE_MS, undefined, { ref: false });
    }
  } finally {
    await file.close();
  }
}
