/** Knows whether clients are waiting for a container that leaves this host or arrives here. */

import { setTimeout as delay } from "node:timers/promises";

/** Longest delay of another move's preparation: about the blackout of a small container. */
const GIVE_WAY_MS = 150;
const LOOK_MS = 5;
/** Periodic tasks are delayed by at most this, however long blackouts last and however they overlap. */
const LONGEST_MS = 2_000;
/** After a blackout the container answers the requests that have piled up, and needs the cores for that. */
const AFTERMATH_MS = 250;

/**
 * Keeps periodic tasks out of blackouts. Starting a program blocks the agent for about 10 ms, which clients would
 * notice.
 */
export class Blackouts {
  readonly #underWay = new Set<Disposable>();
  readonly #nowMs: () => number;
  #sinceMs = 0;
  #endedAtMs = -Infinity;

  constructor(nowMs = (): number => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Dispose of the result when this host's part of the blackout is over. */
  begin(): Disposable {
    if (!this.#areClientsWaiting) this.#sinceMs = this.#nowMs();
    const blackout = {
      [Symbol.dispose]: (): void => {
        if (this.#underWay.delete(blackout)) this.#endedAtMs = this.#nowMs();
      },
    };
    this.#underWay.add(blackout);
    return blackout;
  }

  get isAnyUnderWay(): boolean {
    return this.#underWay.size > 0;
  }

  get #areClientsWaiting(): boolean {
    return this.isAnyUnderWay || this.#nowMs() - this.#endedAtMs < AFTERMATH_MS;
  }

  /** Resolves when no blackout is under way, or after GIVE_WAY_MS. */
  async giveWay(): Promise<void> {
    for (let waitedMs = 0; this.isAnyUnderWay && waitedMs < GIVE_WAY_MS; waitedMs += LOOK_MS)
      await delay(LOOK_MS);
  }

  shouldChoresWait(): boolean {
    return this.#areClientsWaiting && this.#nowMs() - this.#sinceMs < LONGEST_MS;
  }
}
