/** Fills one segment of shared memory, through any of the processes that map it. */

import { writeSync } from "node:fs";

import type { FaultDescriptor, Placing } from "../native/fault-descriptor.ts";
import type { DumpFiles } from "./dump-files.ts";
import type { DumpPages } from "./dump-pages.ts";
import { PendingPages, type PendingRange } from "./pending-pages.ts";
import { around, BLOCK_PAGES, placeBlock, readBlock } from "./placing.ts";

/** Says where a process maps all of a segment. */
export interface Mapping {
  readonly segment: SharedSegment;
  readonly start: number;
}

export class SharedSegment {
  readonly sizeBytes: number;
  readonly #file: number;
  readonly #dump: DumpPages;
  readonly #files: DumpFiles;
  /** The addresses of these pages are offsets in the segment. */
  readonly #pending: PendingPages;

  /** @param file an open descriptor of the segment */
  constructor(file: number, sizeBytes: number, dump: DumpPages, files: DumpFiles) {
    this.#file = file;
    this.sizeBytes = sizeBytes;
    this.#dump = dump;
    this.#files = files;
    this.#pending = new PendingPages(dump.missing);
  }

  get isComplete(): boolean {
    return this.#pending.isEmpty;
  }

  /** Answers a page fault of a process that maps the segment at `base`. Returns undefined unless the page is missing. */
  answer(descriptor: FaultDescriptor, base: number, address: number): Placing | undefined {
    const range = this.#pending.find(address - base);
    return range && this.#place(descriptor, base, around(address - base, range));
  }

  /** Puts the next block in place. */
  fill(descriptor: FaultDescriptor, base: number): Placing {
    const range = this.#pending.next(0, BLOCK_PAGES);
    return range === undefined ? "done" : this.#place(descriptor, base, range);
  }

  /**
   * Writes all missing pages to the segment itself, which needs no mapping. No page fault is answered meanwhile, and the
   * pages count for the host and not for the container, so this is only for a process that changes its mapping.
   */
  complete(): void {
    for (let range; (range = this.#pending.next(0, BLOCK_PAGES)) !== undefined;) {
      const content = readBlock(this.#dump, this.#files, range);
      const written = writeSync(this.#file, content, 0, content.byteLength, range.start);
      if (written < content.byteLength) throw new Error("no memory is free for its shared memory");
      this.#pending.take(range.start, range.end);
    }
  }

  #place(descriptor: FaultDescriptor, base: number, range: PendingRange): Placing {
    readBlock(this.#dump, this.#files, range);
    const [start, end] = [base + range.start, base + range.end];
    const { outcome } = placeBlock(descriptor, { start, end }, (from, to, wasThere) => {
      if (wasThere) throw new Error("a process has used its shared memory before that was in place");
      this.#pending.take(from - base, to - base);
    });
    if (outcome !== "nowhere") return outcome;
    // This happens, for example, in a child that has not inherited the mapping.
    this.complete();
    descriptor.wake(start, end - start);
    return "done";
  }
}
