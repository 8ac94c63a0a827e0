/** Tracks which pages a process still lacks. Pure. */

import { indexFrom, rangeAt } from "../memory/rising-ranges.ts";
import { PAGE_BYTES } from "../model/page-size.ts";

/** Consecutive missing pages of a process that are also consecutive in the dump. */
export interface PendingRange {
  readonly start: number;
  readonly end: number;
  /** Number of the first page in the dump (see DumpPages). */
  readonly page: number;
}

/**
 * Finds the first run of pages that have arrived among the given consecutive ones. The run begins after
 * `skipped` pages and has `pages` pages.
 */
export type Present = (
  page: number,
  pages: number,
) => { readonly skipped: number; readonly pages: number } | undefined;

const ALL: Present = (_, pages) => ({ skipped: 0, pages });

/**
 * The pages that one process still lacks, by their present addresses. Follows the process when it moves or
 * unmaps memory.
 */
export class PendingPages {
  /** Sorted by address, without overlaps. */
  #ranges: PendingRange[];

  constructor(ranges: readonly PendingRange[]) {
    this.#ranges = [...ranges];
  }

  get ranges(): readonly PendingRange[] {
    return this.#ranges;
  }

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  find(address: number): PendingRange | undefined {
    return rangeAt(this.#ranges, address);
  }

  /**
   * Returns the next missing pages at or after this address; after the last one it starts over from the
   * beginning. At most `pages` of them, and only those that are `present`.
   */
  next(address: number, pages: number, present: Present = ALL): PendingRange | undefined {
    const first = indexFrom(this.#ranges, address);
    const count = this.#ranges.length;
    // The range that holds the address comes twice: first from the address on, and at the end up to it.
    for (let step = 0; step <= count; step += 1) {
      const range = this.#ranges[(first + step) % count];
      if (range === undefined) return undefined;
      const start = step === 0 && range.start < address && address < range.end ? address : range.start;
      const page = range.page + (start - range.start) / PAGE_BYTES;
      const found = present(page, (range.end - start) / PAGE_BYTES);
      if (found === undefined) continue;
      const from = start + found.skipped * PAGE_BYTES;
      return part(range, from, from + Math.min(pages, found.pages) * PAGE_BYTES);
    }
    return undefined;
  }

  /** Removes the missing pages between the addresses and returns them. */
  take(start: number, end: number): PendingRange[] {
    const first = indexFrom(this.#ranges, start);
    let last = first;
    while (last < this.#ranges.length && (this.#ranges[last]?.start ?? end) < end) last += 1;
    const touched = this.#ranges.slice(first, last);
    const left: PendingRange[] = [];
    const taken: PendingRange[] = [];
    for (const range of touched) {
      if (range.start < start) left.push(part(range, range.start, start));
      taken.push(part(range, Math.max(range.start, start), Math.min(range.end, end)));
      if (range.end > end) left.push(part(range, end, range.end));
    }
    if (touched.length > 0) this.#ranges.splice(first, touched.length, ...left);
    return taken;
  }

  /**
   * Updates the addresses after the process has moved a mapping. Returns the missing pages that were at the
   * new place before, because the process no longer wants them.
   */
  move(from: number, to: number, bytes: number): PendingRange[] {
    const moved = this.take(from, from + bytes);
    const lost = this.take(to, to + bytes);
    const offset = to - from;
    const arrived = moved.map(({ start, end, page }) => ({ start: start + offset, end: end + offset, page }));
    // A mapping can have more ranges than a call can have arguments.
    const at = indexFrom(this.#ranges, to);
    if (arrived.length > 0) this.#ranges = this.#ranges.slice(0, at).concat(arrived, this.#ranges.slice(at));
    return lost;
  }

  clone(): PendingPages {
    return new PendingPages(this.#ranges);
  }
}

function part(range: PendingRange, start: number, end: number): PendingRange {
  return { start, end, page: range.page + (start - range.start) / PAGE_BYTES };
}
