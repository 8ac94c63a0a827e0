/** Collects, round by round, which pages of a container have been received. */

import { type Pages, union, without } from "../memory/page-runs.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";
import { PageIndex, type RoundIndex } from "./page-index.ts";

/** The last round of one address space. It also lists the pages that no longer exist. */
export interface LastIndex extends RoundIndex {
  readonly gone: readonly Pages[];
  /** The mappings that are left to the pager. Undefined means all that can be filled on demand. */
  readonly lazy?: readonly AddressRange[];
}

/** The pages received of one address space. */
export interface SpaceIndex {
  /** The first round comes first. */
  readonly rounds: RoundIndex[];
  readonly index: PageIndex;
  /** All pages that were ever received, sorted by address. */
  known: readonly Pages[];
}

/**
 * Knows which pages a received dump has of each address space. Rounds are added as they end, so that only the
 * last one is left to do while the container is frozen. Pure.
 */
export class DumpIndex {
  readonly #spaces = new Map<string, SpaceIndex>();

  get spaces(): ReadonlyMap<string, SpaceIndex> {
    return this.#spaces;
  }

  /** Adds a round that has ended and was not the last. */
  add(space: string, round: RoundIndex): void {
    const of = this.#of(space);
    of.rounds.push(round);
    of.index.add(round);
    of.known = union(of.known, round.runs);
  }

  /** Adds the last round. Returns all pages that exist, sorted by address. */
  end(space: string, last: LastIndex): readonly Pages[] {
    const of = this.#of(space);
    of.index.add(last);
    return union(without(of.known, last.gone), last.runs);
  }

  #of(space: string): SpaceIndex {
    let of = this.#spaces.get(space);
    if (of === undefined) this.#spaces.set(space, (of = { rounds: [], index: new PageIndex(), known: [] }));
    return of;
  }
}
