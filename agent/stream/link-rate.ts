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
  readonly #capacity: number;
  readonly #capMsPerByte: number;
  #sinceMs = 0;
  #chunks = 0;
  #bytes = 0;
  /** Undefined until something has been acknowledged. */
  #msPerByte: number | undefined;
  #isCapped = true;

  /**
   * @param capacity number of chunks that may be in flight
   * @param capBytesPerSecond rate limit of the stream; 0 means no limit
   */
  constructor(capacity: number, capBytesPerSecond = 0) {
    this.#capacity = capacity;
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

  /** Bytes handed to the link and not yet acknowledged. */
  get backlogBytes(): number {
    return this.#bytes;
  }

  entered(bytes: number, nowMs: number): void {
    if (this.#chunks === 0) this.#sinceMs = nowMs;
    this.#chunks += 1;
    this.#bytes += bytes;
  }

  acknowledged(chunks: number, bytes: number, nowMs: number): void {
    if (chunks === 0 || bytes === 0) return;
    const isFull = this.#chunks >= this.#capacity * 0.75;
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
