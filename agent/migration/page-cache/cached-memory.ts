/** Cached pages of one container that moved away: a file of encrypted pages, and their hashes. */

import { createDecipheriv } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { DIGEST_WORDS, hashBlocksNow } from "../../native/block-hash.ts";
import { GarbageMeter } from "../../stream/garbage.ts";
import { CacheIndex, type CachedRun } from "./cache-index.ts";
import { CACHE_CIPHER } from "./cache-file.ts";

/** Largest number of pages in one read. */
const READ_PAGES = 256;
/** A read counts as following the last one if it skips fewer pages than this. */
const NEAR_PAGES = 32;
const CIPHER_BLOCK_BYTES = 16;
/** Bytes freed at once when a file is removed, before a pause. */
const GIVEN_BACK_BYTES = 64 * 1024 * 1024;
const PAUSE_MS = 50;

/** The pages in the order of the file. */
export interface RecordedPages {
  readonly runs: readonly CachedRun[];
  readonly digests: readonly Uint32Array[];
}

interface Window {
  readonly firstSlot: number;
  readonly content: Buffer;
  readonly digests: Uint32Array;
}

export class CachedMemory {
  readonly containerId: string;
  readonly sizeBytes: number;
  readonly #path: string;
  readonly #key: Uint8Array;
  readonly #pages: RecordedPages;
  readonly #garbage = new GarbageMeter();
  #index: CacheIndex | undefined;
  /** The result of the last read. */
  #window: Window | undefined;
  /** Whether a page was found to differ from what was recorded. */
  isDamaged = false;
  /** How much has been read, decrypted and hashed, and in what time. */
  readonly reading = { bytes: 0, ms: 0 };

  constructor(
    containerId: string,
    file: { readonly path: string; readonly key: Uint8Array },
    pages: RecordedPages,
  ) {
    this.containerId = containerId;
    this.#path = file.path;
    this.#key = file.key;
    this.#pages = pages;
    this.sizeBytes = pages.runs.reduce((sum, run) => sum + run.pages * PAGE_BYTES, 0);
  }

  get index(): CacheIndex {
    this.#index ??= this.#makeIndex();
    return this.#index;
  }

  #makeIndex(): CacheIndex {
    const index = new CacheIndex();
    const places = this.#pages.digests.values();
    let digests = new Uint32Array(0) as Uint32Array;
    let at = 0;
    let slot = 0;
    for (const { space, first, pages } of this.#pages.runs) {
      for (let page = first; page < first + pages; page += 1) {
        if (at === digests.length) {
          const next = places.next();
          if (next.done === true) return index;
          digests = next.value;
          at = 0;
        }
        index.set(space, page, digests, at, slot);
        at += DIGEST_WORDS;
        slot += 1;
      }
    }
    return index;
  }

  /**
   * Reads pages that are in the index.
   *
   * @throws GodwitError `corrupt` for pages that are not in the index, and for those that differ from what
   * was recorded
   */
  async *read({ space, first, pages }: CachedRun): AsyncGenerator<Buffer, void, undefined> {
    for (let done = 0; done < pages;) {
      const slot = this.#slot(space, first + done);
      const { content, digests, firstSlot } = await this.#windowAt(slot, pages - done);
      const from = (slot - firstSlot) * PAGE_BYTES;
      let to = from;
      do {
        if (
          to >= content.byteLength ||
          !this.index.holds(space, first + done, digests, (to / PAGE_BYTES) * DIGEST_WORDS)
        ) {
          this.isDamaged = true;
          throw new GodwitError(
            "corrupt",
            "the container's memory in this host's page cache is damaged; try the move again",
          );
        }
        to += PAGE_BYTES;
        done += 1;
      } while (
        done < pages &&
        to < content.byteLength &&
        this.#slot(space, first + done) === firstSlot + to / PAGE_BYTES
      );
      yield content.subarray(from, to);
    }
  }

  /**
   * Returns a window of decrypted pages that contains this slot, unless the file is too short. A source asks for short
   * runs, mostly in file order. In that case this reads ahead, because each read costs far more than a few extra pages.
   */
  async #windowAt(slot: number, pages: number): Promise<Window> {
    const last = this.#window;
    const beyond = last === undefined ? 0 : slot - last.firstSlot - last.content.byteLength / PAGE_BYTES;
    if (last !== undefined && slot >= last.firstSlot && beyond < 0) return last;
    const isInOrder = beyond >= 0 && beyond < NEAR_PAGES;
    const bytes = (isInOrder ? READ_PAGES : Math.min(READ_PAGES, pages)) * PAGE_BYTES;
    const beganAt = performance.now();
    this.#garbage.moved(bytes);
    const sealed = Buffer.allocUnsafeSlow(bytes);
    await using file = await open(this.#path, "r");
    const { bytesRead } = await file.read(sealed, 0, sealed.byteLength, slot * PAGE_BYTES);
    const content = this.#open(sealed.subarray(0, bytesRead - (bytesRead % PAGE_BYTES)), slot);
    this.#window = { content, firstSlot: slot, digests: hashBlocksNow(content, PAGE_BYTES) };
    this.reading.bytes += content.byteLength;
    this.reading.ms += performance.now() - beganAt;
    return this.#window;
  }

  #slot(space: string, page: number): number {
    const slot = this.index.slot(space, page);
    if (slot === undefined)
      throw new GodwitError("corrupt", "the source refers to a page that this host has not cached");
    return slot;
  }

  #open(sealed: Buffer, slot: number): Buffer {
    const counter = Buffer.alloc(CIPHER_BLOCK_BYTES);
    counter.writeBigUInt64BE(BigInt((slot * PAGE_BYTES) / CIPHER_BLOCK_BYTES), 8);
    return createDecipheriv(CACHE_CIPHER, this.#key, counter).update(sealed);
  }

  /** Removes the file. Does not wait until all of its space is free. Idempotent. */
  async remove(): Promise<void> {
    this.#window = undefined;
    const file = await open(this.#path, "r+").catch(() => undefined);
    await rm(this.#path, { force: true });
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
