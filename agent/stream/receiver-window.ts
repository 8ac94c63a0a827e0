/** Flow control of a migration stream on the receiving side. */

import type { CreditFigures } from "./sender-window.ts";
import { CREDIT_CHUNKS } from "./window-size.ts";

/** Tells the caller how to treat a chunk that has arrived. */
export type Verdict =
  | "next" // call accept
  | "ignore" // a duplicate, or beyond the limit
  | "ask"; // send a credit: there is a gap, or the sender repeats because it has missed the end

/**
 * The receiver's half of the flow control; does no I/O and has no clock. Chunks are accepted in order only;
 * `limit` lets at most `capacity` of them wait for the consumer.
 */
export class ReceiverWindow {
  /** It may change at any time. A limit that has been published stays in force. */
  capacity: number;
  #expected = 0;
  #consumed = 0;
  #ended = false;
  #published = { acknowledged: 0, limit: 0 };
  /**
   * Highest sequence seen beyond the present gap. A chunk at or below it shows that the sender has gone back
   * and that chunks were lost again.
   */
  #gapSeen = -1;
  #resend = false;
  /** The sender has probed while chunks were waiting, so it gets a credit as soon as none is left. */
  #isAwaited = false;

  constructor(capacity: number) {
    this.capacity = capacity;
  }

  get expected(): number {
    return this.#expected;
  }

  /** Number of chunks accepted and not yet consumed. Consuming the last one completes the stream. */
  get waiting(): number {
    return this.#expected - this.#consumed;
  }

  get #limit(): number {
    return Math.max(this.#published.limit, this.#consumed + this.capacity);
  }

  /** True when everything up to the last chunk has been consumed. */
  get complete(): boolean {
    return this.#ended && this.waiting === 0;
  }

  /** Whether `offer` would ignore this chunk because it was accepted before, so that it need not be decrypted. */
  isOld(sequence: number): boolean {
    return !this.#ended && sequence < this.#expected;
  }

  /** Says what to do with a chunk. The caller passes only authenticated chunks. */
  offer(sequence: number): Verdict {
    if (this.#ended) return "ask";
    if (sequence < this.#expected) return "ignore";
    if (sequence >= this.#limit) return "ignore";
    if (sequence === this.#expected) return "next";
    const asks = this.#gapSeen < 0 || sequence <= this.#gapSeen;
    this.#gapSeen = asks ? sequence : Math.max(this.#gapSeen, sequence);
    if (!asks) return "ignore";
    this.#resend = true;
    return "ask";
  }

  /** Accepts the chunk that was offered last. */
  accept(last: boolean): void {
    if (this.#ended) throw new RangeError("a chunk after the last one");
    this.#expected++;
    this.#gapSeen = -1;
    this.#resend = false;
    this.#ended = last;
  }

  /**
   * Handles a probe, which says up to where the sender has transmitted. The caller must always answer it with
   * a credit.
   */
  probe(sequence: number): void {
    this.#isAwaited = true;
    if (this.#ended || sequence <= this.#expected) return;
    this.#resend = true;
    this.#gapSeen = Math.max(this.#gapSeen, sequence - 1);
  }

  consume(): void {
    if (this.waiting <= 0) throw new RangeError("nothing to consume");
    this.#consumed++;
  }

  /** Whether enough has changed that the sender should get a credit without having asked. */
  get creditDue(): boolean {
    if (this.complete || (this.#isAwaited && this.waiting === 0)) return true;
    const step = Math.max(1, Math.min(CREDIT_CHUNKS, this.capacity >> 2));
    return (
      this.#limit - this.#published.limit >= step || this.#expected - this.#published.acknowledged >= step
    );
  }

  /** Returns the credit to publish now, and records it as published. */
  credit(): CreditFigures {
    this.#isAwaited &&= this.waiting > 0;
    const credit = {
      acknowledged: this.#expected,
      consumed: this.#consumed,
      limit: this.#limit,
      resend: this.#resend,
      complete: this.complete,
    };
    this.#published = { acknowledged: credit.acknowledged, limit: credit.limit };
    this.#resend = false;
    return credit;
  }
}
