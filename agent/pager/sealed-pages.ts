/**
 * The format of pages on a disk: an encrypted file that can be read in any order. It has the memory of a sleeper
 * (agent/sleep), or that of a container that has moved away (agent/migration/held-memory).
 *
 * The file is a row of blocks of equal size. Each is a sealed message (stream/sealing.ts) whose number is its place in
 * the file, so no block can be changed or moved unnoticed. A page's place among all pages is its slot.
 */

import { closeSync, openSync, read, readFileSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { getSystemErrorMessage, getSystemErrorName, promisify } from "node:util";

import { GodwitError } from "../../shared/error.ts";
import { readFully } from "../../shared/files/read-fully.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { bulkFunction } from "../native/bulk-library.ts";
import { AES_GCM_TAG_BYTES } from "../stream/aes-gcm.ts";
import { Opener, readSealed, SEAL_HEAD_BYTES } from "../stream/sealing.ts";
import { SEALED_NOTE } from "./page-index.ts";

/** Equals the amount that the pager fills for one page fault (AROUND_BYTES in placing.ts). */
const CONTENT_BYTES = 16 * PAGE_BYTES;
const BLOCK_BYTES = SEAL_HEAD_BYTES + CONTENT_BYTES + AES_GCM_TAG_BYTES;
/** Largest number of blocks in one read. */
const BLOCKS_AT_ONCE = 17;
/** A read counts as following the last one if it skips no more blocks than this. */
const NEAR_BLOCKS = 2;
/** A thread seals and writes this many blocks in one call. */
const BATCH_BLOCKS = 32;

const writeSealed = bulkFunction(
  "int godwit_write_sealed(const void *key, int file, uint64_t first, void *blocks, size_t count, size_t block_bytes)",
);

const readAt = promisify(read);
const blockAt = (offset: number): number => Math.floor(offset / CONTENT_BYTES);
const newBatch = (): Buffer => Buffer.allocUnsafeSlow(BATCH_BLOCKS * BLOCK_BYTES);

export interface SealedPagesFile {
  readonly path: string;
  /** The key must not be used for any other file. */
  readonly key: Uint8Array;
}

interface Writing {
  /** This many batches are sealed and written at once. */
  readonly threads: number;
  /** Is awaited before the batch with this number, of 2 MiB, is written. If it throws, the file cannot be completed. */
  readonly beforeBatch?: (number: number, file: FileHandle) => Promise<void> | void;
}

export class SealedPagesWriter implements AsyncDisposable {
  readonly #file: Promise<FileHandle>;
  readonly #key: Uint8Array;
  readonly #writing: Writing;
  /** Each resolves when the batch of its number is written. */
  readonly #written: Promise<void>[] = [];
  readonly #free: Buffer[] = [];
  /** The blocks from number `#first` on lie here as in the file, but are not sealed yet. */
  #batch = newBatch();
  #first = 0;
  #blocks = 0;
  /** The bytes of content in the block that is being filled. */
  #used = 0;
  #busySince = 0;
  /** The number of full batches that are not written yet. */
  backlog = 0;
  /** The time for which there has been a backlog. */
  busyMs = 0;

  constructor({ key, path }: SealedPagesFile, writing: Writing) {
    this.#file = open(path, "wx", 0o600);
    this.#file.catch(() => undefined); // the first batch reports it
    this.#key = key;
    this.#writing = writing;
  }

  /** The slot of the next page. */
  get slot(): number {
    return (this.#blocks * CONTENT_BYTES + this.#used) / PAGE_BYTES;
  }

  get sizeBytes(): number {
    return this.#blocks * BLOCK_BYTES;
  }

  /** Copies the bytes, however slow the disk is. The caller limits the memory for that with `catchUp`. */
  append(bytes: Uint8Array): void {
    for (let offset = 0; offset < bytes.byteLength;) {
      const part = bytes.subarray(offset, offset + CONTENT_BYTES - this.#used);
      this.#batch.set(part, (this.#blocks - this.#first) * BLOCK_BYTES + SEAL_HEAD_BYTES + this.#used);
      offset += part.byteLength;
      this.#used = (this.#used + part.byteLength) % CONTENT_BYTES;
      if (this.#used === 0) this.#blocks += 1;
      if (this.#blocks - this.#first === BATCH_BLOCKS) this.#handOver();
    }
  }

  /** Waits for the batch that is followed by `backlog` newer ones, and throws if it could not be written. */
  async catchUp(backlog = this.#writing.threads): Promise<void> {
    await this.#written.at(-backlog - 1);
  }

  /** Writes the rest. The caller syncs the file. */
  async end(): Promise<void> {
    if (this.#used > 0) this.append(new Uint8Array(CONTENT_BYTES - this.#used));
    this.#handOver();
    await Promise.all(this.#written);
  }

  #handOver(): void {
    const written = this.#store(this.#batch, this.#first, this.#blocks - this.#first);
    written.catch(() => undefined); // `catchUp` or `end` reports it
    this.#written.push(written);
    this.#batch = this.#free.pop() ?? newBatch();
    this.#first = this.#blocks;
  }

  async #store(batch: Buffer, first: number, count: number): Promise<void> {
    if (this.backlog++ === 0) this.#busySince = performance.now();
    await this.#written.at(-this.#writing.threads);
    const file = await this.#file;
    await this.#writing.beforeBatch?.(first / BATCH_BLOCKS, file);
    const errno = await writeSealed.onThread(this.#key, file.fd, first, batch, count, BLOCK_BYTES);
    if (errno !== 0) {
      const code = getSystemErrorName(-errno);
      throw Object.assign(new Error(`${code}: ${getSystemErrorMessage(-errno)}, write`), { code });
    }
    this.#free.push(batch);
    if (--this.backlog === 0) this.busyMs += performance.now() - this.#busySince;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const [file] = await Promise.allSettled([this.#file, ...this.#written]);
    if (file.status === "fulfilled") await file.value.close();
  }
}

/** Offsets count the content only. Reads throw GodwitError `corrupt` where the file is damaged or too short. */
export class SealedPages implements Disposable {
  readonly #descriptor: number;
  readonly #opener: Opener;
  readonly #buffer = Buffer.allocUnsafeSlow(BLOCKS_AT_ONCE * BLOCK_BYTES);
  /** The content of the blocks that were read last, by their numbers. Short runs often lie in one block. */
  readonly #opened = new Map<number, Uint8Array>();
  /** The number of the block that follows those in `#opened`. */
  #next = 0;
  decryptedBytes = 0;

  constructor({ key, path }: SealedPagesFile) {
    this.#descriptor = openSync(path, "r");
    this.#opener = new Opener(key);
  }

  /** Fills `into` with the content from this offset on. */
  read(offset: number, into: Uint8Array): void {
    const last = blockAt(offset + into.byteLength - 1);
    for (let done = 0; done < into.byteLength;) {
      const first = blockAt(offset + done);
      if (!this.#opened.has(first)) {
        const blocks = this.#makeRoom(last - first + 1);
        if (readFully(this.#descriptor, blocks, first * BLOCK_BYTES)) this.#open(first, blocks);
      }
      const piece = this.#piece(offset + done, into.byteLength - done);
      into.set(piece, done);
      done += piece.byteLength;
    }
  }

  /**
   * Returns as many of these bytes as lie in one block. They are valid until the next call. This waits for the disk on
   * a thread, which costs far more than a few blocks do, so it reads ahead while the calls follow the order of the file.
   */
  async readPiece(offset: number, bytes: number): Promise<Uint8Array> {
    const first = blockAt(offset);
    if (!this.#opened.has(first)) {
      const isInOrder = first >= this.#next && first <= this.#next + NEAR_BLOCKS;
      const blocks = this.#makeRoom(isInOrder ? BLOCKS_AT_ONCE : blockAt(offset + bytes - 1) - first + 1);
      const { bytesRead } = await readAt(this.#descriptor, blocks, 0, blocks.length, first * BLOCK_BYTES);
      this.#open(first, blocks.subarray(0, bytesRead));
    }
    return this.#piece(offset, bytes);
  }

  /** Returns a buffer for this many blocks, but at most BLOCKS_AT_ONCE. */
  #makeRoom(count: number): Buffer {
    this.#opened.clear();
    return this.#buffer.subarray(0, count * BLOCK_BYTES);
  }

  /** Decrypts blocks in place. */
  #open(first: number, blocks: Buffer): void {
    this.#next = first;
    for (let at = 0; at < blocks.byteLength; at += BLOCK_BYTES) {
      const sealed = readSealed(blocks.subarray(at, at + BLOCK_BYTES));
      const content = sealed?.number === this.#next ? this.#opener.open(sealed) : undefined;
      if (content === undefined) throw damaged();
      this.#opened.set(this.#next++, content);
      this.decryptedBytes += CONTENT_BYTES;
    }
  }

  #piece(offset: number, bytes: number): Uint8Array {
    const content = this.#opened.get(blockAt(offset));
    if (content === undefined) throw damaged();
    const from = offset % CONTENT_BYTES;
    return content.subarray(from, from + bytes);
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }
}

const damaged = (): GodwitError => new GodwitError("corrupt", "the file with its saved memory is damaged");

export function noteSealedPages(folder: string, { key, path }: SealedPagesFile): void {
  writeFileSync(`${folder}/${SEALED_NOTE}`, JSON.stringify({ path, key: [...key] }), { mode: 0o600 });
}

export function openNotedPages(folder: string): SealedPages {
  const { key, path } = JSON.parse(readFileSync(`${folder}/${SEALED_NOTE}`, "utf8")) as {
    path: string;
    key: number[];
  };
  return new SealedPages({ path, key: Uint8Array.from(key) });
}
