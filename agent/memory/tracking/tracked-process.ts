/**
 * Keeps track of the pages of one process that may differ from what was read of them last.
 *
 * A page counts as unchanged only on proof: the kernel has no mark on it, it was read after its mark was reset,
 * and no write that bypasses the marks was under way then (../io/pinned-pages.ts). All others are read again.
 */

import { clipped, inRanges, type Pages, pagesOf, union, without } from "../page-runs.ts";
import type { ProcessMemory } from "../process-memory.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { changeablePages, type FoundMapping, lookAtMappings, type Turn } from "./look.ts";
import type { WriteMarks } from "./marks.ts";
import { SoftDirtyBits } from "./soft-dirty.ts";

export class TrackedProcess implements Disposable {
  readonly startTicks: number;
  readonly #marks: WriteMarks | undefined;
  /** Pages whose marks were reset, but which are not proven unchanged. They must be read again. */
  #doubted: readonly Pages[] = [];

  /** @param marks undefined if the kernel does not mark this process's writes */
  constructor({ startTicks }: ProcessMemory, marks: WriteMarks | undefined) {
    this.startTicks = startTicks;
    this.#marks = marks;
  }

  /** False means that all pages of the process are read in each round, and in the freeze. */
  get knowsWrites(): boolean {
    return this.#marks !== undefined;
  }

  /** Begins a round. Returns the pages to read in it, sorted by address. They are in doubt until `endRound`. */
  async beginRound(memory: ProcessMemory, turn: Turn): Promise<readonly Pages[]> {
    if (this.#marks === undefined) this.#doubted = changeablePages(await lookAtMappings(memory, turn));
    else {
      const written = await this.#marks.reset(memory, turn);
      // Keep only pages that still exist: reading a discarded page would make the kernel map a new one.
      const left = this.#doubted.length === 0 ? [] : await lookAtMappings(memory, turn);
      this.#doubted = union(
        written,
        left.flatMap(({ there }) => among(this.#doubted, there)),
      );
    }
    return this.#doubted;
  }

  /** Returns the pages that the kernel has marked since the round began. */
  async writtenInRound(memory: ProcessMemory, turn: Turn): Promise<readonly Pages[]> {
    return ((await this.#marks?.look(memory, turn)) ?? []).flatMap(({ written }) => written ?? []);
  }

  /** @param doubted the pages of the round that were not read, or may have been read too early */
  endRound(doubted: readonly Pages[]): void {
    if (this.#marks !== undefined) this.#doubted = doubted;
  }

  /** Returns the pages that exist, and those among them that may have changed. Exact if the process is frozen. */
  async look(memory: ProcessMemory, turn: Turn): Promise<readonly FoundMapping[]> {
    const found = await (this.#marks?.look(memory, turn) ?? lookAtMappings(memory, turn));
    return found.map((mapping) => {
      const doubted = clipped(this.#doubted, mapping.start, mapping.end);
      if (mapping.written === undefined || doubted.length === 0) return mapping;
      return { ...mapping, written: union(mapping.written, among(doubted, mapping.there)) };
    });
  }

  /** Filters the pages that godwit-crowd found unmarked in a frozen process down to those that are surely unchanged. */
  unchangedAmong(memory: ProcessMemory, unmarked: readonly Pages[]): readonly Pages[] {
    return this.#marks?.areRight(memory) === true ? without(unmarked, this.#doubted) : [];
  }

  /** Estimates how many pages a freeze would have to read now, although most of them have not changed. */
  async comparedPages(memory: ProcessMemory, turn: Turn): Promise<number> {
    const isCoarse = this.#marks instanceof SoftDirtyBits;
    return pagesOf(isCoarse ? changeablePages(await this.look(memory, turn)) : this.#doubted);
  }

  [Symbol.dispose](): void {
    this.#marks?.[Symbol.dispose]();
  }
}

/** Returns the pages that are in both lists. */
const among = (runs: readonly Pages[], others: readonly Pages[]): Pages[] =>
  inRanges(
    runs,
    others.map(({ address, pages }) => ({ start: address, end: address + pages * PAGE_BYTES })),
  );
