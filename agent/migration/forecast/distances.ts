/** Knows the round-trip times from this host to the leader and to other hosts. It has no clock of its own. */

/** The shortest of this many reports counts, because load can only lengthen them. */
const REPORTS = 8;
const DIRECT_HOLDS_MS = 3_600_000;

export class Distances {
  readonly #reportsMs: number[] = [];
  readonly #direct = new Map<string, { readonly roundTripMs: number; readonly atMs: number }>();

  /** @param tookMs the time from a report to the leader's answer */
  reported(tookMs: number): void {
    if (this.#reportsMs.push(tookMs) > REPORTS) this.#reportsMs.shift();
  }

  /** It is 0 before the first answer. */
  get leaderMs(): number {
    return this.#reportsMs.length === 0 ? 0 : Math.min(...this.#reportsMs);
  }

  /** @param roundTripMs that of the last move's direct link; undefined if it had none */
  moved(peer: string, roundTripMs: number | undefined, nowMs: number): void {
    if (roundTripMs === undefined) this.#direct.delete(peer);
    else this.#direct.set(peer, { roundTripMs, atMs: nowMs });
  }

  /**
   * Returns the round-trip time of a stream to the peer. A single question may find either host busy, but the way through
   * NATS is no longer than the way through the leader. A direct link may be much shorter than both.
   *
   * @param asked how long the peer took to answer, and its own round-trip time to the leader if it has told that
   */
  peerMs(
    peer: string,
    asked: { readonly tookMs: number; readonly leaderMs?: number | undefined },
    nowMs: number,
  ): number {
    const direct = this.#direct.get(peer);
    const directMs =
      direct !== undefined && nowMs - direct.atMs < DIRECT_HOLDS_MS ? direct.roundTripMs : Infinity;
    return Math.min(asked.tookMs, this.leaderMs + (asked.leaderMs ?? Infinity), directMs);
  }
}
