/**
 * Reads a container's log once for all who follow it. The feed keeps the newest part of the log and waits for
 * nobody. A follower that is slower than the container finds that its place is no longer kept, and reads by
 * itself until it has caught up.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { LineState } from "./log-lines.ts";
import type { LogPiece } from "./log-source.ts";

/** Size of the part of the log that is kept. Followers may be this far behind each other. */
const KEPT_BYTES = 2 ** 20;
/** A piece is given out at once when it has this many bytes. */
const FULL_PIECE_BYTES = 64 * 1024;
/**
 * The time for which output is gathered into a piece grows by this with each follower. Each follower gets a
 * message for each piece, and a message costs more than its content.
 */
const GATHER_MS_EACH = 1;
const MAX_GATHER_MS = 250;
/** Rough size of a piece in memory, beside its data. */
const PIECE_BYTES = 512;

/** The lines of a piece, parsed once for all followers that reach the piece in the same state. */
export interface Reading {
  readonly before: LineState;
  readonly responses: readonly LogsResponse[];
  readonly after: LineState;
}

export interface FeedPiece extends LogPiece {
  /** Offset at which the piece before it ended. It is lower than `offset` where bytes are missing in between. */
  readonly from: number;
  /** The text with times (true) and without (false). */
  readonly readings: Map<boolean, Reading>;
}

export class LogFeed {
  readonly #pieces: FeedPiece[] = [];
  #keptBytes = 0;
  /** Offset from which on the log is kept; undefined until the agent has said where the log ends. */
  #from: number | undefined;
  #end = 0;
  #isOver = false;
  #failure: GodwitError | undefined;
  readonly #waiting = new Set<() => void>();
  /** Output that becomes the next piece. */
  #gathered: Buffer[] = [];
  #gatheredBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #gaveOutAtMs = -Infinity;
  followers = 0;

  /** Reads `pieces` to their end, whether or not anybody follows. */
  async run(pieces: AsyncIterable<LogPiece>): Promise<void> {
    try {
      for await (const piece of pieces) this.#take(piece);
    } catch (error) {
      this.#failure = GodwitError.from(error);
    }
    this.#giveOut();
    this.#isOver = true;
    this.#wake();
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Resolves with the offset at which the log ends, once everything that is written after it will arrive here. */
  async begun(signal: AbortSignal): Promise<number> {
    while (this.#from === undefined && !this.#isOver && !signal.aborted) await this.#change(signal);
    if (this.#from === undefined && this.#failure !== undefined) throw this.#failure;
    return this.#end;
  }

  /** Returns how many bytes after `offset` are no longer kept. */
  lacks(offset: number): number {
    return Math.max(0, (this.#from ?? 0) - offset);
  }

  /**
   * Returns the piece that continues after `offset`, once there is one; it may begin before `offset`. Returns
   * undefined when the log is over, when `signal` aborts, or when the feed no longer has that part.
   */
  async after(offset: number, signal: AbortSignal): Promise<FeedPiece | undefined> {
    while (!signal.aborted && this.lacks(offset) === 0) {
      if (offset < this.#end) {
        // The search begins at the end, because nearly all followers want the newest piece.
        return this.#pieces.findLast(({ from }) => from <= offset);
      }
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#isOver) return undefined;
      await this.#change(signal);
    }
    return undefined;
  }

  #take({ data, hole, offset }: LogPiece): void {
    if (this.#from === undefined) {
      this.#from = offset;
      this.#end = offset;
      this.#wake();
    }
    if (data.length === 0) return;
    if (hole) {
      this.#giveOut();
      this.#keep({ offset, data: Buffer.from(data), hole });
      return;
    }
    // The data is copied: it is a part of a larger buffer from the network, which would be kept as a whole.
    this.#gathered.push(Buffer.from(data));
    this.#gatheredBytes += data.length;
    const waitMs =
      this.#gaveOutAtMs + Math.min(MAX_GATHER_MS, this.followers * GATHER_MS_EACH) - performance.now();
    if (waitMs <= 0 || this.#gatheredBytes >= FULL_PIECE_BYTES) this.#giveOut();
    else this.#timer ??= setTimeout(() => this.#giveOut(), waitMs);
  }

  #giveOut(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#gaveOutAtMs = performance.now();
    if (this.#gathered.length === 0) return;
    const data = Buffer.concat(this.#gathered);
    this.#gathered = [];
    this.#gatheredBytes = 0;
    this.#keep({ offset: this.#end, data, hole: false });
  }

  #keep(piece: LogPiece): void {
    this.#pieces.push({ ...piece, from: this.#end, readings: new Map() });
    this.#end = piece.offset + piece.data.length;
    this.#keptBytes += piece.data.length + PIECE_BYTES;
    while (this.#keptBytes > KEPT_BYTES && this.#pieces.length > 1) {
      this.#keptBytes -= (this.#pieces.shift()?.data.length ?? 0) + PIECE_BYTES;
      this.#from = this.#pieces[0]?.from ?? this.#end;
    }
    this.#wake();
  }

  #wake(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const wake of waiting) wake();
  }

  async #change(signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const wake = (): void => resolve();
    this.#waiting.add(wake);
    signal.addEventListener("abort", wake, { once: true });
    await promise;
    signal.removeEventListener("abort", wake);
    this.#waiting.delete(wake);
  }
}

/** The feeds of all containers whose logs are followed. */
export class LogFeeds {
  readonly #feeds = new Map<string, { readonly feed: LogFeed; readonly stop: AbortController }>();

  /**
   * Joins the container's feed, which `begin` starts if there is none. The feed ends when its
   * last follower has left.
   */
  join(id: string, begin: (signal: AbortSignal) => AsyncIterable<LogPiece>): Disposable & { feed: LogFeed } {
    let shared = this.#feeds.get(id);
    if (shared === undefined || shared.feed.isOver) {
      const stop = new AbortController();
      shared = { feed: new LogFeed(), stop };
      this.#feeds.set(id, shared);
      void shared.feed.run(begin(stop.signal));
    }
    const joined = shared;
    const { feed } = joined;
    feed.followers += 1;
    return {
      feed,
      [Symbol.dispose]: () => {
        feed.followers -= 1;
        if (feed.followers > 0) return;
        joined.stop.abort();
        if (this.#feeds.get(id) === joined) this.#feeds.delete(id);
      },
    };
  }
}
