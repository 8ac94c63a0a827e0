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
const WP_MATCHING = 1n;
const CHECK_WPASYNC = 2n;

const Page = {
  written: 1n << 1n,
  file: 1n << 2n,
  present: 1n << 3n,
  swapped: 1n << 4n,
  zero: 1n << 5n,
  guard: 1n << 8n,
} as const;
const WRITTEN = Number(Page.written);
/** A guard page (MADV_GUARD_INSTALL) is also reported as swapped out. */
const EMPTY = Number(Page.zero | Page.guard);
const THERE = Number(Page.present | Page.swapped);

interface Query {
  readonly flags: bigint;
  /** Page categories that match when a page is not in them. */
  readonly inverted: bigint;
  readonly allOf: bigint;
  readonly anyOf: bigint;
  readonly returned: bigint;
}

const OWN_PAGES: Query = {
  flags: 0n,
  inverted: Page.zero | Page.file,
  allOf: Page.zero | Page.file,
  anyOf: Page.present | Page.swapped,
  returned: Page.present | Page.written,
};
const QUERIES: Readonly<Record<ScanOptions["pages"], Query>> = {
  all: OWN_PAGES,
  "written-reset": {
    ...OWN_PAGES,
    flags: WP_MATCHING | CHECK_WPASYNC,
    allOf: OWN_PAGES.allOf | Page.written,
  },
  // This asks for the exceptions. The kernel then reads only page tables, and skips the protected pages.
  "all-tracked": {
    flags: 0n,
    inverted: Page.present,
    allOf: 0n,
    anyOf: Page.present | Page.written | Page.zero,
    returned: Page.present | Page.swapped | Page.written | Page.zero,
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

/** Scans pagemaps, one after the other, with buffers that are reused. */
export class PagemapScanner {
  readonly #argument = Buffer.alloc(ARGUMENT_BYTES);
  readonly #regions = Buffer.allocUnsafeSlow(REGIONS * REGION_BYTES);
  readonly #regionsAddress = addressOf(this.#regions);
  /**
   * Start, end and kind of each region, each as two halves with the lower one first. Reading them as BigInts
   * would create thousands of objects.
   */
  readonly #halves = new Uint32Array(
    this.#regions.buffer,
    this.#regions.byteOffset,
    REGIONS * REGION_WORDS * 2,
  );

  /** Tells whether writes to the whole mapping are tracked at this moment. */
  isTracked(pagemap: number, mapping: AddressRange): boolean {
    return this.#reachesFirst(pagemap, mapping, Page.present);
  }

  /** Like `isTracked`, for several mappings. It walks all their pages by searching for a state that cannot exist. */
  areAllTracked(pagemap: number, mappings: AddressRange): boolean {
    return this.#reachesFirst(pagemap, mappings, Page.present | Page.swapped);
  }

  /** The search fails if it meets an untracked mapping before it finds a page that is in all these categories. */
  #reachesFirst(pagemap: number, { start, end }: AddressRange, kinds: bigint): boolean {
    const argument = this.#argument.fill(0);
    argument.writeBigUInt64LE(BigInt(ARGUMENT_BYTES), 0);
    argument.writeBigUInt64LE(CHECK_WPASYNC, 8);
    argument.writeBigUInt64LE(BigInt(start), 16);
    argument.writeBigUInt64LE(BigInt(end), 24);
    argument.writeBigUInt64LE(BigInt(this.#regionsAddress), 40);
    argument.writeBigUInt64LE(1n, 48);
    argument.writeBigUInt64LE(1n, 56);
    argument.writeBigUInt64LE(kinds, 72);
    argument.writeBigUInt64LE(Page.present, 88);
    return ioctl(pagemap, PAGEMAP_SCAN, argument) >= 0;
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
    const argument = this.#argument;
    let stepBytes = FIRST_STEP_BYTES;
    while (at < options.end) {
      const query = QUERIES[pages];
      argument.writeBigUInt64LE(BigInt(ARGUMENT_BYTES), 0);
      argument.writeBigUInt64LE(query.flags, 8);
      argument.writeBigUInt64LE(BigInt(at), 16);
      const end = Math.min(options.end, at + stepBytes);
      argument.writeBigUInt64LE(BigInt(end), 24);
      argument.writeBigUInt64LE(0n, 32);
      argument.writeBigUInt64LE(BigInt(this.#regionsAddress), 40);
      argument.writeBigUInt64LE(BigInt(REGIONS), 48);
      argument.writeBigUInt64LE(0n, 56);
      argument.writeBigUInt64LE(query.inverted, 64);
      argument.writeBigUInt64LE(query.allOf, 72);
      argument.writeBigUInt64LE(query.anyOf, 80);
      argument.writeBigUInt64LE(query.returned | (answers().guards ? Page.guard : 0n), 88);
      const calledMs = performance.now();
      const found = ioctl(pagemap, PAGEMAP_SCAN, argument);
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
      const next = Number(argument.readBigUInt64LE(32));
      const halves = this.#halves;
      const tellsGaps = pages === "all-tracked";
      let last = at;
      for (let index = 0; index < found; index += 1) {
        const word = index * REGION_WORDS * 2;
        const start = (halves[word] ?? 0) + (halves[word + 1] ?? 0) * 2 ** 32;
        if (tellsGaps && start > last) tell(last, start, false);
        last = (halves[word + 2] ?? 0) + (halves[word + 3] ?? 0) * 2 ** 32;
        const kinds = halves[word + 4] ?? 0;
        if ((kinds & EMPTY) === 0 && (!tellsGaps || (kinds & THERE) !== 0))
          tell(start, last, (kinds & WRITTEN) !== 0);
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
  const accepts = (returned: bigint): boolean => {
    const argument = Buffer.alloc(ARGUMENT_BYTES);
    argument.writeBigUInt64LE(BigInt(ARGUMENT_BYTES), 0);
    argument.writeBigUInt64LE(returned, 88);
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
