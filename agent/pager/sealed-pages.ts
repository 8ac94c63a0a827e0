/**
 * A file of encrypted pages that can be read in any order. It holds the memory of a sleeping container.
 *
 * The file is a row of blocks of equal size. Each is a sealed message (stream/sealing.ts) whose number is its place in
 * the file, so no block can be changed or moved unnoticed. A page's place among all pages is its slot.
 */

import { closeSync, openSync, readFileSync, readSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";

import { GodwitError } from "../../shared/error.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { AES_GCM_TAG_BYTES } from "../stream/aes-gcm.ts";
import { Opener, readSealed, SEAL_HEAD_BYTES, SealedKind, Sealer } from "../stream/sealing.ts";
import { SEALED_NOTE } from "./page-index.ts";

/** The answer to a page fault brings this much, too. */
const CONTENT_BYTES = 16 * PAGE_BYTES;
const BLOCK_BYTES = SEAL_HEAD_BYTES + CONTENT_BYTES + AES_GCM_TAG_BYTES;
/** Largest number of blocks in one read or write. */
const BLOCKS_AT_ONCE = 17;
/** Syncing gigabytes at once would hold up the commits of every database on the disk. */
const SYNC_EVERY_BLOCKS = 256;

export interface SealedPagesFile {
  readonly path: string;
  /** It must not be used for any other file. */
  readonly key: Uint8Array;
}

export class SealedPagesWriter implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #sealer: Sealer;
  readonly #content = Buffer.allocUnsafeSlow(CONTENT_BYTES);
  #sealed: Uint8Array[] = [];
  #used = 0;
  #blocks = 0;
  #syncedBlocks = 0;
  /** The write that is under way while the next blocks are sealed. */
  #writing: Promise<void> = Promise.resolve();

  private constructor(file: FileHandle, key: Uint8Array) {
    this.#file = file;
    this.#sealer = new Sealer(key);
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
      this.#content.set(part, this.#used);
      this.#used += part.byteLength;
      offset += part.byteLength;
      if (this.#used === CONTENT_BYTES) this.#seal();
      if (this.#sealed.length === BLOCKS_AT_ONCE) await this.#beginWrite();
    }
  }

  /** Writes the rest. The caller syncs the file. */
  async end(): Promise<void> {
    if (this.#used > 0) {
      this.#content.fill(0, this.#used);
      this.#seal();
    }
    await this.#beginWrite();
    await this.#writing;
  }

  #seal(): void {
    this.#sealed.push(this.#sealer.seal(SealedKind.chunk, this.#blocks, this.#content));
    this.#blocks += 1;
    this.#used = 0;
  }

  async #beginWrite(): Promise<void> {
    await this.#writing;
    const syncs = this.#blocks - this.#syncedBlocks >= SYNC_EVERY_BLOCKS;
    if (syncs) this.#syncedBlocks = this.#blocks;
    this.#writing = this.#write(this.#sealed, syncs);
    this.#writing.catch(() => undefined); // the next write reports it
    this.#sealed = [];
  }

  async #write(blocks: readonly Uint8Array[], syncs: boolean): Promise<void> {
    if (blocks.length === 0) return;
    const { bytesWritten } = await this.#file.writev(blocks);
    // On a full disk, the write of the rest fails with the reason.
    if (bytesWritten < blocks.length * BLOCK_BYTES)
      await this.#file.appendFile(Buffer.concat(blocks).subarray(bytesWritten));
    if (syncs) await this.#file.datasync();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([this.#writing]);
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
