/**
 * Key agreement between the two agents of one migration stream, in the manner of the Noise pattern KK. Each
 * agent knows the other's static key beforehand (from the log, by way of its orders), each adds an ephemeral
 * key, and the results of all four Diffie-Hellman agreements go into the session keys. This has three
 * consequences: only these two nodes can derive the keys; a recorded stream stays unreadable if a static key
 * is stolen later; and a node whose own key was stolen still cannot be deceived about who its peer is.
 *
 * A hello carries a tag under a key that is derived from the static agreement alone, so nobody else can make
 * either side accept a wrong ephemeral key. Replaying a recorded hello achieves nothing: it is bound to the
 * migration, and only the first one counts.
 */

import {
  createHash,
  createHmac,
  diffieHellman,
  hkdfSync,
  timingSafeEqual,
  type KeyObject,
} from "node:crypto";

import { GodwitError } from "../../shared/error.ts";
import { STREAM_KEY_BYTES } from "../../proto/contract/stream-key.ts";
import { generateIdentity, publicKeyFrom, type StreamIdentity } from "./identity.ts";

const LABEL = "godwit image stream 1";
const TAG_BYTES = 32;

export const HELLO_KIND = 0;
const HELLO_BYTES = 2 + STREAM_KEY_BYTES + TAG_BYTES;

/** One end of a stream, and the peer that it must talk to. */
export interface StreamEnds {
  readonly role: "source" | "target";
  readonly migration: string;
  readonly node: string;
  readonly identity: StreamIdentity;
  readonly peerNode: string;
  readonly peerKey: Uint8Array;
  /** The peer's address on the hosts' network, if the stream may go there directly. */
  readonly peerAddress?: string | undefined;
}

/** AES-256 keys, one for each direction. */
export interface StreamKeys {
  readonly chunks: Uint8Array;
  readonly credits: Uint8Array;
}

export interface Hello {
  readonly keys: StreamKeys;
  /** True if the peer has received this side's hello. */
  readonly confirmed: boolean;
}

export class Handshake {
  readonly #ends: StreamEnds;
  readonly #peerStatic: KeyObject;
  readonly #staticSecret: Buffer;
  readonly #context: Buffer;
  readonly #helloKey: Buffer;
  readonly #ephemeral = generateIdentity();
  #peerEphemeral: Uint8Array | undefined;
  #keys: StreamKeys | undefined;

  constructor(ends: StreamEnds) {
    this.#ends = ends;
    const source = ends.role === "source";
    try {
      this.#peerStatic = publicKeyFrom(ends.peerKey);
      this.#staticSecret = agree(ends.identity.privateKey, this.#peerStatic);
    } catch (cause) {
      throw new GodwitError(
        "refused",
        `the cluster has no usable stream key for ${ends.peerNode}: check that its agent runs the same version of Godwit`,
        { cause },
      );
    }
    this.#context = digestOf(
      LABEL,
      ends.migration,
      ...inOrder(source, ends.node, ends.peerNode),
      ...inOrder(source, ends.identity.publicKey, ends.peerKey),
    );
    this.#helloKey = derive(this.#staticSecret, this.#context, "hello");
  }

  /** @param confirmed whether this side has received the peer's hello */
  hello(confirmed: boolean): Uint8Array {
    const { publicKey } = this.#ephemeral;
    const head = Buffer.concat([Uint8Array.of(HELLO_KIND, confirmed ? 1 : 0), publicKey]);
    return Buffer.concat([head, this.#tag(this.#ends.role, head)]);
  }

  /**
   * Returns undefined when the message is not from the peer, or carries another ephemeral key than the first hello.
   */
  hear(message: Uint8Array): Hello | undefined {
    if (message.byteLength !== HELLO_BYTES) return undefined;
    const head = message.subarray(0, HELLO_BYTES - TAG_BYTES);
    const tag = this.#tag(this.#ends.role === "source" ? "target" : "source", head);
    if (!timingSafeEqual(tag, message.subarray(HELLO_BYTES - TAG_BYTES))) return undefined;
    const ephemeral = Uint8Array.from(head.subarray(2));
    if (this.#peerEphemeral !== undefined && !timingSafeEqual(this.#peerEphemeral, ephemeral))
      return undefined;
    this.#peerEphemeral = ephemeral;
    this.#keys ??= this.#derive(ephemeral);
    return { keys: this.#keys, confirmed: head[1] === 1 };
  }

  #tag(role: StreamEnds["role"], head: Uint8Array): Buffer {
    return createHmac("sha256", this.#helloKey).update(role).update(head).digest();
  }

  #derive(peerEphemeral: Uint8Array): StreamKeys {
    const source = this.#ends.role === "source";
    const peer = publicKeyFrom(peerEphemeral);
    const secret = Buffer.concat([
      this.#staticSecret,
      agree(this.#ephemeral.privateKey, peer),
      ...inOrder(
        source,
        agree(this.#ephemeral.privateKey, this.#peerStatic),
        agree(this.#ends.identity.privateKey, peer),
      ),
    ]);
    const transcript = digestOf(this.#context, ...inOrder(source, this.#ephemeral.publicKey, peerEphemeral));
    return { chunks: derive(secret, transcript, "chunks"), credits: derive(secret, transcript, "credits") };
  }
}

/** Puts the source's value first, so that both sides hash and derive in the same order. */
const inOrder = <T>(source: boolean, own: T, peers: T): [T, T] => (source ? [own, peers] : [peers, own]);

/** OpenSSL refuses public keys of low order, whose shared secret would be zero. */
const agree = (privateKey: KeyObject, publicKey: KeyObject): Buffer =>
  diffieHellman({ privateKey, publicKey });

const derive = (secret: Uint8Array, salt: Uint8Array, info: string): Buffer =>
  Buffer.from(hkdfSync("sha256", secret, salt, `${LABEL} ${info}`, 32));

/** Hashes each part with its length in front, so that no two lists of parts give the same bytes. */
function digestOf(...parts: (string | Uint8Array)[]): Buffer {
  const hash = createHash("sha256");
  for (const part of parts) {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(Buffer.byteLength(part));
    hash.update(length).update(part);
  }
  return hash.digest();
}
