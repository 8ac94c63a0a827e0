/** Tracks which pages of a dump have arrived, and how many processes still lack them. Pure. */

import type { Pages } from "../memory/page-runs.ts";
import { rangeAt } from "../memory/rising-ranges.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import type { PageIndex } from "./page-index.ts";
import type { PendingRange, Present } from "./pending-pages.ts";

export interface FileRange {
  readonly file: string;
  readonly offset: number;
  readonly bytes: number;
}

/** States of a page whose content arrives after the restore (post-copy). */
const ABSENT = 0;
const PRESENT = 1;

/**
 * The pages of one restored process that are filled in later, numbered in the order of their addresses.
 * Counts for each page how many processes still lack it: the restored one and those that it has forked.
 */
export class DumpPages {
  readonly #index: PageIndex;
  readonly #runs: readonly Pages[];
  /**
   * For each page, the number of processes that lack it, minus one. So the array starts as zeros, which the kernel
   * allocates lazily.
   */
  readonly #othersLacking: Int32Array;
  /** State of each page; undefined means that all have arrived. */
  readonly #present: Uint8Array | undefined;
  #absentPages = 0;
  /** Grows each time that pages arrive. */
  arrivals = 0;
  /** The pages that the restored process lacks at first. */
  readonly missing: PendingRange[] = [];

  /**
   * @param pages Pages that are left out of the restore, sorted by address.
   * @param follow Their content has yet to arrive (post-copy).
   */
  constructor(index: PageIndex, pages: readonly Pages[], follow = false) {
    // The container is frozen now, so where a page is in the files is looked up only when it is needed.
    this.#index = index;
    this.#runs = pages;
    let count = 0;
    for (let at = 0; at < pages.length; at += 1) {
      const run = pages[at] as Pages;
      this.missing.push({ start: run.address, end: run.address + run.pages * PAGE_BYTES, page: count });
      count += run.pages;
    }
    this.#othersLacking = new Int32Array(count);
    if (follow) {
      this.#present = new Uint8Array(count);
      this.#absentPages = count;
    }
  }

  /** Yields the pages that have not arrived and that a process lacks, by their addresses in the dump. */
  *absent(): Generator<Pages> {
    const present = this.#present;
    if (present === undefined || this.#absentPages === 0) return;
    for (const { start, end, page } of this.missing) {
      const last = page + (end - start) / PAGE_BYTES;
      let from = -1;
      for (let index = page; index <= last; index += 1) {
        const lacks = index < last && present[index] === ABSENT && this.#isLacked(index);
        if (lacks && from < 0) from = index;
        if (lacks || from < 0) continue;
        yield { address: start + (from - page) * PAGE_BYTES, pages: index - from };
        from = -1;
      }
    }
  }

  /**
   * Notes that the content of these pages, given by their addresses in the dump, has arrived. Yields the file
   * ranges of those that no process needs.
   */
  *arrive(address: number, pages: number): Generator<FileRange> {
    const present = this.#present;
    if (present === undefined) return;
    for (let done = 0; done < pages; done += 1) {
      const page = this.#pageAt(address + done * PAGE_BYTES);
      if (page === undefined) throw new Error("received a page that the dump does not have");
      if (present[page] === ABSENT) this.#absentPages -= 1;
      present[page] = PRESENT;
      if (!this.#isLacked(page)) yield* this.locate(page, 1);
    }
    this.arrivals += 1;
  }

  /** Finds the first of the given consecutive pages that have arrived. */
  readonly present: Present = (page, pages) => {
    const present = this.#present;
    if (present === undefined || this.#absentPages === 0) return { skipped: 0, pages };
    const from = present.indexOf(PRESENT, page);
    if (from < 0 || from >= page + pages) return undefined;
    const end = present.indexOf(ABSENT, from);
    return { skipped: from - page, pages: (end < 0 ? page + pages : Math.min(end, page + pages)) - from };
  };

  isPresent(page: number): boolean {
    return this.#present === undefined || this.#present[page] === PRESENT;
  }

  /** Returns the address that a page had when the dump was made. */
  addressOf(page: number): number {
    const range = this.#rangeWith(page);
    return range.start + (page - range.page) * PAGE_BYTES;
  }

  #pageAt(address: number): number | undefined {
    const range = rangeAt(this.missing, address);
    return range && range.page + (address - range.start) / PAGE_BYTES;
  }

  #rangeWith(page: number): PendingRange {
    let low = 0;
    let high = this.missing.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { start, end, page: first } = this.missing[middle] as PendingRange;
      if (first + (end - start) / PAGE_BYTES <= page) low = middle + 1;
      else high = middle;
    }
    const range = this.missing[low];
    if (range === undefined) throw new Error(`the dump has no page ${page}`);
    return range;
  }

  get pages(): number {
    return this.#othersLacking.length;
  }

  #isLacked(page: number): boolean {
    return (this.#othersLacking[page] ?? -1) >= 0;
  }

  /** Notes that one more process lacks these pages. */
  need(ranges: readonly PendingRange[]): void {
    for (const { start, end, page } of ranges) {
      const pages = (end - start) / PAGE_BYTES;
      for (let index = page; index < page + pages; index += 1)
        this.#othersLacking[index] = (this.#othersLacking[index] ?? 0) + 1;
    }
  }

  /**
   * Notes that one process has received these pages or no longer wants them. Yields the file ranges of those
   * that no process needs any more.
   */
  *settle(ranges: readonly PendingRange[]): Generator<FileRange> {
    for (const { start, end, page } of ranges) {
      const last = page + (end - start) / PAGE_BYTES;
      let free = page;
      for (let index = page; index < last; index += 1) {
        this.#othersLacking[index] = (this.#othersLacking[index] ?? 0) - 1;
        if (!this.#isLacked(index)) continue;
        yield* this.locate(free, index - free);
        free = index + 1;
      }
      yield* this.locate(free, last - free);
    }
  }

  /**
   * Yields the file ranges that contain these pages.
   * @throws when the dump does not have all of them.
   */
  *locate(page: number, pages: number): Generator<FileRange> {
    for (let at = page; at < page + pages;) {
      const { start, end, page: first } = this.#rangeWith(at);
      const address = start + (at - first) * PAGE_BYTES;
      const count = Math.min((end - address) / PAGE_BYTES, page + pages - at);
      yield* this.#placesOf([{ address, pages: count }]);
      at += count;
    }
  }

  /** Yields the file ranges of all pages, sorted by offset within each file. */
  places(): Generator<FileRange> {
    return this.#placesOf(this.#runs);
  }

  *#placesOf(runs: readonly Pages[]): Generator<FileRange> {
    for (const { file, offset, pages } of this.#index.locateAll(runs))
      yield { file, offset, bytes: pages * PAGE_BYTES };
  }
}
