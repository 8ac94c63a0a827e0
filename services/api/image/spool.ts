/**
 * Files that an import works on. They lie below the data folder, are private to this user, are bounded
 * by a limit and by the free space, and are deleted when they are disposed of. What a crash leaves
 * behind is deleted at the next start.
 */

import { randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, open, readdir, rm, statfs, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { GodwitError } from "../../../shared/error.ts";

/** Space that stays free on the data folder's file system, which the log shares. */
const RESERVE_BYTES = 256 * 2 ** 20;
/** Free space is measured again each time this many bytes were written. */
const RECHECK_BYTES = 64 * 2 ** 20;

export class SpoolFolder {
  readonly #path: string;
  readonly #maxBytes: number;
  readonly #checkSize: ((bytes: number) => void) | undefined;

  private constructor(path: string, maxBytes: number, checkSize?: (bytes: number) => void) {
    this.#path = path;
    this.#maxBytes = maxBytes;
    this.#checkSize = checkSize;
  }

  /** Returns the same folder with a further limit. `checkSize` throws if a file must not grow to that size. */
  limitedBy(checkSize: (bytes: number) => void): SpoolFolder {
    return new SpoolFolder(this.#path, this.#maxBytes, checkSize);
  }

  /** Opens the folder and deletes what an earlier process left. `maxBytes` bounds each file. */
  static async open(dataDir: string, maxBytes: number): Promise<SpoolFolder> {
    const path = join(dataDir, "import");
    await mkdir(path, { recursive: true, mode: 0o700 });
    for (const name of await readdir(path)) {
      if (name.endsWith(".part")) await rm(join(path, name), { force: true });
    }
    return new SpoolFolder(path, maxBytes);
  }

  /** Writes all of `chunks` to a new file. `what` names the data in errors. */
  async write(chunks: AsyncIterable<Buffer>, what: string, signal: AbortSignal): Promise<SpoolFile> {
    const path = join(this.#path, `${randomBytes(8).toString("hex")}.part`);
    const handle = await open(path, "wx+", 0o600);
    try {
      const sizeBytes = await this.#fill(handle, chunks, what, signal);
      return new SpoolFile(path, handle, sizeBytes);
    } catch (error) {
      await handle.close();
      await rm(path, { force: true });
      throw error;
    }
  }

  async #fill(
    handle: FileHandle,
    chunks: AsyncIterable<Buffer>,
    what: string,
    signal: AbortSignal,
  ): Promise<number> {
    let written = 0;
    let checkAt = 0;
    for await (const chunk of chunks) {
      signal.throwIfAborted();
      if (written + chunk.length > this.#maxBytes) {
        throw new GodwitError(
          "exhausted",
          `${what} is larger than the limit of ${this.#maxBytes} bytes (maxImageBytes in the API's configuration)`,
        );
      }
      this.#checkSize?.(written + chunk.length);
      if (written + chunk.length > checkAt) {
        const disk = await statfs(this.#path);
        const freeBytes = disk.bavail * disk.bsize - RESERVE_BYTES;
        if (freeBytes < chunk.length) {
          throw new GodwitError(
            "exhausted",
            `not enough disk space for ${what} in ${this.#path}: ${written} bytes were received, and ${RESERVE_BYTES} must stay free`,
          );
        }
        checkAt = written + Math.min(freeBytes, RECHECK_BYTES);
      }
      // write() may write only a part of it.
      for (let from = 0; from < chunk.length;) {
        const { bytesWritten } = await handle.write(chunk, from, chunk.length - from);
        from += bytesWritten;
      }
      written += chunk.length;
    }
    return written;
  }
}

export class SpoolFile implements AsyncDisposable {
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly sizeBytes: number;

  constructor(path: string, handle: FileHandle, sizeBytes: number) {
    this.#path = path;
    this.#handle = handle;
    this.sizeBytes = sizeBytes;
  }

  /** Reads `length` bytes from `offset` on; by default, all that follow. */
  read(offset = 0, length = this.sizeBytes - offset): AsyncIterable<Buffer> {
    if (length <= 0) return nothing();
    return createReadStream(this.#path, {
      start: offset,
      end: offset + length - 1,
      highWaterMark: 256 * 1024,
    });
  }

  /** Returns at most `length` bytes from `offset` in one buffer. For short parts only. */
  async slice(offset: number, length: number): Promise<Buffer> {
    const buffer = Buffer.alloc(Math.max(0, Math.min(length, this.sizeBytes - offset)));
    let filled = 0;
    while (filled < buffer.length) {
      const { bytesRead } = await this.#handle.read(buffer, filled, buffer.length - filled, offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return buffer.subarray(0, filled);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#handle.close();
    await rm(this.#path, { force: true });
  }
}

async function* nothing(): AsyncGenerator<Buffer> {}
