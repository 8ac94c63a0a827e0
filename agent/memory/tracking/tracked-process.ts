/** Tracks which pages a running process writes. */

import { closeSync, writeFileSync } from "node:fs";

import type { Mapping } from "../mappings.ts";
import { NO_PAGES } from "../pagemap-read.ts";
import type { Pages } from "../page-runs.ts";
import type { MemoryRun, ProcessMemory } from "../process-memory.ts";
import { within } from "../rising-ranges.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { type AddressRange, PagemapScanner, type ScanOptions } from "../../native/pagemap-scan.ts";
import { enableWriteTracking, trackWrites } from "../../native/userfaultfd.ts";
import { lookAt } from "./look.ts";
import type { WriteTracking } from "./support.ts";
import type { Tracer } from "./tracer.ts";

/**
 * Tells whether the kernel is to track writes to a mapping. The pages of other mappings are compared by their
 * hashes instead. Private file mappings have few pages of their own, and these may become the file's again.
 * CRIU puts its own code into executable mappings during a dump.
 */
function isTracked(mapping: Mapping): boolean {
  return mapping.anonymous && !mapping.executable;
}

/** Tells whether a range overlaps one of the ranges, which must be sorted and without overlaps. */
const touches = (ranges: readonly AddressRange[], { start, end }: AddressRange): boolean =>
  within(ranges, start, end).next().done !== true;

/**
 * If there are no more untracked pages than this, they are compared in each round and not tracked. Comparing
 * them takes about a millisecond.
 */
const COMPARED_PAGES = 512;

/** A mapping of a frozen process. The lists are sorted by address. */
export interface LastMapping extends AddressRange {
  /** Pages with content of their own. */
  readonly there: readonly Pages[];
  /** The pages among them that were written since the last round; undefined means that this is not known. */
  readonly written: readonly MemoryRun[] | undefined;
}

/**
 * Finds out which pages a process has written. The caller opens the process's memory anew each time, because
 * a process that starts another program (execve) leaves its old memory behind. The new memory is not tracked
 * at first, and all of its pages count as written.
 */
export class TrackedProcess implements Disposable {
  readonly startTicks: number;
  readonly #pid: number;
  readonly #scanner = new PagemapScanner();
  #userfaultfd: number | undefined;
  #marksSoftDirty: boolean;
  #tracksAny = false;

  private constructor(memory: ProcessMemory, userfaultfd: number | undefined, marksSoftDirty: boolean) {
    this.#pid = memory.pid;
    this.startTicks = memory.startTicks;
    this.#userfaultfd = userfaultfd;
    this.#marksSoftDirty = marksSoftDirty;
  }

  /**
   * @param tracer Needed for write protection.
   * @param onUntracked Told why the writes of a process cannot be tracked. All of its pages are then
   * compared.
   */
  static async begin(
    memory: ProcessMemory,
    tracking: WriteTracking["kind"],
    tracer: Tracer | undefined,
    onUntracked: (reason: string) => void,
  ): Promise<TrackedProcess> {
    let userfaultfd: number | undefined;
    if (tracking === "write-protect" && tracer !== undefined) {
      try {
        userfaultfd = await tracer.userfaultfdOf(memory.pid);
        enableWriteTracking(userfaultfd);
      } catch (error) {
        if (userfaultfd !== undefined) closeSync(userfaultfd);
        userfaultfd = undefined;
        onUntracked((error as Error).message);
      }
    }
    return new TrackedProcess(memory, userfaultfd, tracking === "soft-dirty");
  }

  /** Tells whether CRIU may be told that unwritten pages have been sent already. */
  get knowsWrites(): boolean {
    return this.#userfaultfd !== undefined || this.#marksSoftDirty;
  }

  /**
   * Yields the runs of pages to look at in a round, sorted by address, and tracks their writes anew. These
   * are the pages written since the last round if the kernel knows them, else all pages. Runs without pages
   * have the same meaning as in ProcessMemory.runs.
   */
  *takeWritten(memory: ProcessMemory): Generator<MemoryRun> {
    const userfaultfd = this.#userfaultfd;
    if (userfaultfd === undefined) {
      // Clear the marks before reading anything: a page that is read twice costs time, but a missed write
      // would lose data.
      if (this.#marksSoftDirty) this.#marksSoftDirty = this.#clearSoftDirty();
      yield* memory.runs();
      return;
    }
    const fresh = yield* this.#trackMore(memory, userfaultfd);
    for (const mapping of yield* memory.mappingsInTurns()) {
      const isFresh = touches(fresh, mapping);
      const reset = isFresh ? "all-reset" : "written-reset";
      yield* this.#scan(memory, mapping, isTracked(mapping) ? reset : "all");
    }
  }

  /**
   * Makes the kernel track mappings that it does not track yet, and returns the added ranges.
   *
   * All pages in these ranges count as written. A mapping can lose its tracking but keep its marks (mremap,
   * when the moved part merges with its neighbours), and later writes to it leave no trace. Registering it
   * again would make its pages look as if they had always been tracked. For that reason, a small number of
   * untracked pages is compared in each round and not registered.
   *
   * The kernel is told to track whole stretches of the address space, gaps included, and not single mappings.
   * If a mapping has changed since it was listed, only a part of it would be registered. This would cut it in
   * two, and its process could no longer move it (mremap fails with EFAULT).
   */
  *#trackMore(memory: ProcessMemory, userfaultfd: number): Generator<MemoryRun, AddressRange[]> {
    const untracked: Mapping[] = [];
    let pages = 0;
    for (const mapping of yield* memory.mappingsInTurns()) {
      if (!isTracked(mapping) || this.#scanner.isTracked(memory.pagemap, mapping)) continue;
      untracked.push(mapping);
      for (const run of this.#scan(memory, mapping, "all")) {
        pages += run.pages;
        yield NO_PAGES;
      }
    }
    if (this.#tracksAny && pages <= COMPARED_PAGES) return [];
    this.#tracksAny = true;
    return memory
      .stretches(isTracked)
      .filter((stretch) => touches(untracked, stretch) && trackWrites(userfaultfd, stretch));
  }

  /**
   * For a frozen process under write protection, returns which pages exist and which of them were written
   * since the last round. Returns undefined when the kernel marks writes in another way, because CRIU then
   * finds them itself. `turn` is awaited now and then to let other work run.
   */
  async lookAtLast(
    memory: ProcessMemory,
    turn: () => Promise<void>,
  ): Promise<readonly LastMapping[] | undefined> {
    if (this.#userfaultfd === undefined) return undefined;
    const looked: LastMapping[] = [];
    const mappings = memory.mappingsInTurns();
    let step = mappings.next();
    for (; step.done !== true; step = mappings.next()) await turn();
    for (const mapping of step.value) {
      const { start, end } = mapping;
      const told = isTracked(mapping) && this.#scanner.isTracked(memory.pagemap, mapping);
      const range = { start, end, pages: told ? "all-tracked" : "all" } as const;
      const { there, written } = await lookAt(this.#scanner, memory.pagemap, range, turn);
      looked.push({ start, end, there, written: told ? written : undefined });
    }
    return looked;
  }

  *#scan(
    memory: ProcessMemory,
    { start, end }: AddressRange,
    pages: ScanOptions["pages"],
  ): Generator<MemoryRun> {
    yield NO_PAGES;
    for (const found of this.#scanner.scan(memory.pagemap, { start, end, pages }))
      yield { address: found.start, pages: (found.end - found.start) / PAGE_BYTES };
  }

  #clearSoftDirty(): boolean {
    try {
      writeFileSync(`/proc/${this.#pid}/clear_refs`, "4");
      return true;
    } catch {
      return false; // the process has ended
    }
  }

  /** Ends the tracking at once, whatever state the process is in. */
  [Symbol.dispose](): void {
    if (this.#userfaultfd !== undefined) closeSync(this.#userfaultfd);
    this.#userfaultfd = undefined;
  }
}
