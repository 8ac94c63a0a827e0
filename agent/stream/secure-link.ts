/**
 * Encrypted link between the two ends of a migration stream: handshake, sealed messages, and rejection of
 * forged ones.
 */

import { GodwitError } from "../../shared/error.ts";
import { ChunkBuffers } from "./chunk-buffers.ts";
import type { Clock } from "./clock.ts";
import { Handshake, HELLO_KIND, type StreamEnds } from "./handshake.ts";
import { type Line, Link } from "./link.ts";
import { Opener, readSealed, SealedKind, Sealer, type SealedMessage } from "./sealing.ts";
import type { StreamHost } from "./stream-host.ts";

/** How long to wait for the real peer while somebody without its key answers in its name. */
const IMPOSTOR_PATIENCE_MS = 10_000;
const SMALL_BYTES = 8 * 1024;

interface SecureLinkListener {
  /** Called once; from then on messages can be sealed and opened. */
  established(sealer: Sealer): void;
  /** Receives a chunk that is still sealed, in memory of `buffers`. */
  chunk(message: SealedMessage, opener: Opener): void;
  /** Receives a credit or control message that is authentic and newer than all earlier ones of its kind. */
  small(kind: SealedKind, content: Uint8Array): void;
  /** See LinkListener. */
  interrupted(): void;
  changedLine?(): void;
  closed(error: GodwitError): void;
}

/**
 * A Link whose messages only its two ends can read and write. Messages that others publish on its subjects
 * are dropped as if they had been lost on the way. Except for chunks, this also applies to messages that are
 * repeated or arrive after a later one.
 */
export class SecureLink implements Disposable {
  readonly #ends: StreamEnds;
  readonly #handshake: Handshake;
  readonly #clock: Clock;
  readonly #listener: SecureLinkListener;
  readonly link: Link;
  readonly buffers = new ChunkBuffers();
  #sealer: Sealer | undefined;
  #opener: Opener | undefined;
  #impostorSinceMs: number | undefined;
  #nextNumber = 0;
  #isClosed = false;
  readonly #heardNumber = new Map<SealedKind, number>();
  /** Bytes on the wire, including hellos; those received also include messages from strangers. */
  sentBytes = 0;
  receivedBytes = 0;

  /** The peer need not be there yet. */
  constructor(host: StreamHost, ends: StreamEnds, clock: Clock, listener: SecureLinkListener) {
    this.#ends = ends;
    this.#handshake = new Handshake(ends);
    this.#clock = clock;
    this.#listener = listener;
    this.link = new Link(host, ends, clock, {
      room: (bytes) => this.buffers.take(bytes),
      message: (bytes, line) => this.#hear(bytes, line),
      interrupted: () => (this.established ? listener.interrupted() : this.#greet()),
      changedLine: () => listener.changedLine?.(),
      closed: (error) => listener.closed(error),
    });
    this.#greet();
  }

  get established(): boolean {
    return this.#sealer !== undefined;
  }

  /**
   * Repeats the hello until the handshake is done, as a hello may be lost. Call it periodically.
   * @throws GodwitError `refused` when only others have answered in the peer's name for too long
   */
  tick(): void {
    if (this.established) return;
    if (
      this.#impostorSinceMs !== undefined &&
      this.#clock.nowMs() - this.#impostorSinceMs >= IMPOSTOR_PATIENCE_MS
    )
      throw new GodwitError(
        "refused",
        `the host that answers as ${this.#ends.peerNode} does not have the stream key that the cluster knows for that node: check the log of its agent`,
      );
    this.#greet();
  }

  publish(message: Uint8Array): void {
    this.sentBytes += message.byteLength;
    this.link.publish(message);
  }

  /** Sends nothing before the handshake is done: there is no peer yet that needs the message. */
  publishSmall(kind: SealedKind, content: Uint8Array, { isLast = false } = {}): void {
    const message = this.#sealer?.seal(kind, this.#nextNumber++, content);
    if (message === undefined) return;
    this.sentBytes += message.byteLength;
    if (isLast) this.link.publishLast(message);
    else this.link.publish(message);
  }

  #greet(): void {
    this.publish(this.#handshake.hello(this.established));
  }

  #hear(bytes: Uint8Array, line: Line): void {
    if (this.#isClosed) return;
    this.receivedBytes += bytes.byteLength;
    if (bytes[0] === HELLO_KIND) {
      this.#hearHello(bytes);
      return;
    }
    const message = readSealed(bytes);
    if (message === undefined || this.#opener === undefined) return;
    const { kind, number } = message;
    if (kind === SealedKind.chunk) {
      this.#listener.chunk(message, this.#opener);
      return;
    }
    if (number <= (this.#heardNumber.get(kind) ?? -1) || bytes.byteLength > SMALL_BYTES) return;
    const content = this.#opener.open(message);
    if (content === undefined) return;
    this.#heardNumber.set(kind, number);
    this.link.heard(line);
    this.#listener.small(kind, content);
  }

  #hearHello(bytes: Uint8Array): void {
    const hello = this.#handshake.hear(bytes);
    if (hello === undefined) {
      this.#impostorSinceMs ??= this.#clock.nowMs();
      return;
    }
    const source = this.#ends.role === "source";
    const isFirst = !this.established;
    const sealer = (this.#sealer ??= new Sealer(source ? hello.keys.chunks : hello.keys.credits));
    this.#opener ??= new Opener(source ? hello.keys.credits : hello.keys.chunks);
    if (!hello.confirmed) this.#greet();
    if (isFirst) this.#listener.established(sealer);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    this.link[Symbol.dispose]();
    this.buffers.clear();
  }
}
