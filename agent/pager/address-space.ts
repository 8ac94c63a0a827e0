/** Fills the missing memory of one restored process, or of one that it forked. */

import { closeSync } from "node:fs";

import { FaultDescriptor, type Placing } from "../native/fault-descriptor.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";
import type { DumpFiles } from "./dump-files.ts";
import type { DumpPages } from "./dump-pages.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { PendingPages, type PendingRange } from "./pending-pages.ts";
import { around, BLOCK_PAGES, placeBlock, readBlock } from "./placing.ts";
import { SharedMappings } from "./shared-mappings.ts";

/** After this many searches in which no missing page was in a mapping, the pages count as lost. */
const FRUITLESS_LOOKS = 50;

/**
 * The pages that one process still lacks, and the page faults that its threads wait for. A forked process has
 * an address space of its own, which begins with what its parent lacked at that moment.
 */
export class AddressSpace implements Disposable {
  readonly descriptor: FaultDescriptor;
  /** Nothing can be put in place before this time, on the clock of performance.now(). */
  restsUntilMs = 0;
  readonly dump: DumpPages;
  readonly #files: DumpFiles;
  readonly #pending: PendingPages;
  readonly #isForked: boolean;
  #shared = new SharedMappings([], () => []);
  /** Where the process will probably access its memory first. */
  #likely: readonly AddressRange[];
  #waiting = new Set<number>();
  /** Address at which filling continues. */
  #cursor = 0;
  /** Whether anything was put in place, or any event came, since filling last began at the lowest address. */
  #isFruitful = true;
  #fruitlessLooks = 0;
  #hasEnded = false;
  /**
   * Value of `dump.arrivals` when the last search found that none of the missing pages had arrived. A new
   * search makes sense only when the value has changed.
   */
  #starvedAt = -1;

  private constructor(
    descriptor: number,
    dump: DumpPages,
    files: DumpFiles,
    pending: PendingPages,
    { isForked, likely }: { readonly isForked: boolean; readonly likely: readonly AddressRange[] },
  ) {
    this.descriptor = new FaultDescriptor(descriptor);
    this.dump = dump;
    this.#files = files;
    this.#pending = pending;
    this.#isForked = isForked;
    this.#likely = likely;
  }

  /**
   * Begins to fill a process that is being restored.
   * @param likely Where it will probably access its memory first.
   */
  static restored(
    descriptor: number,
    dump: DumpPages,
    files: DumpFiles,
    likely: readonly AddressRange[],
  ): AddressSpace {
    const pending = new PendingPages(dump.missing);
    return new AddressSpace(descriptor, dump, files, pending, { isForked: false, likely });
  }

  /** Makes the pager fill the process's shared memory too. The process must not have run yet. */
  share(mappings: SharedMappings): void {
    mappings.register(this.descriptor);
    this.#shared = mappings;
  }

  /** The process has all of its memory, or is gone. */
  get isDone(): boolean {
    return this.#hasEnded || (this.#pending.isEmpty && this.#shared.isComplete && this.#waiting.size === 0);
  }

  /** The descriptor is closed. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get isAwaited(): boolean {
    return this.#waiting.size > 0;
  }

  /** All missing pages have yet to arrive from the source. */
  get isStarved(): boolean {
    return this.#starvedAt === this.dump.arrivals && !this.isDone;
  }

  /** Whether any thread waits for a page that can be put in place now. */
  get isAnswerable(): boolean {
    return [...this.#waiting].some((address) => {
      const page = this.#pageOf(address);
      return page === undefined || this.dump.isPresent(page);
    });
  }

  /**
   * Yields the pages that threads wait for and that have not arrived, together with those around them, by
   * their addresses in the dump.
   */
  *wanted(): Generator<{ readonly address: number; readonly pages: number }> {
    for (const address of this.#waiting) {
      const page = this.#pageOf(address);
      const range = this.#pending.find(address);
      if (page === undefined || range === undefined || this.dump.isPresent(page)) continue;
      const { start, end, page: first } = around(address, range);
      yield { address: this.dump.addressOf(first), pages: (end - start) / PAGE_BYTES };
    }
  }

  #pageOf(address: number): number | undefined {
    const range = this.#pending.find(address);
    return range === undefined ? undefined : range.page + (address - range.start) / PAGE_BYTES;
  }

  /** Reads the events of this address space. Returns the address spaces of processes that were forked in the meantime. */
  look(): AddressSpace[] {
    const children: AddressSpace[] = [];
    for (const event of this.#shared.events(this.descriptor)) {
      switch (event.kind) {
        case "fault":
          // Answer faults only after all events before them are known, because the kernel reports faults
          // first.
          this.#waiting.add(event.address);
          break;
        case "removed":
          this.#settle(this.#pending.take(event.start, event.end));
          break;
        case "moved":
          this.#settle(this.#pending.move(event.from, event.to, event.bytes));
          break;
        case "fork": {
          const pending = this.#pending.clone();
          this.dump.need(pending.ranges);
          const child = new AddressSpace(event.descriptor, this.dump, this.#files, pending, {
            isForked: true,
            likely: [],
          });
          child.#shared = this.#shared.clone();
          children.push(child);
          break;
        }
      }
      this.#isFruitful = true;
    }
    return children;
  }

  /**
   * Answers the page faults of waiting threads. Those that cannot be answered yet are kept for the next call.
   */
  answer(): Placing {
    let worst: Placing = "done";
    for (const address of this.#waiting) {
      const range = this.#pending.find(address);
      if (range !== undefined && !this.dump.isPresent(this.#pageOf(address) ?? 0)) continue;
      const outcome =
        range === undefined
          ? (this.#shared.answer(this.descriptor, address) ?? this.#zero(address))
          : this.#placeAround(address, range);
      if (outcome === "ended") return outcome;
      if (outcome === "changing" || outcome === "full") worst = outcome;
      else this.#waiting.delete(address);
    }
    return worst;
  }

  /** Some of the pages that will probably be accessed first are not in place yet. */
  get isAnticipating(): boolean {
    return this.#likely.length > 0 && !this.isDone;
  }

  /**
   * Prefetches some of the pages that the process will probably access first. "nowhere" means that its mappings are not
   * ready for them.
   */
  anticipate(): Placing {
    const [likely, ...others] = this.#likely;
    if (likely === undefined) return "done";
    const range = this.#pending.next(likely.start, BLOCK_PAGES, this.dump.present);
    if (range !== undefined && range.start >= likely.start && range.start < likely.end) {
      // CRIU hands over a process long before it has moved its mappings into place. One page is enough to find that out.
      const first = this.#place({ ...range, end: range.start + PAGE_BYTES });
      const end = Math.min(range.end, likely.end);
      if (first.outcome !== "done" || first.end === end) return first.outcome;
      return this.#place({ start: first.end, end, page: range.page + 1 }).outcome;
    }
    this.#likely = others;
    return "done";
  }

  /** From now on, fills missing pages in the order of their addresses. */
  anticipateNoMore(): void {
    this.#likely = [];
  }

  /**
   * Puts some missing pages in place. "nowhere" means that all of them were tried since the last such result, and none
   * was in a mapping. The kernel reports every mapping that goes away, so their mappings must be about to appear.
   * @throws when they never do.
   */
  fill(): Placing {
    if (this.#pending.isEmpty && !this.#shared.isComplete) return this.#shared.fill(this.descriptor);
    const range = this.#pending.next(this.#cursor, BLOCK_PAGES, this.dump.present);
    if (range === undefined) {
      this.#starvedAt = this.dump.arrivals;
      return "done";
    }
    if (range.start < this.#cursor) {
      this.#cursor = 0;
      this.#fruitlessLooks = this.#isFruitful ? 0 : this.#fruitlessLooks + 1;
      if (this.#fruitlessLooks > 0) return this.#giveUpIfLost();
      this.#isFruitful = false;
    }
    const { outcome, end } = this.#place(range);
    if (end > range.start) this.#isFruitful = true;
    this.#cursor = outcome === "nowhere" ? end + PAGE_BYTES : end;
    return outcome === "nowhere" ? "done" : outcome;
  }

  #giveUpIfLost(): Placing {
    if (this.#fruitlessLooks < FRUITLESS_LOOKS) return "nowhere";
    // A forked child never gets memory that its parent has kept from its children (MADV_DONTFORK).
    if (!this.#isForked) throw new Error("a process has no mapping for its missing pages");
    return "ended";
  }

  #placeAround(address: number, range: PendingRange): Placing {
    const { start, end } = this.#presentAround(address, around(address, range), range);
    const page = range.page + (start - range.start) / PAGE_BYTES;
    const { outcome } = this.#place({ start, end, page });
    if (outcome === "done") this.#cursor = end;
    if (outcome !== "nowhere" || this.#pending.find(address) === undefined) return outcome;
    // The neighbours may be in another mapping. If not even this page is in a mapping, no thread can be
    // waiting for it.
    const { outcome: single } = this.#place({
      start: address,
      end: address + PAGE_BYTES,
      page: range.page + (address - range.start) / PAGE_BYTES,
    });
    if (single === "nowhere") this.descriptor.wake(address, PAGE_BYTES);
    return single;
  }

  /** Returns the part of the range around this address whose content has arrived without a gap. */
  #presentAround(
    address: number,
    { start, end }: { readonly start: number; readonly end: number },
    range: PendingRange,
  ): { readonly start: number; readonly end: number } {
    const isPresent = (at: number): boolean =>
      this.dump.isPresent(range.page + (at - range.start) / PAGE_BYTES);
    let [first, last] = [address, address + PAGE_BYTES];
    while (first > start && isPresent(first - PAGE_BYTES)) first -= PAGE_BYTES;
    while (last < end && isPresent(last)) last += PAGE_BYTES;
    return { start: first, end: last };
  }

  /** Puts missing pages in place, which must fit the buffer. Also returns the address that it reached. */
  #place(range: PendingRange): { outcome: Placing; end: number } {
    readBlock(this.dump, this.#files, range);
    return placeBlock(this.descriptor, range, (start, end) => this.#settle(this.#pending.take(start, end)));
  }

  /** Fills in a page that the dump does not have, because it was never written or was discarded. */
  #zero(address: number): Placing {
    const { outcome } = this.descriptor.zero(address, PAGE_BYTES);
    // The page is there already, or its mapping is gone. Wake the waiting thread so that it tries again.
    if (outcome === "exists" || outcome === "nowhere") this.descriptor.wake(address, PAGE_BYTES);
    return outcome;
  }

  #settle(ranges: readonly PendingRange[]): void {
    this.#files.giveBack(this.dump.settle(ranges));
  }

  /** Stops filling the process and gives up the pages that it lacked. */
  [Symbol.dispose](): void {
    if (!this.#hasEnded) closeSync(this.descriptor.number);
    this.#hasEnded = true;
    this.#waiting.clear();
    this.#settle(this.#pending.take(0, Infinity));
  }
}
