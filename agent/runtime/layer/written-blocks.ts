/** Tells which blocks of a large file on a disk may have changed since they were hashed, so that the others need not be read. */

import { constants, fdatasync } from "node:fs";
import { open, statfs } from "node:fs/promises";

import { PAGE_BYTES } from "../../model/page-size.ts";
import { O_TMPFILE } from "../../../shared/linux/kernel-constants.ts";
import { blocksWithEvents, type EventCounts, PageCacheEvents } from "../../native/page-cache-events.ts";
import { BLOCK_BYTES, type FileBlocks } from "./file-blocks.ts";
import type { Segment } from "../../../shared/tar/sparse.ts";

/** A smaller file is hashed in less time than it takes to sync it. */
export const WATCHED_FROM_BYTES = 4 * 1024 * 1024;
/** Timeout of a sync. A container's write throttling can delay one for minutes, and the stream would time out. */
const LONGEST_SYNC_MS = 5_000;
/** All data of these file systems goes through the page cache, or evicts it: ext4, XFS and btrfs. */
const FILE_SYSTEMS = new Set([0xef53, 0x5846_5342, 0x9123_683e]);

/** A point in time at which a file's blocks were clean and cached. They still are unless an event was counted since. */
interface Mark {
  readonly inode: bigint;
  readonly counts: EventCounts;
  /** Has a 1 for each block that is all data. Holes are not cached, and neither is what lies beyond the end. */
  readonly full: Uint8Array;
}

export interface WatchedFile {
  readonly descriptor: number;
  readonly inode: bigint;
  readonly sizeBytes: number;
  readonly segments: readonly Segment[];
}

export interface BlockLook {
  /** Has a 1 for each block whose earlier hash still holds. */
  readonly unchanged: Uint8Array;
  /** Call this with the file's new hashes, once all other blocks have been read. */
  hashed(blocks: FileBlocks): void;
}

export class WrittenBlocks implements Disposable {
  readonly #folder: string;
  readonly #unavailable: (reason: unknown) => void;
  readonly #marks = new WeakMap<FileBlocks, Mark>();
  #events: Promise<PageCacheEvents | undefined> | undefined;
  #isSyncing = false;

  /** @param unavailable is told why, if this host cannot watch the folder's files */
  constructor(folder: string, unavailable: (reason: unknown) => void) {
    this.#folder = folder;
    this.#unavailable = unavailable;
  }

  static async isAvailable(
    folder: string,
    unavailable: (reason: unknown) => void = () => undefined,
  ): Promise<boolean> {
    using events = await new WrittenBlocks(folder, unavailable).#start();
    return events !== undefined;
  }

  /**
   * Call this before a file is read. While its container runs, that syncs the file: a write to a dirty page causes no event.
   * @param before the hashes from the last time that the file was read
   */
  async look(
    file: WatchedFile,
    before: FileBlocks | undefined,
    isRunning: boolean,
  ): Promise<BlockLook | undefined> {
    if (file.sizeBytes < WATCHED_FROM_BYTES) return undefined;
    const old = before && this.#marks.get(before);
    if (!isRunning && old === undefined) return undefined;
    const events = await (this.#events ??= this.#start());
    const counts = events?.countsOf(file.inode, Math.ceil(file.sizeBytes / BLOCK_BYTES));
    if (events === undefined || counts === undefined) return undefined;
    const now = { inode: file.inode, counts, full: fullBlocks(file) };
    const unchanged = new Uint8Array(now.full.length);
    if (old?.inode === file.inode) {
      const changed = blocksWithEvents(old.counts, counts);
      for (let block = 0; block < unchanged.length; block += 1)
        if (old.full[block] === 1 && now.full[block] === 1 && changed[block] === 0) unchanged[block] = 1;
    }
    const isClean =
      isRunning && (Buffer.compare(unchanged, now.full) === 0 || (await this.#sync(events, file)));
    // If the file is not clean, keep the old mark. It stays valid, but reports more and more blocks as changed.
    const mark = isClean ? now : old;
    return { unchanged, hashed: (blocks) => mark && this.#marks.set(blocks, mark) };
  }

  /** Returns whether the file was synced in time. Only one sync is under way, because each takes a thread. */
  async #sync(events: PageCacheEvents, { descriptor }: WatchedFile): Promise<boolean> {
    if (this.#isSyncing) return false;
    this.#isSyncing = true;
    events.settle();
    const { promise, resolve } = Promise.withResolvers<Error | null>();
    using _ = setTimeout(() => resolve(new Error("the disk takes too long to sync a file")), LONGEST_SYNC_MS);
    fdatasync(descriptor, (error) => {
      this.#isSyncing = false;
      resolve(error);
    });
    const error = await promise;
    if (error !== null) this.#unavailable(error);
    return error === null;
  }

  async #start(): Promise<PageCacheEvents | undefined> {
    using undo = new DisposableStack();
    try {
      const { bsize, type } = await statfs(this.#folder);
      if (!FILE_SYSTEMS.has(type) || bsize !== PAGE_BYTES)
        throw new Error("the file system is not ext4, XFS or btrfs with blocks of 4 KiB");
      const events = undo.use(await PageCacheEvents.start());
      await probe(events, this.#folder);
      undo.move();
      return events;
    } catch (error) {
      this.#unavailable(error);
      return undefined;
    }
  }

  [Symbol.dispose](): void {
    void this.#events?.then((events) => events?.[Symbol.dispose]());
    this.#events = Promise.resolve(undefined);
  }
}

function fullBlocks({ segments, sizeBytes }: WatchedFile): Uint8Array {
  const full = new Uint8Array(Math.ceil(sizeBytes / BLOCK_BYTES));
  for (const { offset, length } of segments)
    full.fill(1, Math.ceil(offset / BLOCK_BYTES), Math.floor((offset + length) / BLOCK_BYTES));
  return full;
}

/** @throws unless writes and truncations of a file in the folder are counted */
async function probe(events: PageCacheEvents, folder: string): Promise<void> {
  await using file = await open(folder, O_TMPFILE | constants.O_RDWR, 0o600);
  const { ino } = await file.stat({ bigint: true });
  const write = (): Promise<unknown> => file.write(Buffer.alloc(PAGE_BYTES, 1), 0, PAGE_BYTES, 0);
  for (const change of [write, write, () => file.truncate(0)]) {
    await file.datasync();
    const before = events.countsOf(ino, 1);
    await change();
    const after = events.countsOf(ino, 1);
    if (before === undefined || after === undefined || blocksWithEvents(before, after)[0] !== 1)
      throw new Error("the page cache does not report changes on this file system");
  }
}
