/**
 * Marks written pages by asynchronous write protection (Linux 6.7).
 *
 * A protected page is unchanged only if its mapping has been registered with the userfaultfd ever since. mremap ends
 * the registration of the mapping that it moves, and of any that this merges with. Their pages may still show as
 * protected while they are written. So protection is ignored in a mapping that is not registered, and is removed from
 * every range that gets registered.
 */

import { closeSync } from "node:fs";

import { type AddressRange, PagemapScanner, type ScanOptions } from "../../native/pagemap-scan.ts";
import { linesOf } from "../../../shared/linux/proc.ts";
import { enableWriteTracking, trackWrites, unprotect } from "../../native/userfaultfd.ts";
import type { Mapping } from "../mappings.ts";
import { type Pages, pagesOf } from "../page-runs.ts";
import type { ProcessMemory } from "../process-memory.ts";
import { within } from "../rising-ranges.ts";
import { allPagesIn, collectPages, type FoundMapping, lookAtMappings, type Turn } from "./look.ts";
import { isMarkable, type WriteMarks } from "./marks.ts";

/**
 * If there are no more unregistered pages than this, they are compared in each round. That takes about a
 * millisecond, whereas registering makes all pages around them count as written.
 */
const COMPARED_PAGES = 512;
/** A mapping of up to this size, such as a library's variables, is searched together with its neighbours. */
const TINY_BYTES = 1024 * 1024;
/** Removing the protection fails if the process makes a mapping just then. */
const TRIES = 10;

const scanner = new PagemapScanner();

export class WriteProtection implements WriteMarks {
  /** Undefined once the marks are no longer reliable. */
  #userfaultfd: number | undefined;
  #hasRegistered = false;

  /** @param userfaultfd belongs to this object from now on, also if it throws */
  constructor(userfaultfd: number) {
    this.#userfaultfd = userfaultfd;
    try {
      enableWriteTracking(userfaultfd);
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  async reset(memory: ProcessMemory, turn: Turn): Promise<readonly Pages[]> {
    const isFirst = !this.#hasRegistered;
    await this.#registerMore(memory, turn);
    const found = await lookAtMappings(memory, turn, (mapping) =>
      this.#counts(mapping) ? scan(memory, mapping, "written-reset", turn) : undefined,
    );
    // The first round reads everything: the protection of an earlier copy may not have ended yet.
    return (isFirst ? await lookAtMappings(memory, turn) : found).flatMap(({ there }) => there);
  }

  look(memory: ProcessMemory, turn: Turn): Promise<FoundMapping[]> {
    const lookIf = (isTracked: (range: AddressRange) => boolean) => (mapping: Mapping) =>
      this.#counts(mapping) && mapping.end - mapping.start > TINY_BYTES && isTracked(mapping)
        ? scan(memory, mapping, "all-tracked", turn)
        : undefined;
    return lookAtMappings(
      memory,
      turn,
      lookIf((mapping) => scanner.isTracked(memory.pagemap, mapping)),
      lookIf((row) => scanner.areAllTracked(memory.pagemap, row)),
      (mapping) => this.#counts(mapping),
    );
  }

  areRight(): boolean {
    return this.#userfaultfd !== undefined;
  }

  #counts(mapping: Mapping): boolean {
    return this.#userfaultfd !== undefined && isMarkable(mapping);
  }

  /**
   * Registers whole stretches of the address space, gaps included, and not single mappings. If a mapping has
   * changed since it was listed, only a part of it would be registered. This would cut it in two, and its
   * process could no longer move it (mremap fails with EFAULT).
   */
  async #registerMore(memory: ProcessMemory, turn: Turn): Promise<void> {
    const unregistered: Mapping[] = [];
    let pages = 0;
    for (const mapping of await memory.mappingsInTurns(turn)) {
      if (!this.#counts(mapping) || scanner.isTracked(memory.pagemap, mapping)) continue;
      unregistered.push(mapping);
      if (this.#hasRegistered) pages += pagesOf((await allPagesIn(memory, mapping, turn)).there);
    }
    if (this.#hasRegistered && pages <= COMPARED_PAGES) return;
    this.#hasRegistered = true;
    const refused = memory
      .stretches(isMarkable)
      .filter((stretch) => touches(unregistered, stretch) && !this.#register(stretch));
    if (refused.length === 0) return;
    // One droppable mapping makes the kernel refuse its whole stretch, and glibc has one for getrandom.
    const droppable = droppableStarts(memory.pid);
    for (const stretch of memory.stretches((mapping) => isMarkable(mapping) && !droppable.has(mapping.start)))
      if (touches(refused, stretch)) this.#register(stretch);
  }

  /** Returns whether the stretch is registered. Its pages then count as written. */
  #register(stretch: AddressRange): boolean {
    if (this.#userfaultfd === undefined) return false;
    const userfaultfd = this.#userfaultfd;
    if (!trackWrites(userfaultfd, stretch)) return false;
    for (let tries = 0; tries < TRIES; tries += 1) {
      if (unprotect(userfaultfd, stretch)) return true;
      trackWrites(userfaultfd, stretch);
    }
    this[Symbol.dispose]();
    return false;
  }

  /** Ends the tracking at once, whatever state the process is in. */
  [Symbol.dispose](): void {
    if (this.#userfaultfd !== undefined) closeSync(this.#userfaultfd);
    this.#userfaultfd = undefined;
  }
}

const scan = (memory: ProcessMemory, { start, end }: AddressRange, pages: ScanOptions["pages"], turn: Turn) =>
  collectPages((tell) => scanner.steps(memory.pagemap, { start, end, pages }, tell), turn);

/** Tells whether a range overlaps one of the ranges, which must be sorted and without overlaps. */
const touches = (ranges: readonly AddressRange[], { start, end }: AddressRange): boolean =>
  within(ranges, start, end).next().done !== true;

function droppableStarts(pid: number): Set<number> {
  const starts = new Set<number>();
  let start = 0;
  for (const lines of linesOf(`/proc/${pid}/smaps`))
    for (const line of lines)
      if (/^[0-9a-f]+-/.test(line)) start = parseInt(line, 16);
      else if (/^VmFlags:.* dp /.test(line)) starts.add(start);
  return starts;
}
