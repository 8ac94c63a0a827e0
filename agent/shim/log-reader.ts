/** Reads and follows the log of a container. */

import { closeSync, fstatSync, type FSWatcher, openSync, read, statSync, watch } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";

import { GodwitError } from "../../shared/error.ts";
import { readIfExists, unlessMissing } from "../../shared/files/missing.ts";
import { CURRENT, INDEX, parseIndex, PREVIOUS } from "./log-index.ts";
import { NEWLINE } from "./log-lines.ts";

/** The part of a log that is kept, as offsets in the container's whole log. */
export interface LogRange {
  readonly startOffset: number;
  readonly endOffset: number;
}

export interface LogPiece {
  /**
   * Offset of the first byte of `data`. It is later than requested when a rotation has dropped the requested
   * part.
   */
  readonly offset: number;
  /** Whole lines; empty at the log's end. */
  readonly data: Buffer;
}

interface OpenLogFile {
  readonly handle: number;
  readonly baseOffset: number;
  readonly sizeBytes: number;
}

const endOf = (file: OpenLogFile | undefined): number =>
  file === undefined ? 0 : file.baseOffset + file.sizeBytes;

const readAsync = promisify(read);
const READ_BYTES = 64 * 1024;
/** Interval of additional checks, because on some file systems a watch reports nothing. */
const POLL_MS = 1_000;

/**
 * Opens the files of the log, oldest first, as they are at one moment. If a rotation happens meanwhile, tries
 * again. Only content is read on another thread: a move comes here several times, also in its blackout.
 */
async function withFiles<T>(dir: string, use: (files: readonly OpenLogFile[]) => Promise<T>): Promise<T> {
  const path = join(dir, INDEX);
  for (let attempt = 0; attempt < 100; attempt += 1) {
    const before = readOrEmpty(path);
    const handles: number[] = [];
    try {
      const files: OpenLogFile[] = [];
      for (const name of [PREVIOUS, CURRENT]) {
        const handle = openOrNothing(join(dir, name));
        if (handle === undefined) continue;
        handles.push(handle);
        const { ino, size } = fstatSync(handle);
        const known = parseIndex(before).files.find(({ inode }) => inode === ino);
        if (known !== undefined) files.push({ handle, baseOffset: known.baseOffset, sizeBytes: size });
      }
      // If the index has not changed, no rotation has begun, and both files were opened between two
      // rotations.
      const settled =
        files.length === handles.length &&
        (files.length > 0 || before === "") &&
        // A rotation between the two opens would skip a file and leave a gap.
        files.every((file, i) => i === 0 || file.baseOffset === endOf(files[i - 1]));
      if (settled && readOrEmpty(path) === before) return await use(files);
    } finally {
      for (const handle of handles) closeSync(handle);
    }
    await delay(1);
  }
  throw new GodwitError(
    "unavailable",
    `the log in ${dir} changed during every attempt to read it; try again`,
  );
}

export function logRange(dir: string): Promise<LogRange> {
  return withFiles(dir, async (files) => {
    return Promise.resolve({ startOffset: files[0]?.baseOffset ?? 0, endOffset: endOf(files.at(-1)) });
  });
}

/**
 * Reads whole lines from `offset` on, which must be the start of a line. Returns at most `maximumBytes` (less
 * than 32 KiB counts as 32 KiB).
 */
export function readLog(dir: string, offset: number, maximumBytes: number = READ_BYTES): Promise<LogPiece> {
  return withFiles(dir, async (files) => {
    const from = Math.max(offset, files[0]?.baseOffset ?? 0);
    const file = files.find((candidate) => from < endOf(candidate));
    if (file === undefined) return { offset: from, data: Buffer.alloc(0) };
    const inFile = from - file.baseOffset;
    const buffer = Buffer.allocUnsafe(Math.min(Math.max(maximumBytes, 32 * 1024), file.sizeBytes - inFile));
    const { bytesRead } = await readAsync(file.handle, buffer, 0, buffer.length, inFile);
    // The writer may be in the middle of a line.
    return { offset: from, data: buffer.subarray(0, buffer.subarray(0, bytesRead).lastIndexOf(NEWLINE) + 1) };
  });
}

/**
 * Returns the offset at which the last `lines` lines begin. Returns the start of what is kept when there are
 * fewer lines, or when `lines` is negative.
 */
export function tailOffset(dir: string, lines: number): Promise<number> {
  return withFiles(dir, async (files) => {
    const last = files.at(-1);
    if (last === undefined) return 0;
    if (lines < 0) return files[0]?.baseOffset ?? 0;
    // The newline that ends the last line does not begin another one, so look for one more.
    let wanted = lines + 1;
    const buffer = Buffer.allocUnsafe(READ_BYTES);
    for (const file of files.toReversed()) {
      for (let end = file.sizeBytes; end > 0;) {
        const start = Math.max(0, end - READ_BYTES);
        await readAsync(file.handle, buffer, 0, end - start, start);
        for (let at = buffer.lastIndexOf(NEWLINE, end - start - 1); at >= 0;) {
          wanted -= 1;
          if (wanted === 0) return file.baseOffset + start + at + 1;
          at = at === 0 ? -1 : buffer.lastIndexOf(NEWLINE, at - 1);
        }
        end = start;
      }
    }
    return files[0]?.baseOffset ?? 0;
  });
}

/**
 * Yields lines from `offset` on as they are written. Ends at once when `signal` aborts. When `finish` aborts,
 * it first yields what has been written by then.
 */
export async function* followLog(
  dir: string,
  offset: number,
  signal: AbortSignal,
  finish?: AbortSignal,
): AsyncGenerator<LogPiece, void, void> {
  using changes = new FolderChanges(dir);
  const either = finish === undefined ? signal : AbortSignal.any([signal, finish]);
  let next = offset;
  while (!signal.aborted) {
    changes.clear();
    const finishing = finish?.aborted ?? false;
    const piece = await readLog(dir, next);
    if (piece.data.length > 0) {
      yield piece;
      next = piece.offset + piece.data.length;
    } else if (finishing) return;
    else await changes.wait(either);
  }
}

/** Wakes a waiter when anything in a folder changes. The folder need not exist yet. */
class FolderChanges implements Disposable {
  readonly #dir: string;
  #watcher: FSWatcher | undefined;
  #changed = false;
  #wake: (() => void) | undefined;

  constructor(dir: string) {
    this.#dir = dir;
    this.#watch();
  }

  clear(): void {
    this.#changed = false;
  }

  async wait(signal: AbortSignal): Promise<void> {
    if (this.#changed || signal.aborted) return;
    const watching = this.#watch();
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, watching ? POLL_MS : POLL_MS / 10);
    const onAbort = (): void => resolve();
    signal.addEventListener("abort", onAbort);
    this.#wake = resolve;
    await promise;
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
    this.#wake = undefined;
  }

  [Symbol.dispose](): void {
    this.#watcher?.close();
  }

  #watch(): boolean {
    if (this.#watcher !== undefined) return true;
    try {
      this.#watcher = watch(this.#dir, () => {
        this.#changed = true;
        this.#wake?.();
      });
    } catch {
      return false; // there is no folder yet, or no watch is left; polling replaces it
    }
    this.#watcher.on("error", () => {
      this.#watcher?.close();
      this.#watcher = undefined;
    });
    return true;
  }
}

function readOrEmpty(path: string): string {
  return readIfExists(path) ?? "";
}

function openOrNothing(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false }) && unlessMissing(() => openSync(path, "r"));
}
