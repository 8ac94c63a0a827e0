/** Finds the pages of a received dump in its files. */

import { GodwitError } from "../../shared/error.ts";
import type { Pages } from "../memory/page-runs.ts";
import { PAGE_BYTES } from "../model/page-size.ts";

/** The pages of one address space that one round has brought. */
export interface RoundIndex {
  /** Folder of the round, relative to that of the dump. */
  readonly folder: string;
  readonly pagesId: number;
  /** Sorted by address. Their content is in the file in the same order, without gaps. */
  readonly runs: readonly Pages[];
  /** Post-copy: the file has room for the content, which is still at the source. */
  readonly follows?: true;
  /** A sleeper: the content is in its sealed pages, where each run begins at this slot. */
  readonly slots?: readonly number[];
}

/** This file in the folder of a dump, which is a tmpfs, tells the pager where a sleeper's pages are, and their key. */
export const SEALED_NOTE = "sealed-pages.json";

export interface PageLocation {
  readonly file: string;
  readonly offset: number;
  /** Number of pages from here on that are contiguous in the file; at most as many as were requested. */
  readonly pages: number;
}

/** Returns the path of the file with the content, relative to the dump's folder. */
export const pagesFileOf = ({ folder, follows, pagesId, slots }: RoundIndex): string =>
  slots !== undefined ? SEALED_NOTE : `${folder}/${follows === true ? "following" : "pages"}-${pagesId}.img`;

/** A round's pages of one address space, prepared for searches. */
class SearchableRound {
  readonly file: string;
  readonly starts: Float64Array;
  readonly ends: Float64Array;
  readonly offsets: Float64Array;

  constructor(index: RoundIndex) {
    this.file = pagesFileOf(index);
    const count = index.runs.length;
    this.starts = new Float64Array(count);
    this.ends = new Float64Array(count);
    this.offsets = new Float64Array(count);
    let offset = 0;
    for (let at = 0; at < count; at += 1) {
      const { address, pages } = index.runs[at] as Pages;
      this.starts[at] = address;
      this.ends[at] = address + pages * PAGE_BYTES;
      this.offsets[at] = index.slots === undefined ? offset : (index.slots[at] ?? 0) * PAGE_BYTES;
      offset += pages * PAGE_BYTES;
    }
  }

  /**
   * Returns the index of the run that holds the address, or of the first one after it. The search begins at the run
   * `from`; no earlier one may match.
   */
  search(address: number, from: number): number {
    // For callers that ask in the order of addresses, the run is among the next few.
    for (let near = from; near < from + NEAR; near += 1)
      if (!((this.ends[near] ?? Infinity) <= address)) return near;
    let low = from + NEAR;
    let high = this.ends.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.ends[middle] ?? 0) <= address) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

const NEAR = 4;

/**
 * Knows where each page of one address space is in a received dump: in the latest round that brought it. A
 * page that no longer exists is found where it was last. Pure.
 */
export class PageIndex {
  /** The last round comes first. */
  readonly #rounds: SearchableRound[] = [];

  /** Adds a round, which must be later than all before. */
  add(round: RoundIndex): void {
    this.#rounds.unshift(new SearchableRound(round));
  }

  /** Returns undefined when no round has brought the page. */
  locate(address: number, pages: number): PageLocation | undefined {
    return this.#find(address, pages, new Uint32Array(this.#rounds.length));
  }

  /**
   * Yields where all of these pages are, piece by piece.
   * @param runs Sorted by address.
   * @throws GodwitError `corrupt` when no round has brought one of the pages.
   */
  *locateAll(runs: Iterable<Pages>): Generator<PageLocation> {
    const reached = new Uint32Array(this.#rounds.length);
    for (const { address, pages } of runs) {
      for (let done = 0; done < pages;) {
        const at = address + done * PAGE_BYTES;
        const place = this.#find(at, pages - done, reached);
        if (place === undefined)
          throw new GodwitError("corrupt", `the dump has no page for address ${at.toString(16)}`);
        yield place;
        done += place.pages;
      }
    }
  }

  /** @param reached For each round, a run before which the address cannot be. Updated by each call. */
  #find(address: number, pages: number, reached: Uint32Array): PageLocation | undefined {
    let wanted = pages;
    for (let number = 0; number < this.#rounds.length; number += 1) {
      const round = this.#rounds[number] as SearchableRound;
      const run = round.search(address, reached[number] ?? 0);
      reached[number] = run;
      const start = round.starts[run] ?? Infinity;
      if (start > address) {
        wanted = Math.min(wanted, (start - address) / PAGE_BYTES);
        continue;
      }
      const most = ((round.ends[run] ?? 0) - address) / PAGE_BYTES;
      const offset = (round.offsets[run] ?? 0) + address - start;
      return { file: round.file, offset, pages: Math.min(wanted, most) };
    }
    return undefined;
  }
}
