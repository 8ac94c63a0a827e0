/**
 * A file of encrypted pages that can be read in any order. It holds the memory of a sleeping container.
 *
 * The file is a row of blocks of equal size. Each is a sealed message (stream/sealing.ts) whose number is its place in
 * the file, so no block can be changed or moved unnoticed. A page's place among all pages is its slot.
 */

import { closeSync, openSync, readFileSync, readSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { getSystemErrorMessage, getSystemErrorName } from "node:util";

import { GodwitError } from "../../shared/error.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { bulkFunction } from "../native/bulk-library.ts";
import { AES_GCM_TAG_BYTES } from "../stream/aes-gcm.ts";
import { Opener, readSealed, SEAL_HEAD_BYTES } from "../stream/sealing.ts";
import { SEALED_NOTE } from "./page-index.ts";

/** The answer to a page fault brings this much, too. */
const CONTENT_BYTES = 16 * PAGE_BYTES;
const BLOCK_BYTES = SEAL_HEAD_BYTES + CONTENT_BYTES + AES_GCM_TAG_BYTES;
/** Largest number of blocks in one read. */
const BLOCKS_AT_ONCE = 17;
/** A thread seals and writes this many blocks in one call. */
const BATCH_BLOCKS = 32;
/** One batch is sealed while another is written, and a third is filled meanwhile. */
const BATCHES_UNDER_WAY = 2;

const writeSealed = bulkFunction(
  "int godwit_write_sealed(const void *key, int file, uint64_t first, void *blocks, size_t count, size_t block_bytes)",
);

const newBatch = (): Buffer => Buffer.allocUnsafeSlow(BATCH_BLOCKS * BLOCK_BYTES);

export interface SealedPagesFile {
  readonly path: string;
  /** It must not be used for any other file. */
  readonly key: Uint8Array;
}

export class SealedPagesWriter implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #key: Uint8Array;
  /** Each resolves with its buffer, which is then free again. */
  readonly #underWay: Promise<Buffer>[] = [];
  /** The blocks from number `#first` on lie here as in the file, but are not sealed yet. */
  #batch = newBatch();
  #first = 0;
  #blocks = 0;
  /** The bytes of content in the block that is being filled. */
  #used = 0;

  private constructor(file: FileHandle, key: Uint8Array) {
    this.#file = file;
    this.#key = key;
  }

  static async create({ key, path }: SealedPagesFile): Promise<SealedPagesWriter> {
    return new SealedPagesWriter(await open(path, "wx", 0o600), key);
  }

  /** The slot of the next page. */
  get slot(): number {
    return (this.#blocks * CONTENT_BYTES + this.#used) / PAGE_BYTES;
  }

  get sizeBytes(): number {
    return this.#blocks * BLOCK_BYTES;
  }

  /** `bytes` may be reused when this resolves. */
  async write(bytes: Uint8Array): Promise<void> {
    for (let offset = 0; offset < bytes.byteLength;) {
      const part = bytes.subarray(offset, offset + CONTENT_BYTES - this.#used);
      this.#batch.set(part, (this.#blocks - this.#first) * BLOCK_BYTES + SEAL_HEAD_BYTES + this.#used);
      offset += part.byteLength;
      this.#used = (this.#used + part.byteLength) % CONTENT_BYTES;
      if (this.#used === 0) this.#blocks += 1;
      if (this.#blocks - this.#first === BATCH_BLOCKS) await this.#handOver();
    }
  }

  /** Writes the rest. The caller syncs the file. */
  async end(): Promise<void> {
    if (this.#used > 0) await this.write(new Uint8Array(CONTENT_BYTES - this.#used));
    await this.#handOver();
    await Promise.all(this.#underWay);
  }

  async #handOver(): Promise<void> {
    const free = this.#underWay.length === BATCHES_UNDER_WAY ? await this.#underWay.shift() : undefined;
    const written = this.#store(this.#batch, this.#first, this.#blocks - this.#first);
    written.catch(() => undefined); // a later batch or the end reports it
    this.#underWay.push(written);
    this.#batch = free ?? newBatch();
    this.#first = this.#blocks;
  }

  async #store(batch: Buffer, first: number, count: number): Promise<Buffer> {
    const errno = await writeSealed.onThread(this.#key, this.#file.fd, first, batch, count, BLOCK_BYTES);
    if (errno === 0) return batch;
    const code = getSystemErrorName(-errno);
    throw Object.assign(new Error(`${code}: ${getSystemErrorMessage(-errno)}, write`), { code });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#underWay);
    await this.#file.close();
  }
}

export class SealedPages implements Disposable {
  readonly #descriptor: number;
  readonly #opener: Opener;
  readonly #buffer = Buffer.allocUnsafeSlow(BLOCKS_AT_ONCE * BLOCK_BYTES);
  /** The content of the blocks that were read last, by their numbers. Short runs often lie in one block. */
  readonly #opened = new Map<number, Uint8Array>();

  constructor({ key, path }: SealedPagesFile) {
    this.#descriptor = openSync(path, "r");
    this.#opener = new Opener(key);
  }

  /**
   * Fills `into` with the content from this offset on.
   * @throws GodwitError `corrupt` if the file is damaged there, or too short
   */
  read(offset: number, into: Uint8Array): void {
    const last = Math.floor((offset + into.byteLength - 1) / CONTENT_BYTES);
    for (let done = 0; done < into.byteLength;) {
      const number = Math.floor((offset + done) / CONTENT_BYTES);
      const content = this.#opened.get(number) ?? this.#load(number, last);
      const from = (offset + done) % CONTENT_BYTES;
      const part = content.subarray(from, from + into.byteLength - done);
      into.set(part, done);
      done += part.byteLength;
    }
  }

  /** Reads and decrypts blocks, and returns the content of the first. */
  #load(first: number, last: number): Uint8Array {
    this.#opened.clear();
    const count = Math.min(BLOCKS_AT_ONCE, last - first + 1);
    for (let filled = 0; filled < count * BLOCK_BYTES;) {
      const position = first * BLOCK_BYTES + filled;
      const read = readSync(this.#descriptor, this.#buffer, filled, count * BLOCK_BYTES - filled, position);
      if (read === 0) throw damaged();
      filled += read;
    }
    for (let at = 0; at < count; at += 1) {
      const sealed = readSealed(this.#buffer.subarray(at * BLOCK_BYTES, (at + 1) * BLOCK_BYTES));
      const content = sealed?.number === first + at ? this.#opener.open(sealed) : undefined;
      if (content === undefined) throw damaged();
      this.#opened.set(first + at, content);
    }
    return this.#opened.get(first) as Uint8Array;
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
