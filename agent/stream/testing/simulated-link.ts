/** Runs the flow control of streams over a link with a rate, a delay and one queue without limit, in simulated time. For tests. */

import { CHUNK_BYTES } from "../frames.ts";
import { ReceiverWindow } from "../receiver-window.ts";
import { SenderWindow } from "../sender-window.ts";
import { type WindowShare, WindowShares } from "../window-shares.ts";
import { LEAST_CHUNKS } from "../window-size.ts";

export class SimulatedLink {
  nowMs = 0;
  bytesPerMs: number;
  readonly roundTripMs: number;
  readonly windows = { sending: new WindowShares(), receiving: new WindowShares() };
  /** The longest queue since this was last set to 0. */
  mostQueuedBytes = 0;
  #freeAtMs = 0;
  /** Sorted by time. */
  readonly #events: { readonly atMs: number; readonly action: () => void }[] = [];

  constructor(bytesPerMs: number, roundTripMs: number) {
    this.bytesPerMs = bytesPerMs;
    this.roundTripMs = roundTripMs;
  }

  at(atMs: number, action: () => void): void {
    this.#events.splice(this.#events.findLastIndex((event) => event.atMs <= atMs) + 1, 0, { atMs, action });
  }

  send(bytes: number, arrived: () => void): void {
    this.#freeAtMs = Math.max(this.#freeAtMs, this.nowMs) + bytes / this.bytesPerMs;
    const queuedMs = this.#freeAtMs - this.nowMs;
    this.mostQueuedBytes = Math.max(this.mostQueuedBytes, queuedMs * this.bytesPerMs);
    this.at(this.#freeAtMs + this.roundTripMs / 2, arrived);
  }

  run(ms: number): void {
    const endMs = this.nowMs + ms;
    for (let next = this.#events[0]; next !== undefined && next.atMs <= endMs; next = this.#events[0]) {
      this.#events.shift();
      this.nowMs = next.atMs;
      next.action();
    }
    this.nowMs = endMs;
  }
}

export interface StreamTerms {
  readonly leastChunks?: number;
  /** The limit of the line. */
  readonly mostBytes?: number;
  /** A receiver of 0.4 ignores what the sender asks for. */
  readonly isReceiverOld?: boolean;
  /** The time that the receiver's caller takes for a chunk. */
  readonly consumeMs?: number;
}

/** Connects the two windows as sender.ts and receiver.ts do, for a sender that always has more to send. */
export class SimulatedStream {
  readonly sender: SenderWindow<number>;
  readonly receiver = new ReceiverWindow(LEAST_CHUNKS);
  /** The size of the next chunks after compression. */
  chunkBytes = CHUNK_BYTES;
  isPaused = false;
  consumedBytes = 0;
  readonly #link: SimulatedLink;
  readonly #terms: StreamTerms;
  readonly #shares: Readonly<Record<"sending" | "receiving", WindowShare>>;
  readonly #asked = { sent: LEAST_CHUNKS, heard: 0 };
  #busyUntilMs = 0;

  constructor(link: SimulatedLink, terms: StreamTerms = {}) {
    this.#link = link;
    this.#terms = terms;
    this.#shares = { sending: link.windows.sending.join(), receiving: link.windows.receiving.join() };
    this.sender = new SenderWindow(terms.leastChunks ?? LEAST_CHUNKS);
    this.probe();
  }

  /** The chunks that take memory on the sender's host. */
  get heldChunks(): number {
    return this.sender.next - this.sender.acknowledged;
  }

  probe(): void {
    const [sequence, asked] = [this.sender.cursor, (this.#asked.sent = this.sender.askedChunks)];
    const stamp = this.#link.nowMs;
    this.#link.send(0, () => {
      if (this.#terms.isReceiverOld !== true) this.#asked.heard = asked;
      this.receiver.probe(sequence);
      this.#credit(this.#terms.isReceiverOld === true ? undefined : stamp);
    });
  }

  #credit(echo?: number): void {
    const [link, sender] = [this.#link, this.sender];
    this.receiver.capacity = this.#shares.receiving.claim(this.#asked.heard);
    const credit = { ...this.receiver.credit(), echo };
    link.at(link.nowMs + link.roundTripMs / 2, () => {
      sender.credit(credit, link.nowMs);
      const chunks = this.#shares.sending.claim(sender.wantedChunks);
      sender.most = { chunks, bytes: this.#terms.mostBytes ?? Infinity };
      if (sender.askedChunks !== this.#asked.sent) this.probe();
      this.#transmit();
      while (sender.room > 0 && !this.isPaused) {
        sender.add(this.chunkBytes, this.chunkBytes, false);
        this.#transmit();
      }
    });
  }

  #transmit(): void {
    for (;;) {
      const sequence = this.sender.cursor;
      const taken = this.sender.take(this.#link.nowMs);
      if (taken === undefined) return;
      this.#link.send(taken.chunk, () => this.#arrive(sequence, taken.chunk));
    }
  }

  #arrive(sequence: number, bytes: number): void {
    const [link, receiver] = [this.#link, this.receiver];
    if (receiver.offer(sequence) !== "next") throw new Error(`chunk ${sequence} was dropped`);
    receiver.accept(false);
    if (receiver.creditDue) this.#credit();
    this.#busyUntilMs = Math.max(this.#busyUntilMs, link.nowMs) + (this.#terms.consumeMs ?? 0);
    link.at(this.#busyUntilMs, () => {
      receiver.consume();
      this.consumedBytes += bytes;
      if (receiver.creditDue) this.#credit();
    });
  }
}
