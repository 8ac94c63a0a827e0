/**
 * Keeps what this host has learnt about the cost of moves in a file. A host that loses the file learns again
 * from scratch.
 */

import { readFileSync } from "node:fs";

import type { Logger } from "pino";

import {
  bytesPerSecondTo,
  decodeCosts,
  encodeCosts,
  type MoveCosts,
  startingCosts,
  usualCosts,
} from "../../model/move-costs.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";
import { Distances } from "./distances.ts";

const PROBE_HOLDS_MS = 600_000;
/** Forecasts and moves reuse a probe's result for this long, because a probe sends more bytes than a small container has. */
const PROBE_EVERY_MS = 60_000;
/** A probe is short and runs cold code, so a stream may be this many times as fast. */
const PROBE_SHORTFALL = 3;
/**
 * For this long, forecasts follow the latest moves even if those were unusually slow. This must expire: a host learns
 * only from moves, and a high forecast makes it refuse the moves that have a budget.
 */
const SLOW_SPELL_MS = 600_000;

export class CostBook {
  /** The learned costs leave out the round trips, which differ from peer to peer. */
  readonly distances = new Distances();
  readonly #path: string;
  readonly #logger: Logger;
  readonly #probes = new Map<string, { readonly bytesPerSecond: number; readonly atMs: number }>();
  readonly #probing = new Map<
    string,
    { readonly rate: Promise<number | undefined>; readonly atMs: number }
  >();
  #costs: MoveCosts;
  /** When this agent last measured a blackout, by performance.now(). */
  #measuredAtMs = -Infinity;

  private constructor(path: string, logger: Logger, costs: MoveCosts) {
    this.#path = path;
    this.#logger = logger;
    this.#costs = costs;
  }

  static open(path: string, logger: Logger): CostBook {
    try {
      return new CostBook(path, logger, decodeCosts(readFileSync(path, "utf8")));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT")
        logger.warn({ err: error, path }, "could not read the costs of earlier moves; learning them again");
      return new CostBook(path, logger, startingCosts());
    }
  }

  /**
   * Records a probe of the link to a peer. Returns the fastest rate of the last ten minutes, because other
   * traffic can only make a probe slower than the link.
   */
  probed(peer: string, bytesPerSecond: number): number {
    const nowMs = performance.now();
    const before = this.#probes.get(peer);
    if (
      before !== undefined &&
      before.bytesPerSecond >= bytesPerSecond &&
      nowMs - before.atMs < PROBE_HOLDS_MS
    )
      return before.bytesPerSecond;
    this.#probes.set(peer, { bytesPerSecond, atMs: nowMs });
    return bytesPerSecond;
  }

  /** Probes the link unless a recent result is cached. Returns the rate as `probed` does, or undefined if the peer is silent. */
  async probe(peer: string, measure: () => Promise<number | undefined>): Promise<number | undefined> {
    const atMs = performance.now();
    let last = this.#probing.get(peer);
    if (last === undefined || atMs - last.atMs >= PROBE_EVERY_MS)
      this.#probing.set(peer, (last = { rate: measure(), atMs }));
    const rate = await last.rate;
    return rate === undefined ? undefined : this.probed(peer, rate);
  }

  /** Returns the rate of the link to a peer: from earlier moves, or else the highest that the probe makes plausible. */
  linkRate(peer: string): number | undefined {
    const probed = this.#probes.get(peer)?.bytesPerSecond;
    return (
      bytesPerSecondTo(this.#costs, peer) ?? (probed === undefined ? undefined : probed * PROBE_SHORTFALL)
    );
  }

  get costs(): MoveCosts {
    return performance.now() - this.#measuredAtMs < SLOW_SPELL_MS ? this.#costs : usualCosts(this.#costs);
  }

  learn(change: (costs: MoveCosts) => MoveCosts): void {
    const before = this.costs;
    this.#costs = change(before);
    if (this.#costs.departure !== before.departure || this.#costs.arrival !== before.arrival)
      this.#measuredAtMs = performance.now();
    try {
      replaceFileSync(this.#path, encodeCosts(this.#costs), "volatile");
    } catch (error) {
      this.#logger.warn({ err: error, path: this.#path }, "could not save the costs of a move");
    }
  }
}
