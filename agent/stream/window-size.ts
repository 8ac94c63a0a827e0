/** Says how much a stream may have in flight, so that it fills its link. Does no I/O and has no clock of its own. */

import { CHUNK_BYTES } from "./frames.ts";

/** Every stream may have this many chunks in flight. That fills a link without delay, and an agent of 0.4 allows no more. */
export const LEAST_CHUNKS = 16;
/** The windows of a host's streams in one direction grow to this many chunks together. 10 Gbit/s at 40 ms take half of it. */
export const MOST_CHUNKS = 256;
/** A receiver sends a credit for this many chunks. */
export const CREDIT_CHUNKS = 4;
/** A window holds this multiple of what the link holds. The surplus finds out whether the link takes more, and else queues. */
const GAIN = 1.25;
/** It also holds the chunks that have arrived and wait for their credit, and those that are being made. */
const SPARE_CHUNKS = 2 * CREDIT_CHUNKS;
/** No two hosts are farther apart. A longer round trip is a queue behind other streams, and a larger window would add to it. */
const LONGEST_ROUND_TRIP_MS = 500;

/**
 * Both measures limit a window. Each chunk takes memory on both hosts, however well it compresses, and only its
 * compressed bytes take time on the link.
 */
export interface Amount {
  readonly chunks: number;
  readonly bytes: number;
}

/** The state of the stream when a chunk was transmitted. */
export interface Departure {
  readonly atMs: number;
  readonly delivered: Amount;
  /** The window held the sender back. Otherwise the chunk says little about the link: the sender had no more to send. */
  readonly wasFull: boolean;
}

/**
 * Measures what the link holds, its bandwidth-delay product: the delivery rate during a chunk's round trip, times the
 * shortest round trip. A queue lengthens the round trip and leaves the rate as it is, so it does not enlarge the window.
 */
export class WindowSize {
  readonly #least: number;
  #delivered: Amount = { chunks: 0, bytes: 0 };
  #onLink: Amount = { chunks: 0, bytes: 0 };
  #roundTripMs: number | undefined;

  constructor(leastChunks: number) {
    this.#least = leastChunks;
  }

  /** The shortest time from a chunk or a probe to its credit. Undefined before the first. */
  get roundTripMs(): number | undefined {
    return this.#roundTripMs;
  }

  answered(tookMs: number): number {
    return (this.#roundTripMs = Math.min(this.#roundTripMs ?? Infinity, tookMs));
  }

  get wanted(): Amount {
    const sized = (chunks: number): number =>
      Math.max(this.#least, Math.min(this.#least, SPARE_CHUNKS) + Math.floor(GAIN * chunks));
    const { bytes, chunks } = this.#onLink;
    return { chunks: sized(chunks), bytes: sized(bytes / CHUNK_BYTES) * CHUNK_BYTES };
  }

  departure(atMs: number, wasFull: boolean): Departure {
    return { atMs, delivered: this.#delivered, wasFull };
  }

  /** @param newest that of the last of these chunks; undefined if it is not known which transmission has arrived */
  delivered({ bytes, chunks }: Amount, newest: Departure | undefined, nowMs: number): void {
    this.#delivered = { chunks: this.#delivered.chunks + chunks, bytes: this.#delivered.bytes + bytes };
    if (newest === undefined || nowMs <= newest.atMs) return;
    const tookMs = nowMs - newest.atMs;
    const share = Math.min(this.answered(tookMs), LONGEST_ROUND_TRIP_MS) / tookMs;
    // The estimate rises at once, and falls in the course of a window, so that one late credit changes little.
    const fall = newest.wasFull
      ? Math.min(1, Math.max(chunks / this.wanted.chunks, bytes / this.wanted.bytes))
      : 0;
    const follow = (measure: keyof Amount): number => {
      const known = this.#onLink[measure];
      const seen = (this.#delivered[measure] - newest.delivered[measure]) * share;
      return Math.max(seen, known + (seen - known) * fall);
    };
    this.#onLink = { chunks: follow("chunks"), bytes: follow("bytes") };
  }

  /** Call this when the stream takes another way. */
  forget(): void {
    this.#onLink = { chunks: 0, bytes: 0 };
    this.#roundTripMs = undefined;
  }
}
