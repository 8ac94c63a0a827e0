/** Flow control of a migration stream on the sending side. */

import { CHUNK_BYTES } from "./frames.ts";
import { type Amount, type Departure, LEAST_CHUNKS, MOST_CHUNKS, WindowSize } from "./window-size.ts";

/** The numbers of a Credit, not yet validated. */
export interface CreditFigures {
  readonly acknowledged: number;
  readonly limit: number;
  readonly resend: boolean;
  readonly complete: boolean;
  readonly consumed?: number | undefined;
  /** When the probe was sent that this credit answers. */
  readonly echo?: number | undefined;
}

/**
 * Number of chunks that may be in flight after a loss; it grows again as chunks arrive. If the whole window
 * were sent again for each lost chunk, a network that keeps losing some would get many times the original
 * traffic, and what it cannot take yet would fill this process's memory.
 */
const AFTER_LOSS = 4;
/** The receiver is asked for this multiple of the window, because a request takes a round trip, in which the window grows. */
const ASK_AHEAD = 1.5;

interface Held<T> {
  readonly chunk: T;
  /** The number of bytes of all chunks before it. */
  readonly offset: number;
  /** Undefined unless it was transmitted exactly once, and on the present way. */
  departure?: Departure | undefined;
}

/**
 * The sender's half of the flow control; does no I/O and has no clock. It tracks which chunks are held, which
 * may be transmitted next, and what a credit changes. Chunks are held from `add` until they are acknowledged,
 * as many as window-size.ts says. After a loss the sender goes back to the first chunk that was not
 * acknowledged: NATS keeps the order of one connection, so a gap means that everything in flight behind it
 * was dropped too or will be asked for again.
 */
export class SenderWindow<T> {
  readonly #least: number;
  readonly #size: WindowSize;
  readonly #held = new Map<number, Held<T>>();
  /** The limit that the host and the way set to the window's growth. */
  most: Amount = { chunks: MOST_CHUNKS, bytes: Infinity };
  #addedBytes = 0;
  #acknowledged = 0;
  #consumed = 0;
  #limit = 0;
  /** Sequence of the next chunk to transmit, from `#acknowledged` to `#added`. */
  #cursor = 0;
  /** Highest sequence ever transmitted, plus one. */
  #transmitted = 0;
  #added = 0;
  #ended = false;
  #complete = false;
  #hasEcho = false;
  /** Number of chunks that may be in flight since the last loss. */
  #pace = Infinity;

  constructor(leastChunks: number) {
    this.#least = leastChunks;
    this.#size = new WindowSize(leastChunks);
  }

  /** Undefined until a probe has been echoed. A chunk may take much longer than a round trip, on a slow link. */
  get roundTripMs(): number | undefined {
    return this.#hasEcho ? this.#size.roundTripMs : undefined;
  }

  /** Number of chunks that would fill the link. */
  get wantedChunks(): number {
    return this.#size.wanted.chunks;
  }

  /** Number of chunks that the receiver is to allow. It changes in large steps, because each takes a probe. */
  get askedChunks(): number {
    const chunks = Math.min(this.wantedChunks, this.most.chunks);
    return chunks <= LEAST_CHUNKS
      ? LEAST_CHUNKS
      : Math.ceil((chunks * ASK_AHEAD) / LEAST_CHUNKS) * LEAST_CHUNKS;
  }

  /** Sequence that the next added chunk will get. */
  get next(): number {
    return this.#added;
  }

  get cursor(): number {
    return this.#cursor;
  }

  /** All chunks below this sequence have arrived. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** True once the receiver has confirmed that it took in the last chunk. */
  get complete(): boolean {
    return this.#complete;
  }

  /** Number of chunks that may be added now. */
  get room(): number {
    return this.#ended ? 0 : this.#roomAt(this.#added);
  }

  /** True when the link or the receiver sets the pace, and not the sender. */
  get isNearlyFull(): boolean {
    return 3 * this.#roomAt(this.#added) <= this.#added - this.#acknowledged;
  }

  /** Returns how many chunks fit into the window from this sequence on, even if they do not compress. */
  #roomAt(sequence: number): number {
    const { wanted } = this.#size;
    const chunks = sequence - this.#acknowledged;
    const bytes = this.#offsetOf(sequence) - this.#offsetOf(this.#acknowledged);
    const grown = Math.min(
      Math.min(wanted.chunks, this.most.chunks) - chunks,
      Math.floor((Math.min(wanted.bytes, this.most.bytes) - bytes) / CHUNK_BYTES),
    );
    return Math.max(0, this.#least - chunks, grown);
  }

  #offsetOf(sequence: number): number {
    return this.#held.get(sequence)?.offset ?? this.#addedBytes;
  }

  /** True when everything that was added has been transmitted. */
  get isTransmitted(): boolean {
    return this.#cursor === this.#added;
  }

  /** True when the receiver would take more, but a loss or a shrunken window requires an acknowledgement first. */
  get isHeldBack(): boolean {
    return this.#cursor < this.#added && this.#cursor < this.#limit && this.#isPaced;
  }

  get #isPaced(): boolean {
    return this.#cursor >= this.#acknowledged + this.#pace || this.#roomAt(this.#cursor) === 0;
  }

  /** True when the receiver has taken all chunks that were added; it may still be processing the last one. */
  get isDrained(): boolean {
    return this.#acknowledged === this.#added && this.#consumed === this.#added;
  }

  /** Call this only for a chunk that had `room` when it was begun. The window may have shrunk since. */
  add(chunk: T, bytes: number, last: boolean): void {
    if (this.#ended) throw new RangeError("a chunk after the last one");
    this.#held.set(this.#added++, { chunk, offset: this.#addedBytes });
    this.#addedBytes += bytes;
    this.#ended = last;
  }

  /** Returns the next chunk that may be transmitted now, if any, and advances past it. */
  take(nowMs: number): { readonly chunk: T; readonly again: boolean } | undefined {
    if (this.#cursor >= this.#added || this.#cursor >= this.#limit || this.#isPaced) return undefined;
    const held = this.#held.get(this.#cursor);
    if (held === undefined) throw new RangeError(`chunk ${this.#cursor} is not held`);
    const again = this.#cursor < this.#transmitted;
    held.departure = again ? undefined : this.#size.departure(nowMs, this.isNearlyFull);
    this.#cursor++;
    this.#transmitted = Math.max(this.#transmitted, this.#cursor);
    return { chunk: held.chunk, again };
  }

  /** Call this when the stream takes another way, whose rate and delay are not known yet. */
  changedWay(): void {
    this.#size.forget();
    this.#hasEcho = false;
    for (const held of this.#held.values()) held.departure = undefined;
  }

  /**
   * Applies a credit and returns the chunks that need no longer be held. Credits may be lost, repeated or
   * late: an old one changes nothing, and one that this stream cannot have caused is ignored.
   */
  credit(credit: CreditFigures, nowMs: number): T[] {
    const { acknowledged, echo = NaN, limit } = credit;
    if (echo >= 0 && echo < nowMs) {
      this.#size.answered(nowMs - echo);
      this.#hasEcho = true;
    }
    if (!Number.isSafeInteger(acknowledged) || !Number.isSafeInteger(limit)) return [];
    if (acknowledged < this.#acknowledged || acknowledged > this.#transmitted || limit < acknowledged)
      return [];
    const bytes = this.#offsetOf(acknowledged) - this.#offsetOf(this.#acknowledged);
    const newest = this.#held.get(acknowledged - 1)?.departure;
    this.#size.delivered({ chunks: acknowledged - this.#acknowledged, bytes }, newest, nowMs);
    const released: T[] = [];
    for (let sequence = this.#acknowledged; sequence < acknowledged; sequence++) {
      const held = this.#held.get(sequence);
      if (held !== undefined) released.push(held.chunk);
      this.#held.delete(sequence);
    }
    this.#pace = credit.resend ? AFTER_LOSS : this.#pace + acknowledged - this.#acknowledged;
    this.#acknowledged = acknowledged;
    this.#consumed = Math.min(acknowledged, Math.max(this.#consumed, credit.consumed ?? acknowledged));
    this.#limit = Math.max(this.#limit, limit);
    this.#cursor = credit.resend ? acknowledged : Math.max(this.#cursor, acknowledged);
    if (credit.complete && this.#ended && acknowledged === this.#added) this.#complete = true;
    return released;
  }
}
