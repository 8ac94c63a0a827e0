/** Decides when a node is ready again after maintenance. Pure. */

/** Number of consecutive polls that must each find the lease renewed since the previous poll. */
const LOOKS = 3;
/** Time without a renewal after which the node counts as away. An agent renews its lease every second. */
const AWAY_MS = 5_000;
/** Smallest share of the time between two polls that a renewal must have added back to the lease. */
const RENEWED_SHARE = 0.5;

export interface Look {
  readonly lost: boolean;
  /** Time left until the node's lease ends. */
  readonly leaseMs: number;
  readonly atMs: number;
}

/**
 * Watches the renewals of a node's lease. A lease alone does not show that the agent runs: a node that is
 * about to shut down still has one, and a fast reboot takes less time than a lease lasts.
 */
export class ReadyWatch {
  readonly #hasToGo: boolean;
  #before: Look | undefined;
  #renewedAtMs: number | undefined;
  #renewals = 0;
  #wasAway = false;

  /** @param hasToGo Whether the node must be seen away once before it counts as ready. */
  constructor(hasToGo: boolean) {
    this.#hasToGo = hasToGo;
  }

  get words(): string {
    if (this.#hasToGo && !this.#wasAway) return "it has not rebooted yet";
    return "its agent is not reporting";
  }

  /** Records the result of a poll, and returns true when the node is ready. */
  see(look: Look): boolean {
    const before = this.#before;
    this.#before = look;
    this.#renewedAtMs ??= look.atMs;
    const passedMs = look.atMs - (before?.atMs ?? look.atMs);
    const isRenewed =
      !look.lost && before !== undefined && look.leaseMs - before.leaseMs > -passedMs * RENEWED_SHARE;
    if (isRenewed) this.#renewedAtMs = look.atMs;
    this.#renewals = isRenewed ? this.#renewals + 1 : 0;
    if (look.lost || look.atMs - this.#renewedAtMs >= AWAY_MS) this.#wasAway = true;
    return this.#renewals >= LOOKS && (!this.#hasToGo || this.#wasAway);
  }
}
