/** Limits how many callers do something at once. The others wait, first come, first served. */

/** A slot under the limit. Dispose of it when the work is done, so that the next caller gets its turn. */
export interface Turn extends Disposable {
  readonly waitedMs: number;
}

export class ConcurrencyLimit {
  readonly #places: number;
  readonly #patienceMs: number;
  readonly #waiting = new Set<() => void>();
  #taken = 0;

  /**
   * @param patienceMs longest wait; a caller that has waited this long gets its turn although the limit is
   * reached. By default, callers wait as long as necessary
   */
  constructor(places: number, patienceMs = Infinity) {
    this.#places = places;
    this.#patienceMs = patienceMs;
  }

  /** Waits for a slot. Rejects with the signal's reason once that is aborted. */
  async take(signal: AbortSignal): Promise<Turn> {
    signal.throwIfAborted();
    const beganAt = performance.now();
    if (this.#taken < this.#places) this.#taken += 1;
    else await this.#awaitTurn(signal);
    let isOver = false;
    const giveBack = (): void => {
      if (!isOver) this.#giveBack();
      isOver = true;
    };
    return { waitedMs: performance.now() - beganAt, [Symbol.dispose]: giveBack };
  }

  /** Resolves once a slot has been taken for the caller. */
  async #awaitTurn(signal: AbortSignal): Promise<void> {
    const turn = Promise.withResolvers<void>();
    this.#waiting.add(turn.resolve);
    const giveUp = (): void => {
      if (this.#waiting.delete(turn.resolve)) turn.reject(signal.reason);
    };
    const goOn = (): void => {
      if (!this.#waiting.delete(turn.resolve)) return;
      this.#taken += 1;
      turn.resolve();
    };
    signal.addEventListener("abort", giveUp, { once: true });
    const timer = this.#patienceMs === Infinity ? undefined : setTimeout(goOn, this.#patienceMs);
    try {
      await turn.promise;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", giveUp);
    }
  }

  #giveBack(): void {
    const [next] = this.#waiting;
    if (next === undefined || this.#taken > this.#places) {
      this.#taken -= 1;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
