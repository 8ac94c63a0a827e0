/** Keeps copies of small files that survive a power cut. */

import { unlink } from "node:fs/promises";

import { ignoreMissing, readIfExists } from "../../../shared/files/missing.ts";
import { replaceFile } from "../../../shared/files/replace-file.ts";

/**
 * Delay before a copy is written. A move changes a record several times within this time, and then waits for
 * one sync of the disk at most.
 */
const DELAY_MS = 500;
const SUFFIX = ".synced";

interface Copy {
  /** Content to write next. Undefined when the newest content has been taken for writing. */
  text: string | undefined;
  timer: NodeJS.Timeout | undefined;
  writing: Promise<void>;
}

/**
 * Fsynced copies of small files. The files themselves are replaced without fsync. That is fast, and they survive a
 * crash of this process, but after a power cut they may be empty. Then the copy is used.
 */
export class SyncedCopies {
  readonly #copies = new Map<string, Copy>();

  /** Saves the new content of the file at `path` in its copy. */
  keep(path: string, text: string): void {
    let copy = this.#copies.get(path);
    if (copy === undefined)
      this.#copies.set(path, (copy = { text, timer: undefined, writing: Promise.resolve() }));
    copy.text = text;
    copy.timer ??= setTimeout(() => void this.#write(path, copy), DELAY_MS).unref();
  }

  read(path: string): string | undefined {
    return readIfExists(`${path}${SUFFIX}`);
  }

  /** Removes the copy. Call this before removing the file, so that the copy never outlives it. */
  async forget(path: string): Promise<void> {
    const copy = this.#copies.get(path);
    this.#copies.delete(path);
    clearTimeout(copy?.timer);
    await copy?.writing;
    await unlink(`${path}${SUFFIX}`).catch(ignoreMissing);
  }

  /** Writes the copy now. That syncs the folder, so the file itself is afterwards either as new or empty. */
  async flush(path: string): Promise<void> {
    const copy = this.#copies.get(path);
    if (copy !== undefined) await this.#write(path, copy);
  }

  #write(path: string, copy: Copy): Promise<void> {
    clearTimeout(copy.timer);
    copy.timer = undefined;
    const written = copy.writing.then(async () => {
      const { text } = copy;
      if (text === undefined) return;
      copy.text = undefined;
      try {
        await replaceFile(`${path}${SUFFIX}`, text, "synced");
      } catch (error) {
        // A folder that is gone needs no copy. After other errors, such as a full disk, the write is tried
        // again until it succeeds.
        if ((error as NodeJS.ErrnoException).code !== "ENOENT" && this.#copies.get(path) === copy)
          this.keep(path, copy.text ?? text);
        throw error;
      }
    });
    copy.writing = written.catch(() => undefined);
    return written;
  }
}
