/**
 * An encrypted file that is read from start to end. It knows nothing of pages. Its content is a checkpoint, which is
 * the stream of a move (proto/godwit/v1/stream.proto), or what a sleeper has besides its pages.
 *
 * A checkpoint's pages stay in that stream, and not in sealed pages (pager/sealed-pages.ts). The blocks of those have
 * one size, so that a page fault finds its own at once, and therefore are not compressed. A checkpoint is sent to each
 * keeper and stored there, and once it is encrypted nobody can compress it. Also, a keeper may run an earlier release,
 * and must be able to restore what it keeps.
 *
 * The file begins with a magic text and a random salt. Its own key is derived from the checkpoint's key and
 * the salt, so that a second attempt never encrypts anything with the key of the first. Frames follow: length
 * (4 bytes, little-endian) | AES-256-GCM of (form (1 byte) | content) | tag (16). The nonce is the frame's
 * number and whether it is the last one, so no frame can be left out, moved or cut off unnoticed.
 *
 * A checkpoint that builds upon another one needs that very file: its key is derived from the other file's
 * salt as well. So it cannot be opened with any other file, not even with a valid one of the same container.
 */

import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from "node:crypto";
import { closeSync, fsyncSync, openSync, writeFileSync } from "node:fs";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";

import { GodwitError } from "../../shared/error.ts";
import { readFully } from "../../shared/files/read-fully.ts";
import { AES_GCM, AES_GCM_NONCE_BYTES, AES_GCM_TAG_BYTES } from "../stream/aes-gcm.ts";

const MAGIC = Buffer.from("godwit checkpoint 1\n");
const SALT_BYTES = 16;
const FRAME_BYTES = 1024 * 1024;
const Form = { plain: 0, zstd: 1 } as const;
const MAX_FRAME_BYTES = FRAME_BYTES + 64 * 1024;

/** The base of a checkpoint that builds upon none. */
export const NO_BASE = new Uint8Array(0);

const fileKey = (key: Uint8Array, salt: Uint8Array, base: Uint8Array): Buffer =>
  Buffer.from(
    hkdfSync("sha256", key, salt, Buffer.concat([Buffer.from("godwit checkpoint file"), base]), 32),
  );

function nonceOf(number: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(AES_GCM_NONCE_BYTES);
  nonce.writeBigUInt64BE(BigInt(number), 0);
  nonce.writeUInt8(isLast ? 1 : 0, 11);
  return nonce;
}

/** Largest number of frames (1 MiB each) that are kept in memory to be sealed later. */
const MAX_FRAMES_ASIDE = 16;

/**
 * Writes a sealed file. Synchronous, because it only writes to the page cache, and the container may be
 * frozen meanwhile.
 */
export class SealedFileWriter implements Disposable {
  readonly #descriptor: number;
  readonly #key: Buffer;
  readonly #frame = Buffer.allocUnsafe(FRAME_BYTES);
  #used = 0;
  #number = 0;
  #closed = false;
  /** Frames to be sealed later; undefined until `hurry` is called. */
  #aside: Buffer[] | undefined;
  rawBytes = 0;
  sizeBytes = 0;
  /** Identifies this file for checkpoints that build upon it. */
  readonly salt = randomBytes(SALT_BYTES);

  /** @param base salt of the file that this one builds upon */
  constructor(path: string, key: Uint8Array, base: Uint8Array = NO_BASE) {
    this.#descriptor = openSync(path, "w", 0o600);
    this.#key = fileKey(key, this.salt, base);
    this.#put(Buffer.concat([MAGIC, this.salt]));
  }

  write(bytes: Uint8Array): void {
    this.rawBytes += bytes.byteLength;
    for (let offset = 0; offset < bytes.byteLength;) {
      const part = bytes.subarray(offset, offset + FRAME_BYTES - this.#used);
      this.#frame.set(part, this.#used);
      this.#used += part.byteLength;
      offset += part.byteLength;
      if (this.#used === FRAME_BYTES) this.#filled();
    }
  }

  /**
   * Call this when the container is frozen. From then on, frames are kept in memory as long as there are
   * few, and sealed at the end.
   */
  hurry(): void {
    this.#aside ??= [];
  }

  /** Writes the rest. Everything is on disk when it returns. */
  finish(): void {
    this.end();
    fsyncSync(this.#descriptor);
    this[Symbol.dispose]();
  }

  /** Writes the rest, for a caller that syncs the file by itself. */
  end(): void {
    for (const content of this.#aside ?? []) this.#seal(content, true, false);
    this.#seal(this.#frame.subarray(0, this.#used), true, true);
  }

  [Symbol.dispose](): void {
    if (this.#closed) return;
    this.#closed = true;
    closeSync(this.#descriptor);
  }

  #filled(): void {
    this.#used = 0;
    if (this.#aside === undefined) {
      this.#seal(this.#frame, true, false);
      return;
    }
    this.#aside.push(Buffer.from(this.#frame));
    const oldest = this.#aside.length > MAX_FRAMES_ASIDE ? this.#aside.shift() : undefined;
    if (oldest !== undefined) this.#seal(oldest, false, false);
  }

  #seal(content: Buffer, compresses: boolean, isLast: boolean): void {
    const packed = compresses ? zstdCompressSync(content) : content;
    const form = packed.byteLength < content.byteLength ? Form.zstd : Form.plain;
    const cipher = createCipheriv(AES_GCM, this.#key, nonceOf(this.#number, isLast));
    const sealed = [
      cipher.update(Buffer.from([form])),
      cipher.update(form === Form.zstd ? packed : content),
      cipher.final(),
      cipher.getAuthTag(),
    ];
    const length = Buffer.alloc(4);
    length.writeUInt32LE(sealed.reduce((sum, { byteLength }) => sum + byteLength, 0));
    this.#put(length);
    for (const piece of sealed) this.#put(piece);
    this.#number += 1;
  }

  #put(bytes: Uint8Array): void {
    writeFileSync(this.#descriptor, bytes);
    this.sizeBytes += bytes.byteLength;
  }
}

const corrupt = (path: string, cause?: unknown): GodwitError =>
  new GodwitError(
    "corrupt",
    `the stored checkpoint ${path} is damaged, truncated, or does not match the checkpoint that it builds upon`,
    { cause },
  );

/** A stored checkpoint, its key, and the salt of the one that it builds upon. */
export interface SealedFile {
  readonly path: string;
  readonly key: Uint8Array;
  readonly base: Uint8Array;
}

/**
 * Reads the decrypted content in order.
 *
 * @param named is called with the file's own salt, which is not verified before the first frame has been read
 * @throws corrupt at the first frame that was changed
 */
export async function* readSealedFile(
  { base, key, path }: SealedFile,
  named: (salt: Uint8Array) => void = () => undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  using files = new DisposableStack();
  const descriptor = files.adopt(openSync(path, "r"), closeSync);
  const take = (length: number): Buffer => {
    const bytes = Buffer.allocUnsafe(length);
    if (!readFully(descriptor, bytes)) throw corrupt(path);
    return bytes;
  };
  if (!take(MAGIC.byteLength).equals(MAGIC)) throw corrupt(path);
  const salt = take(SALT_BYTES);
  named(salt);
  const own = fileKey(key, salt, base);
  for (let number = 0; ; number += 1) {
    const length = take(4).readUInt32LE();
    if (length <= AES_GCM_TAG_BYTES || length > MAX_FRAME_BYTES) throw corrupt(path);
    const sealed = take(length);
    const middle = open(own, number, false, sealed);
    const opened = middle ?? open(own, number, true, sealed);
    if (opened === undefined) throw corrupt(path);
    yield opened;
    if (middle === undefined) break;
    // Let other work run between frames: reading a large file takes a while.
    await new Promise(setImmediate);
  }
  if (readFully(descriptor, Buffer.alloc(1))) throw corrupt(path);
}

/** Returns undefined if these bytes are not the frame with this number. */
function open(key: Buffer, number: number, isLast: boolean, sealed: Buffer): Uint8Array | undefined {
  const decipher = createDecipheriv(AES_GCM, key, nonceOf(number, isLast));
  decipher.setAuthTag(sealed.subarray(sealed.byteLength - AES_GCM_TAG_BYTES));
  const opened = decipher.update(sealed.subarray(0, sealed.byteLength - AES_GCM_TAG_BYTES));
  try {
    decipher.final();
  } catch {
    return undefined;
  }
  const content = opened.subarray(1);
  return opened[0] === Form.zstd ? zstdDecompressSync(content, { maxOutputLength: FRAME_BYTES }) : content;
}
