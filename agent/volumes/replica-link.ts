/** The state of the stream from a volume's node to its replica. It is shared with moves, which must coordinate with it. */

/** A replica that has not confirmed a round for this long counts as lagging. */
const FOLLOWS_MS = 10_000;

export class ReplicaLink {
  /** The mark with which the last round ended. */
  mark: string | undefined;
  /**
   * Marks that the target of a move has or is receiving. The replica keeps them too, so that replication can continue
   * from one of them after the switch.
   */
  anchors: readonly string[] = [];
  /** Set when a move is about to freeze the container. No round begins then. */
  isPaused = false;
  /** Why the last round has failed; empty if it has not. */
  fault = "";
  readonly #sinceMs = performance.now();
  #confirmedAtMs: number | undefined;
  #wholeAtMs = -Infinity;

  /** @param beganAtMs when the round began, by performance.now() */
  confirm(beganAtMs: number): void {
    this.#wholeAtMs = beganAtMs;
    this.#confirmedAtMs = performance.now();
    this.fault = "";
  }

  /** Whether the replica lacks writes from before `atMs`. A failing link times out, so no shutdown waits for a dead host. */
  owesWritesOf(atMs: number): boolean {
    return this.#wholeAtMs <= atMs && (this.fault === "" || performance.now() - atMs < FOLLOWS_MS);
  }

  get follows(): boolean {
    return this.#confirmedAtMs !== undefined && this.silentMs < FOLLOWS_MS;
  }

  get silentMs(): number {
    return performance.now() - (this.#confirmedAtMs ?? this.#sinceMs);
  }

  /** Call this when a move is over, and the volume has stayed. */
  goOn(): void {
    this.anchors = [];
    this.isPaused = false;
  }
}
