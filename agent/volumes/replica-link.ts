/** A volume's node keeps the state of the stream to its replica here, because a move of the volume must fit in with it. */

/** A replica that has not confirmed a round for this long does not count as following. */
const FOLLOWS_MS = 10_000;

export class ReplicaLink {
  /** The mark with which the last round ended. */
  mark: string | undefined;
  /**
   * Marks that the target of a move has, or is getting. The replica keeps them too, so that it can go on from one of
   * them after the switch.
   */
  anchors: readonly string[] = [];
  /** Set when a move is about to freeze the container. No round begins then. */
  isPaused = false;
  /** Why the last round has failed; empty if it has not. */
  fault = "";
  readonly #sinceMs = performance.now();
  #confirmedAtMs: number | undefined;

  confirm(): void {
    this.#confirmedAtMs = performance.now();
    this.fault = "";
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
