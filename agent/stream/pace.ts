/** Says when a stream may send its next chunk. Does no I/O and has no clock of its own. */

import { TokenBucket } from "./token-bucket.ts";

/** Largest burst of a stream with a rate limit, as the time that it takes at that rate. */
const BURST_MS = 50;
/**
 * A stream that yields to a blackout is throttled to this share of the link, clamped to the rates below, so that no
 * queue forms and the CPUs are free. It does not stop, because a blackout may be long.
 */
const GIVING_WAY_SHARE = 1 / 16;
const GIVING_WAY_RATES = { least: 256 * 1024, most: 4 * 1024 * 1024 };

/** "urgent": the stream carries a blackout's bytes. "giving way": another stream of one of its hosts does. */
export type Precedence = "urgent" | "usual" | "giving way";

const bucketFor = (rate: number): TokenBucket => new TokenBucket(rate, Math.max(1, (rate * BURST_MS) / 1000));

export class Pace {
  readonly #cap: TokenBucket | undefined;
  #givingWay: TokenBucket | undefined;
  #isUrgent = false;

  /** @param capBytesPerSecond 0 means no limit */
  constructor(capBytesPerSecond: number) {
    if (capBytesPerSecond > 0) this.#cap = bucketFor(capBytesPerSecond);
  }

  /** @param linkMsPerByte undefined if it is not known */
  set(precedence: Precedence, linkMsPerByte = 0): void {
    this.#isUrgent = precedence === "urgent";
    const { least, most } = GIVING_WAY_RATES;
    const rate = Math.max(least, Math.min(most, (1000 / linkMsPerByte) * GIVING_WAY_SHARE));
    this.#givingWay = precedence === "giving way" ? (this.#givingWay ?? bucketFor(rate)) : undefined;
  }

  /** Milliseconds until a chunk may be sent; 0 means now. */
  waitMs(nowMs: number): number {
    return this.#isUrgent ? 0 : Math.max(this.#cap?.waitMs(nowMs) ?? 0, this.#givingWay?.waitMs(nowMs) ?? 0);
  }

  spend(bytes: number, nowMs: number): void {
    if (this.#isUrgent) return;
    this.#cap?.spend(bytes, nowMs);
    this.#givingWay?.spend(bytes, nowMs);
  }
}
