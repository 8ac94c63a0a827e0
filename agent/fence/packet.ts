/**
 * The UDP packets with which hosts ask each other to vouch for their leases, without a NATS server. All have the same
 * small size.
 *
 * Each pair of hosts derives its keys from their X25519 node keys, so a packet that decrypts was made by that host for
 * this one. An answer carries the random number of its question, so it cannot be replayed later. A replayed question
 * only causes an answer to the host that first asked it.
 *
 * Layout: magic and version (4 bytes), the sender's mark (8), nonce (12); then sealed with AES-256-GCM: kind (1),
 * verdict (1), the question's number (16), and in a question the epoch and version of the list that has cleared its
 * sender (8 each), or in an answer 1 for a long vouch, and 0; then the tag (16).
 */

import {
  createCipheriv,
  createDecipheriv,
  createHash,
  diffieHellman,
  hkdfSync,
  randomBytes,
} from "node:crypto";

import { AES_GCM, AES_GCM_NONCE_BYTES, AES_GCM_TAG_BYTES } from "../stream/aes-gcm.ts";
import { publicKeyFrom, type StreamIdentity } from "../stream/identity.ts";
import type { ListVersion } from "./lease.ts";

const LABEL = "godwit lease 1";
const MAGIC = Buffer.from("GWL2", "latin1");
const MARK_BYTES = 8;
const NUMBER_BYTES = 16;
const HEAD_BYTES = MAGIC.length + MARK_BYTES;
const LIST_BYTES = 16;
const BODY_BYTES = 2 + NUMBER_BYTES + LIST_BYTES;
export const PACKET_BYTES = HEAD_BYTES + AES_GCM_NONCE_BYTES + BODY_BYTES + AES_GCM_TAG_BYTES;

const QUESTION = 1;
const ANSWER = 2;

export type LeaseMessage =
  | { readonly kind: "question"; readonly number: string; readonly clearedBy: ListVersion }
  | { readonly kind: "answer"; readonly number: string; readonly vouches: boolean; readonly isLong?: true };

/** Returns a new random number for a question, in hexadecimal. */
export const newNumber = (): string => randomBytes(NUMBER_BYTES).toString("hex");

/** Returns a host's mark: the key fingerprint by which a packet names its sender, before it is authenticated. */
export const markOf = (publicKey: Uint8Array): string =>
  createHash("sha256").update(LABEL).update(publicKey).digest().subarray(0, MARK_BYTES).toString("hex");

/** Returns the sender's mark; undefined if this cannot be a packet. */
export function senderOf(packet: Uint8Array): string | undefined {
  if (packet.byteLength !== PACKET_BYTES) return undefined;
  const bytes = Buffer.from(packet.buffer, packet.byteOffset, packet.byteLength);
  if (!bytes.subarray(0, MAGIC.length).equals(MAGIC)) return undefined;
  return bytes.toString("hex", MAGIC.length, HEAD_BYTES);
}

/** Encrypts and authenticates the packets between two hosts. */
export class PairSeal {
  readonly #head: Buffer;
  readonly #out: Buffer;
  readonly #in: Buffer;

  /** @throws if the peer's key is no X25519 key, or one of low order */
  constructor(own: StreamIdentity, peerKey: Uint8Array) {
    const secret = diffieHellman({ privateKey: own.privateKey, publicKey: publicKeyFrom(peerKey) });
    this.#head = Buffer.concat([MAGIC, Buffer.from(markOf(own.publicKey), "hex")]);
    this.#out = keyFor(secret, own.publicKey, peerKey);
    this.#in = keyFor(secret, peerKey, own.publicKey);
  }

  seal(message: LeaseMessage): Buffer {
    const nonce = randomBytes(AES_GCM_NONCE_BYTES);
    const cipher = createCipheriv(AES_GCM, this.#out, nonce).setAAD(this.#head);
    const body = Buffer.concat([
      Uint8Array.of(
        message.kind === "question" ? QUESTION : ANSWER,
        message.kind === "answer" && message.vouches ? 1 : 0,
      ),
      Buffer.from(message.number, "hex"),
      listBytes(
        message.kind === "question"
          ? message.clearedBy
          : { epoch: Number(message.isLong === true), version: 0 },
      ),
    ]);
    return Buffer.concat([this.#head, nonce, cipher.update(body), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns undefined if the packet fails authentication: the other host did not make it for this one. */
  open(packet: Uint8Array): LeaseMessage | undefined {
    if (packet.byteLength !== PACKET_BYTES) return undefined;
    const sealedFrom = HEAD_BYTES + AES_GCM_NONCE_BYTES;
    const decipher = createDecipheriv(AES_GCM, this.#in, packet.subarray(HEAD_BYTES, sealedFrom), {
      authTagLength: AES_GCM_TAG_BYTES,
    });
    decipher.setAAD(packet.subarray(0, HEAD_BYTES));
    decipher.setAuthTag(packet.subarray(sealedFrom + BODY_BYTES));
    const body = decipher.update(packet.subarray(sealedFrom, sealedFrom + BODY_BYTES));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    const listFrom = 2 + NUMBER_BYTES;
    const number = body.toString("hex", 2, listFrom);
    if (body[0] === QUESTION) {
      const [epoch, version] = [listFrom, listFrom + 8].map((at) => Number(body.readBigUInt64BE(at)));
      return { kind: "question", number, clearedBy: { epoch: epoch ?? 0, version: version ?? 0 } };
    }
    const isLong = body.readBigUInt64BE(listFrom) === 1n;
    return body[0] === ANSWER
      ? { kind: "answer", number, vouches: body[1] === 1, ...(isLong && { isLong }) }
      : undefined;
  }
}

function listBytes({ epoch, version }: ListVersion): Buffer {
  const bytes = Buffer.alloc(LIST_BYTES);
  bytes.writeBigUInt64BE(BigInt(epoch));
  bytes.writeBigUInt64BE(BigInt(version), 8);
  return bytes;
}

/** Each direction has its own key, so that a packet cannot be reflected back to its sender. */
const keyFor = (secret: Uint8Array, from: Uint8Array, to: Uint8Array): Buffer =>
  Buffer.from(hkdfSync("sha256", secret, Buffer.concat([from, to]), LABEL, 32));
