/** Encrypts and authenticates the messages of a migration stream with AES-256-GCM. */

import { createCipheriv } from "node:crypto";

import { bulkFunction } from "../native/bulk-library.ts";
import type { BulkThreads } from "../native/bulk-threads.ts";
import { AES_GCM, AES_GCM_NONCE_BYTES, AES_GCM_TAG_BYTES } from "./aes-gcm.ts";

/** Length of the header before a ciphertext: kind (1 byte) and number (8 bytes, big-endian). */
export const SEAL_HEAD_BYTES = 9;

const openMessage = bulkFunction("int godwit_open_message(const void *key, void *message, size_t length)");

export const SealedKind = { chunk: 1, control: 2, credit: 3 } as const;
export type SealedKind = (typeof SealedKind)[keyof typeof SealedKind];

/** A message in the form of a sealed one, not yet authenticated. */
export interface SealedMessage {
  readonly kind: SealedKind;
  readonly number: number;
  /** The whole message, including its header. */
  readonly bytes: Uint8Array;
}

/** Returns undefined for bytes that cannot be a sealed message. */
export function readSealed(bytes: Uint8Array): SealedMessage | undefined {
  if (bytes.byteLength < SEAL_HEAD_BYTES + AES_GCM_TAG_BYTES) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const kind = view.getUint8(0);
  const number = view.getUint32(1) * 2 ** 32 + view.getUint32(5);
  if (kind !== SealedKind.chunk && kind !== SealedKind.control && kind !== SealedKind.credit)
    return undefined;
  return Number.isSafeInteger(number) ? { kind, number, bytes } : undefined;
}

const nonceOf = (head: Uint8Array): Uint8Array => {
  const nonce = new Uint8Array(AES_GCM_NONCE_BYTES);
  nonce.set(head, 3);
  return nonce;
};

/** Seals the messages of one direction. Kind and number form the nonce, so each pair may be sealed only once. */
export class Sealer {
  readonly #key: Uint8Array;
  readonly #next = new Map<SealedKind, number>();

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  /** @throws RangeError if `number` is not above all earlier ones of this kind */
  #use(kind: SealedKind, number: number): void {
    if (!Number.isSafeInteger(number) || number < (this.#next.get(kind) ?? 0))
      throw new RangeError(`number ${number} of kind ${kind} was used already`);
    this.#next.set(kind, number + 1);
  }

  /** Returns what the next chunk must be sealed with; compression.ts does that together with its other work. */
  nextChunk(): { readonly key: Uint8Array; readonly number: number } {
    const number = this.#next.get(SealedKind.chunk) ?? 0;
    this.#use(SealedKind.chunk, number);
    return { key: this.#key, number };
  }

  /** @throws RangeError if `number` is not above all earlier ones of this kind */
  seal(kind: SealedKind, number: number, content: Uint8Array): Uint8Array {
    this.#use(kind, number);
    const head = Buffer.alloc(SEAL_HEAD_BYTES, kind);
    head.writeBigUInt64BE(BigInt(number), 1);
    const cipher = createCipheriv(AES_GCM, this.#key, nonceOf(head));
    return Buffer.concat([head, cipher.update(content), cipher.final(), cipher.getAuthTag()]);
  }
}

/** Opens messages that the peer has sealed. */
export class Opener {
  readonly #key: Uint8Array;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  /**
   * Decrypts the message in place and returns its content, or undefined when it is not the peer's: forged,
   * damaged, or from another stream.
   */
  open({ bytes }: SealedMessage): Uint8Array | undefined {
    return contentOf(bytes, openMessage.now(this.#key, bytes, bytes.byteLength));
  }

  /** Like `open`, but on one of these threads, if one is free. */
  openBeside(
    { bytes }: SealedMessage,
    threads: BulkThreads,
  ): Uint8Array | undefined | Promise<Uint8Array | undefined> {
    const values = [this.#key, bytes, bytes.byteLength];
    return threads.run(true, openMessage, values, (isAuthentic) => contentOf(bytes, isAuthentic));
  }
}

const contentOf = (bytes: Uint8Array, isAuthentic: number): Uint8Array | undefined =>
  isAuthentic === 1 ? bytes.subarray(SEAL_HEAD_BYTES, bytes.byteLength - AES_GCM_TAG_BYTES) : undefined;
