/** Writes the file of a page cache. It reveals nothing of a container's memory: the key exists only in the agent. */

import { randomBytes } from "node:crypto";
import { type FileHandle, open, rm, statfs } from "node:fs/promises";

import { bulkFunction } from "../../native/bulk-library.ts";

/**
 * A stream cipher that can decrypt any part of the file. Each page is written only once, so no part of the
 * key stream is used twice.
 */
export const CACHE_CIPHER = "aes-256-ctr";
const KEY_BYTES = 32;

/** Node's own cipher would return a new buffer each time, and that garbage causes full collections in the blackout. */
const encrypt = bulkFunction(
  "int godwit_encrypt_at(const void *key, uint64_t position, void *bytes, size_t length)",
);

const LOOK_AT_DISK_EVERY = 64;
/**
 * Writes after which the file is synced. It need not survive a power cut, but otherwise the kernel and the disk's
 * own cache collect gigabytes and write them at once, often during the blackout. Everything else that needs the
 * disk then waits, such as the cluster's log.
 */
const SYNC_EVERY = 8;
/** Share of the disk that must stay free for others. */
const FREE_PART = 0.1;

/** Only one call may be under way at a time. The work is done beside the event loop. */
export class CacheFile {
  readonly path: string;
  readonly key = randomBytes(KEY_BYTES);
  #file: FileHandle | undefined;
  #writes = 0;
  #bytes = 0;

  constructor(path: string) {
    this.path = path;
  }

  /** Encrypts whole pages in place, and adds them to the file. */
  async append(pages: Uint8Array): Promise<void> {
    this.#file ??= await open(this.path, "wx", 0o600);
    if (this.#writes % LOOK_AT_DISK_EVERY === 0) {
      const { bavail, blocks } = await statfs(this.path);
      if (bavail <= blocks * FREE_PART) throw new Error("the disk is nearly full");
    }
    if ((await encrypt.onThread(this.key, this.#bytes, pages, pages.byteLength)) !== 1)
      throw new Error("the pages could not be encrypted");
    for (let written = 0; written < pages.byteLength;)
      written += (await this.#file.write(pages, written)).bytesWritten;
    this.#bytes += pages.byteLength;
    this.#writes += 1;
    if (this.#writes % SYNC_EVERY === 0) await this.#file.datasync();
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }

  async remove(): Promise<void> {
    await Promise.all([this.close(), rm(this.path, { force: true })]);
  }
}
