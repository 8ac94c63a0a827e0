/** Estimates how fast the link of a migration stream is. */

/** Weight of a new sample while the link is the bottleneck. */
const WEIGHT = 0.3;
/** Factor applied to the estimate for each acknowledgement that shows that the link could take more. */
const PROBE = 0.85;
/**
 * Lower limit of the estimate, for 1 GB/s: NATS and the cipher get no more out of one core at either end,
 * however fast the link is.
 */
const MIN_MS_PER_BYTE = 1000 / 1e9;

/**
 * Estimates the time that the link takes for a byte from the acknowledgements. Does no I/O and has no clock
 * of its own.
 *
 * While the window is nearly full, the link (or the receiver) is the bottleneck, and the time between two
 * acknowledgements is what the acknowledged bytes took. Otherwise that time is mostly the sender's own and
 * only an upper bound. The estimate then falls step by step, until the data that is sent because of it fills
 * the window, or until it no longer matters.
 */
export class LinkRate {
  readonly #capMsPerByte: number;
  #sinceMs = 0;
  #chunks = 0;
  #bytes = 0;
  /** Undefined until something has been acknowledged. */
  #msPerByte: number | undefined;
  #isCapped = true;

  /** @param capBytesPerSecond rate limit of the stream; 0 means no limit */
  constructor(capBytesPerSecond = 0) {
    this.#capMsPerByte = capBytesPerSecond === 0 ? 0 : 1000 / capBytesPerSecond;
  }

  get msPerByte(): number | undefined {
    return this.#msPerByte;
  }

  /** A measurement under a rate limit says nothing about the link without it, and the other way round. */
  set isCapped(isCapped: boolean) {
    if (isCapped !== this.#isCapped && this.#capMsPerByte > 0) this.#msPerByte = undefined;
    this.#isCapped = isCapped;
  }

  get #least(): number {
    return Math.max(MIN_MS_PER_BYTE, this.#isCapped ? this.#capMsPerByte : 0);
  }

  /** Returns the bytes that queue for the link: those that are not acknowledged, without what the link itself holds. */
  backlogBytes(roundTripMs = 0): number {
    return Math.max(0, this.#bytes - roundTripMs / (this.#msPerByte ?? Infinity));
  }

  entered(bytes: number, nowMs: number): void {
    if (this.#chunks === 0) this.#sinceMs = nowMs;
    this.#chunks += 1;
    this.#bytes += bytes;
  }

  /** @param isFull whether the window was nearly full */
  acknowledged(chunks: number, bytes: number, nowMs: number, isFull: boolean): void {
    if (chunks === 0 || bytes === 0) return;
    const sample = Math.max(this.#least, (nowMs - this.#sinceMs) / bytes);
    const known = this.#msPerByte;
    if (known === undefined) this.#msPerByte = sample;
    else if (isFull) this.#msPerByte = known + (sample - known) * WEIGHT;
    else this.#msPerByte = Math.max(this.#least, Math.min(known, sample) * PROBE);
    this.#sinceMs = nowMs;
    this.#chunks = Math.max(0, this.#chunks - chunks);
    this.#bytes = this.#chunks === 0 ? 0 : Math.max(0, this.#bytes - bytes);
  }
}
