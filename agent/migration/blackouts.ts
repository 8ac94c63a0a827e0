/** Knows whether clients are waiting for a container that leaves this host or arrives here. */

/** Chores wait no longer than this, however long blackouts last and however they overlap. */
const LONGEST_MS = 2_000;

/**
 * Lets periodic chores stay out of blackouts. Starting a program blocks the agent for about 10 ms, which a
 * client would feel.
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
