/** Writes the logs of containers. */

import {
  closeSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";

import { GodwitError } from "../../shared/error.ts";
import { USUAL_LOG_BYTES } from "../../proto/contract/limits-in-force.ts";
import { CURRENT, INDEX, type LogIndex, NEXT, PREVIOUS, readIndexSync } from "./log-index.ts";
import { NEWLINE } from "./log-lines.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

export { followLog, logRange, type LogPiece, readLog, tailOffset } from "./log-reader.ts";

/**
 * Returns the largest size of one file. A log is kept in two files, so each may have half of the total size.
 */
const fileBytes = (logBytes = USUAL_LOG_BYTES): number => Math.floor(logBytes / 2);

/**
 * Writes one container's log: log.previous and log.current, and log.json, which contains the offset at which
 * each of them begins. Offsets count the bytes since the container was created. They only grow, also when it
 * moves.
 *
 * log.json identifies files by inode and is written before the renames of a rotation. So it is right about
 * each file under either name at any moment, also after a crash.
 *
 * All writes are synchronous. While a disk is slow, the containers that write into the pipes have to wait,
 * instead of memory growing.
 */
export class LogWriter implements Disposable {
  readonly #dir: string;
  readonly #maximumBytes: number;
  #descriptor = -1;
  #baseOffset = 0;
  #sizeBytes = 0;
  #lostBytes = 0;
  #lostWhy = "";

  private constructor(dir: string, maximumBytes: number) {
    this.#dir = dir;
    this.#maximumBytes = maximumBytes;
  }

  /** Continues the log in `dir`, or begins one at offset 0. */
  static open(dir: string, logBytes?: number): LogWriter {
    const writer = new LogWriter(dir, fileBytes(logBytes));
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    writer.#recover(0);
    return writer;
  }

  /** Begins a log at the given offset and deletes any log that `dir` had. */
  static create(dir: string, baseOffset: number, logBytes?: number): LogWriter {
    const writer = new LogWriter(dir, fileBytes(logBytes));
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    for (const name of [PREVIOUS, CURRENT, NEXT, INDEX]) rmSync(join(dir, name), { force: true });
    writer.#recover(baseOffset);
    return writer;
  }

  /** End of the log, in bytes since the container was created. */
  get offset(): number {
    return this.#baseOffset + this.#sizeBytes;
  }

  /**
   * Appends whole lines. When the disk is full they are lost and not kept in memory. The log later says how
   * much is missing.
   */
  append(lines: Buffer, time: Date): void {
    if (lines.length === 0) return;
    const data = this.#lostBytes === 0 ? lines : Buffer.concat([this.#lossNote(time), lines]);
    let done = 0;
    try {
      while (done < data.length) {
        const part = this.#fitting(data.subarray(done));
        if (this.#sizeBytes > 0 && this.#sizeBytes + part.length > this.#maximumBytes) this.#rotate();
        this.#write(part);
        done += part.length;
        this.#lostBytes = 0;
      }
    } catch (error) {
      this.#lostBytes += done === 0 ? lines.length : data.length - done;
      this.#lostWhy = (error as NodeJS.ErrnoException).code ?? String(error);
    }
  }

  /** Returns as many of these lines as fit one file. A line that is longer gets a file of its own. */
  #fitting(lines: Buffer): Buffer {
    if (lines.length <= this.#maximumBytes) return lines;
    const last = lines.lastIndexOf(NEWLINE, this.#maximumBytes - 1);
    const end = last < 0 ? lines.indexOf(NEWLINE, this.#maximumBytes) : last;
    return end < 0 ? lines : lines.subarray(0, end + 1);
  }

  /**
   * Appends bytes that are already lines of a log, possibly cut at any point. Unlike `append`, it throws when
   * they cannot be written.
   */
  appendFormatted(data: Buffer): void {
    if (this.#sizeBytes > 0 && this.#sizeBytes + data.length > this.#maximumBytes && this.#endsLine())
      this.#rotate();
    this.#write(data);
  }

  [Symbol.dispose](): void {
    if (this.#descriptor >= 0) closeSync(this.#descriptor);
    this.#descriptor = -1;
  }

  #lossNote(time: Date): Buffer {
    return Buffer.from(
      `e ${time.toISOString()} godwit: ${this.#lostBytes} bytes of output were lost (${this.#lostWhy})\n`,
    );
  }

  #write(data: Buffer): void {
    try {
      for (let done = 0; done < data.length;) {
        done += writeSync(this.#descriptor, data, done, data.length - done);
      }
    } catch (error) {
      ftruncateSync(this.#descriptor, this.#sizeBytes); // leave no half lines
      throw error;
    }
    this.#sizeBytes += data.length;
  }

  #endsLine(): boolean {
    if (this.#sizeBytes === 0) return true;
    const last = Buffer.alloc(1);
    readSync(this.#descriptor, last, 0, 1, this.#sizeBytes - 1);
    return last[0] === NEWLINE;
  }

  #rotate(): void {
    const next = this.#createNext(this.offset);
    try {
      renameSync(join(this.#dir, CURRENT), join(this.#dir, PREVIOUS));
      renameSync(join(this.#dir, NEXT), join(this.#dir, CURRENT));
    } catch (error) {
      closeSync(next);
      throw error;
    }
    closeSync(this.#descriptor);
    this.#descriptor = next;
    this.#baseOffset = this.offset;
    this.#sizeBytes = 0;
  }

  /** Creates log.next, and a log.json that lists it together with the existing files. */
  #createNext(baseOffset: number): number {
    const path = join(this.#dir, NEXT);
    rmSync(path, { force: true });
    const descriptor = openSync(path, "ax+", 0o600);
    try {
      const files = [{ inode: fstatSync(descriptor).ino, baseOffset }];
      if (this.#descriptor >= 0)
        files.unshift({ inode: fstatSync(this.#descriptor).ino, baseOffset: this.#baseOffset });
      const previous = statSync(join(this.#dir, PREVIOUS), { throwIfNoEntry: false });
      const known = readIndexSync(this.#dir).files.find(({ inode }) => inode === previous?.ino);
      if (known !== undefined) files.unshift(known);
      this.#writeIndex({ files });
      return descriptor;
    } catch (error) {
      closeSync(descriptor);
      rmSync(path, { force: true });
      throw error;
    }
  }

  #writeIndex(index: LogIndex): void {
    replaceFileSync(join(this.#dir, INDEX), JSON.stringify(index), "unsynced");
  }

  #recover(baseOffset: number): void {
    const current = join(this.#dir, CURRENT);
    const exists = (name: string): boolean =>
      statSync(join(this.#dir, name), { throwIfNoEntry: false }) !== undefined;
    // A rotation that was interrupted between its renames has log.next in the index already, and is finished
    // here. If it was interrupted before them, log.current is still in place, and log.next is deleted.
    if (!exists(CURRENT) && exists(NEXT) && exists(PREVIOUS)) renameSync(join(this.#dir, NEXT), current);
    rmSync(join(this.#dir, NEXT), { force: true });
    if (!exists(CURRENT)) {
      const previous = statSync(join(this.#dir, PREVIOUS), { throwIfNoEntry: false });
      const known = readIndexSync(this.#dir).files.find(({ inode }) => inode === previous?.ino);
      const begin =
        known === undefined || previous === undefined ? baseOffset : known.baseOffset + previous.size;
      closeSync(this.#createNext(begin));
      renameSync(join(this.#dir, NEXT), current);
    }
    this.#descriptor = openSync(current, "a+", 0o600);
    const { ino, size } = fstatSync(this.#descriptor);
    this.#sizeBytes = size;
    const own = readIndexSync(this.#dir).files.find(({ inode }) => inode === ino);
    if (own !== undefined) this.#baseOffset = own.baseOffset;
    else this.#reindex();
    // A line without an end is only left when the machine lost power.
    if (!this.#endsLine()) this.#write(Buffer.from("\n"));
  }

  /**
   * Rebuilds the index from the order of the files. This is needed when they were copied here by hand, so
   * that their inodes are unknown.
   */
  #reindex(): void {
    const previous = statSync(join(this.#dir, PREVIOUS), { throwIfNoEntry: false });
    const begin = Math.min(
      ...readIndexSync(this.#dir).files.map((file) => file.baseOffset),
      Number.MAX_SAFE_INTEGER,
    );
    const first = begin === Number.MAX_SAFE_INTEGER ? 0 : begin;
    this.#baseOffset = first + (previous?.size ?? 0);
    this.#writeIndex({
      files: [
        ...(previous === undefined ? [] : [{ inode: previous.ino, baseOffset: first }]),
        { inode: fstatSync(this.#descriptor).ino, baseOffset: this.#baseOffset },
      ],
    });
  }
}

/**
 * Receives the log of a container that arrives from another host, piece by piece and in order. A migration
 * that is tried again sends the whole log again, so each import begins from the start. The shim continues the
 * log when the container is attached.
 */
export class LogImport implements Disposable {
  readonly #dir: string;
  readonly #logBytes: number | undefined;
  #writer: LogWriter | undefined;

  /** @param logBytes How much of the log is kept here; undefined means the default. */
  constructor(dir: string, logBytes?: number) {
    this.#dir = dir;
    this.#logBytes = logBytes;
  }

  /** @param offset Offset of the piece's first byte in the container's whole log. */
  append(offset: number, data: Buffer): void {
    // There is a gap: the container has written so much that the source dropped this part before it was sent.
    if (this.#writer !== undefined && offset > this.#writer.offset) this[Symbol.dispose]();
    this.#expect(offset).appendFormatted(data);
  }

  #expect(offset: number): LogWriter {
    this.#writer ??= LogWriter.create(this.#dir, offset, this.#logBytes);
    if (offset !== this.#writer.offset)
      throw new GodwitError(
        "corrupt",
        `the log continues at offset ${offset}, expected ${this.#writer.offset}`,
      );
    return this.#writer;
  }

  /** @param offset End of the log. It is needed when the log had no bytes to send. */
  finish(offset: number): void {
    this.#expect(offset);
    this[Symbol.dispose]();
  }

  [Symbol.dispose](): void {
    this.#writer?.[Symbol.dispose]();
    this.#writer = undefined;
  }
}
