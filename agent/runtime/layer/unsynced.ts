/**
 * Fsyncs received files. The source of a move deletes its copy soon after the switch, so a power cut on the target
 * would otherwise lose even files that the container had synced long ago.
 */

import { closeSync, constants, fsync, openSync } from "node:fs";
import { promisify } from "node:util";

import { syncFileSystem } from "../../native/files.ts";
import { atPath, joinPath, splitPath } from "./paths.ts";

/** For more files than this, the whole file system is synced, which also waits for other containers' writes. */
const MAX_FILES = 512;
/** The other threads of libuv's pool must stay free for reading CRIU's replies. */
const THREADS = 2;
/** Syncing gigabytes at once would hold up the commits of every database on the disk for a second or more. */
const PORTION_BYTES = 16 * 1024 * 1024;

export class UnsyncedFiles implements Disposable {
  readonly #root: Buffer;
  readonly #descriptors: number[] = [];
  #portionBytes = 0;
  /** The sync of the portion before this one. */
  #portion: Promise<void> = Promise.resolve();

  constructor(layer: string) {
    this.#root = Buffer.from(layer);
  }

  /** Notes a file or folder that has just been written. Other entries reach the disk with their folders. */
  add(path: string): void {
    if (this.#descriptors.length > MAX_FILES) return;
    const place = atPath(this.#root, joinPath(splitPath(path)));
    this.#descriptors.push(openSync(place, constants.O_RDONLY | constants.O_NOFOLLOW));
  }

  /** Notes bytes of a file that is being written. Waits if the disk is more than a portion behind. */
  async wrote(descriptor: number, bytes: number): Promise<void> {
    if ((this.#portionBytes += bytes) < PORTION_BYTES) return;
    this.#portionBytes = 0;
    await this.#portion;
    // Many small files are left for one sync of the whole file system.
    const others = this.#descriptors.length < MAX_FILES ? this.#descriptors.splice(0) : [];
    this.#portion = this.#sync([openSync(`/proc/self/fd/${descriptor}`, constants.O_RDONLY), ...others]);
    this.#portion.catch(() => undefined); // the next portion or `sync` reports it
  }

  /** Resolves when everything that was noted so far is on the disk. */
  async sync(): Promise<void> {
    await Promise.all([this.#portion, this.#sync(this.#descriptors.splice(0))]);
  }

  async #sync(descriptors: readonly number[]): Promise<void> {
    const waiting = descriptors.values();
    const work = async (): Promise<void> => {
      for (const descriptor of waiting) await promisify(fsync)(descriptor);
    };
    const results = await Promise.allSettled(
      descriptors.length > MAX_FILES
        ? descriptors.slice(0, 1).map(syncFileSystem)
        : Array.from({ length: THREADS }, work),
    );
    for (const descriptor of descriptors) closeSync(descriptor);
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  [Symbol.dispose](): void {
    for (const descriptor of this.#descriptors.splice(0)) closeSync(descriptor);
  }
}
