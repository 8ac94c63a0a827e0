/** Knows whether clients are waiting for a container that leaves this host or arrives here. */

/** Periodic tasks are delayed by at most this, however long blackouts last and however they overlap. */
const LONGEST_MS = 2_000;

/**
 * Keeps periodic tasks out of blackouts. Starting a program blocks the agent for about 10 ms, which clients would
 * notice.
 */
export class Blackouts {
  readonly #underWay = new Set<Disposable>();
  #sinceMs = 0;

  /** Dispose of the result when this host's part of the blackout is over. */
  begin(nowMs = performance.now()): Disposable {
    if (this.#underWay.size === 0) this.#sinceMs = nowMs;
    const blackout = { [Symbol.dispose]: (): void => void this.#underWay.delete(blackout) };
    this.#underWay.add(blackout);
    return blackout;
  }

  get isAnyUnderWay(): boolean {
    return this.#underWay.size > 0;
  }

  shouldChoresWait(nowMs = performance.now()): boolean {
    return this.isAnyUnderWay && nowMs - this.#sinceMs < LONGEST_MS;
  }
}
