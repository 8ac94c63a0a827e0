/**
 * Finds memory pages by their state with ioctl(PAGEMAP_SCAN), Linux 6.7
 * (Documentation/admin-guide/mm/pagemap.rst).
 */

import { closeSync, openSync } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";

import { addressOf } from "./sockets.ts";

const ioctl = koffi.load(null).func("int ioctl(int fd, unsigned long request, void *argument)");

const PAGEMAP_SCAN = 0xc060_6610;
const ARGUMENT_BYTES = 96;
const REGION_WORDS = 3;
const REGION_BYTES = REGION_WORDS * 8;
const REGIONS = 4096;
/**
 * Address space that the first call covers: a millisecond's work or two if all of it holds memory. Programs
 * reserve terabytes that hold nothing, which the kernel skips almost at once. So while calls are quick, each
 * covers twice as much as the one before.
 */
const FIRST_STEP_BYTES = 128 * 1024 * 1024;
const LONGEST_STEP_BYTES = 16 * 1024 ** 3;
const QUICK_MS = 0.1;
const WP_MATCHING = 1;
const CHECK_WPASYNC = 2;

const Page = {
  tracked: 1 << 0,
  written: 1 << 1,
  file: 1 << 2,
  present: 1 << 3,
  swapped: 1 << 4,
  zero: 1 << 5,
  guard: 1 << 8,
} as const;
/** A guard page (MADV_GUARD_INSTALL) is also reported as swapped out. */
const EMPTY = Page.zero | Page.guard;
const THERE = Page.present | Page.swapped;

/** The 64-bit words of struct pm_scan_arg. */
const Word = {
  size: 0,
  flags: 1,
  start: 2,
  end: 3,
  walkEnd: 4,
  regions: 5,
  regionCount: 6,
  maxPages: 7,
  inverted: 8,
  allOf: 9,
  anyOf: 10,
  returned: 11,
} as const;

interface Query {
  readonly flags: number;
  /** Page categories that match when a page is not in them. */
  readonly inverted: number;
  readonly allOf: number;
  readonly anyOf: number;
  readonly returned: number;
}

const OWN_PAGES: Query = {
  flags: 0,
  inverted: Page.zero | Page.file,
  allOf: Page.zero | Page.file,
  anyOf: Page.present | Page.swapped,
  returned: Page.present | Page.written | Page.tracked,
};
const QUERIES: Readonly<Record<ScanOptions["pages"], Query>> = {
  all: OWN_PAGES,
  "written-reset": {
    ...OWN_PAGES,
    flags: WP_MATCHING | CHECK_WPASYNC,
    allOf: OWN_PAGES.allOf | Page.written,
  },
  // Ask only for absent, written and zero pages. The kernel then reads only page tables, and skips protected pages.
  "all-tracked": {
    flags: 0,
    inverted: Page.present,
    allOf: 0,
    anyOf: Page.present | Page.written | Page.zero,
    returned: Page.present | Page.swapped | Page.written | Page.zero | Page.tracked,
  },
};

export interface AddressRange {
  readonly start: number;
  readonly end: number;
}

export interface ScanOptions extends AddressRange {
  /**
   * Which pages to find:
   * - "all": every page with content of its own.
   * - "all-tracked": the same, in a quarter of the time if most are write-protected. The whole range must be anonymous
   *   memory, and must stay mapped meanwhile.
   * - "written-reset": those of them that are not write-protected. They are protected in the same step.
   *
   * Where writes are not tracked, each finds all pages and protects none.
   */
  readonly pages: "all" | "all-tracked" | "written-reset";
}

export interface FoundRange extends AddressRange {
  /**
   * The pages are not write-protected. Without tracking, this is true for every page. Adjacent ranges may
   * have the same value.
   */
  readonly written: boolean;
}

/** Receives a range of pages with content of their own, and whether they may have been written. */
export type RangeFound = (start: number, end: number, written: boolean) => void;

/** Reads a 64-bit word as two halves, the lower one first. BigInts would be thousands of objects in a freeze. */
const wordAt = (halves: Uint32Array, word: number): number =>
  (halves[2 * word] ?? 0) + (halves[2 * word + 1] ?? 0) * 2 ** 32;

function setWord(halves: Uint32Array, word: number, value: number): void {
  halves[2 * word] = value % 2 ** 32;
  halves[2 * word + 1] = value / 2 ** 32;
}

/** Scans pagemaps, one after the other, with buffers that are reused. */
export class PagemapScanner {
  readonly #argument = new Uint32Array(ARGUMENT_BYTES / 4);
  readonly #buffer = Buffer.allocUnsafeSlow(REGIONS * REGION_BYTES);
  readonly #regionsAddress = addressOf(this.#buffer);
  /** Start, end and categories of each region. */
  readonly #regions = new Uint32Array(this.#buffer.buffer);

  /** Tells whether writes to the whole mapping are tracked at this moment. */
  isTracked(pagemap: number, mapping: AddressRange): boolean {
    return this.#reachesFirst(pagemap, mapping, Page.present);
  }

  /** Like `isTracked`, for several mappings. It walks all their pages by searching for a state that cannot exist. */
  areAllTracked(pagemap: number, mappings: AddressRange): boolean {
    return this.#reachesFirst(pagemap, mappings, Page.present | Page.swapped);
  }

  /** The search fails if it meets an untracked mapping before it finds a page that is in all these categories. */
  #reachesFirst(pagemap: number, { start, end }: AddressRange, allOf: number): boolean {
    const query = { flags: CHECK_WPASYNC, inverted: 0, allOf, anyOf: 0, returned: Page.present };
    return this.#ask(pagemap, start, end, query, true) >= 0;
  }

  /** Returns the number of regions found, or -1. */
  #ask(pagemap: number, start: number, end: number, query: Query, wantsOne = false): number {
    const argument = this.#argument;
    setWord(argument, Word.size, ARGUMENT_BYTES);
    setWord(argument, Word.flags, query.flags);
    setWord(argument, Word.start, start);
    setWord(argument, Word.end, end);
    setWord(argument, Word.walkEnd, 0);
    setWord(argument, Word.regions, this.#regionsAddress);
    setWord(argument, Word.regionCount, wantsOne ? 1 : REGIONS);
    setWord(argument, Word.maxPages, wantsOne ? 1 : 0);
    setWord(argument, Word.inverted, query.inverted);
    setWord(argument, Word.allOf, query.allOf);
    setWord(argument, Word.anyOf, query.anyOf);
    setWord(argument, Word.returned, query.returned | (answers().guards ? Page.guard : 0));
    return ioctl(pagemap, PAGEMAP_SCAN, argument);
  }

  /**
   * Yields the pages that a dump would contain: in memory or swapped out, and not a file's, the zero page or a
   * guard page.
   * @param pagemap An open /proc/PID/pagemap.
   * @throws with errno EINVAL or ENOTTY on a kernel without PAGEMAP_SCAN. A process that is gone has no
   * pages, and is no error.
   */
  *scan(pagemap: number, options: ScanOptions): Generator<FoundRange> {
    let ranges: FoundRange[] = [];
    for (const _ of this.steps(pagemap, options, (start, end, written) =>
      ranges.push({ start, end, written }),
    )) {
      yield* ranges;
      ranges = [];
    }
  }

  /**
   * Finds the same pages as `scan`, with one step of the generator for each system call. `tell` receives the
   * ranges that a call has found before the step ends.
   */
  *steps(pagemap: number, options: ScanOptions, tell: RangeFound): Generator<void> {
    let { pages, start: at } = options;
    let stepBytes = FIRST_STEP_BYTES;
    while (at < options.end) {
      const calledMs = performance.now();
      const found = this.#ask(pagemap, at, Math.min(options.end, at + stepBytes), QUERIES[pages]);
      const isQuick = performance.now() - calledMs < QUICK_MS;
      stepBytes = isQuick ? Math.min(LONGEST_STEP_BYTES, stepBytes * 2) : FIRST_STEP_BYTES;
      if (found < 0) {
        if (koffi.errno() === constants.errno.ESRCH) return;
        if (koffi.errno() === constants.errno.EPERM && pages !== "all") {
          // Part of the range may have been protected already, without a report of which pages were written.
          // From here on all pages count as written.
          pages = "all";
          continue;
        }
        throw new Error(`ioctl(PAGEMAP_SCAN): errno ${koffi.errno()}`);
      }
      const next = wordAt(this.#argument, Word.walkEnd);
      const tellsGaps = pages === "all-tracked";
      let last = at;
      for (let word = 0; word < found * REGION_WORDS; word += REGION_WORDS) {
        const start = wordAt(this.#regions, word);
        if (tellsGaps && start > last) tell(last, start, false);
        last = wordAt(this.#regions, word + 1);
        const kinds = wordAt(this.#regions, word + 2);
        // A page may keep its protection when the tracking of its mapping ends.
        if ((kinds & EMPTY) === 0 && (!tellsGaps || (kinds & THERE) !== 0))
          tell(start, last, (kinds & (Page.written | Page.tracked)) !== Page.tracked);
      }
      // The kernel reports too low an end when its own buffer became full at the very end of the walk.
      const reached = Math.max(next, last);
      if (tellsGaps && reached > last) tell(last, reached, false);
      yield;
      if (reached <= at) return;
      at = reached;
    }
  }
}

let answered: { readonly scans: boolean; readonly guards: boolean } | undefined;

/** Finds out whether this kernel has PAGEMAP_SCAN, and whether that knows guard pages (Linux 6.15). */
function answers(): NonNullable<typeof answered> {
  if (answered !== undefined) return answered;
  const pagemap = openSync("/proc/self/pagemap", "r");
  const accepts = (returned: number): boolean => {
    const argument = new Uint32Array(ARGUMENT_BYTES / 4);
    setWord(argument, Word.size, ARGUMENT_BYTES);
    setWord(argument, Word.returned, returned);
    return ioctl(pagemap, PAGEMAP_SCAN, argument) >= 0;
  };
  answered = { scans: accepts(Page.present), guards: accepts(Page.guard) };
  closeSync(pagemap);
  return answered;
}

/**
 * Tells whether this kernel has PAGEMAP_SCAN. Without it, the time to find a process's pages grows with all
 * the memory that it has reserved.
 */
export const canScanPagemap = (): boolean => answers().scans;
