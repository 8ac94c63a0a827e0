/** Reads the memory of running processes from outside. */

import { openSync, closeSync, readSync } from "node:fs";

import { PAGE_BYTES } from "../model/page-size.ts";
import {
  type AddressRange,
  canScanPagemap,
  PagemapScanner,
  type RangeFound,
} from "../native/pagemap-scan.ts";
import { readText } from "../../shared/linux/proc.ts";
import { processStat } from "../../shared/linux/process.ts";
import { type AnyMapping, HIGHEST_ADDRESS, LOWEST_ADDRESS, type Mapping, readMappings } from "./mappings.ts";
import type { Pages } from "./page-runs.ts";
import { checkReserved, readSteps } from "./pagemap-read.ts";

/** An empty run. Yielding it only lets the caller give the event loop a turn. */
const NO_PAGES: Pages = { address: 0, pages: 0 };

/** One scanner serves all processes, because it uses its buffers only within a step. */
const scanner = new PagemapScanner();

/** Runs a generator to its end without interruption, and returns its result. */
function toTheEnd<T>(steps: Generator<unknown, T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/**
 * A running process's private memory, read through /proc. It changes while it is read, so what is read is a
 * guess that the final dump corrects. A process that has ended reads as having no memory.
 */
export class ProcessMemory implements Disposable {
  readonly pid: number;
  /** Pid inside the process's own pid namespace, by which CRIU names its files. */
  readonly innerPid: number;
  readonly startTicks: number;
  readonly #memory: number;
  readonly #pagemap: number;

  private constructor(pid: number, innerPid: number, startTicks: number, memory: number, pagemap: number) {
    this.pid = pid;
    this.innerPid = innerPid;
    this.startTicks = startTicks;
    this.#memory = memory;
    this.#pagemap = pagemap;
  }

  /**
   * Returns undefined when the process is gone, or when it has no memory of its own (threads and kernel
   * threads).
   */
  static open(pid: number): ProcessMemory | undefined {
    try {
      const status = readText(`/proc/${pid}/status`);
      const innerPid = Number(/^NSpid:.*?(\d+)$/m.exec(status)?.[1]);
      const stat = processStat(pid);
      if (status === "" || stat === undefined) return undefined;
      const memory = openSync(`/proc/${pid}/mem`, "r");
      try {
        const pagemap = openSync(`/proc/${pid}/pagemap`, "r");
        return new ProcessMemory(pid, innerPid, stat.startTicks, memory, pagemap);
      } catch (error) {
        closeSync(memory);
        throw error;
      }
    } catch {
      return undefined;
    }
  }

  /** Resident private memory in bytes, including pages that are still shared with a parent since a fork. */
  get privateBytes(): number {
    const [, resident = 0, shared = 0] = readText(`/proc/${this.pid}/statm`).split(" ").map(Number);
    return (resident - shared) * PAGE_BYTES;
  }

  /** An open /proc/PID/mem. */
  get descriptor(): number {
    return this.#memory;
  }

  /** An open /proc/PID/pagemap. */
  get pagemap(): number {
    return this.#pagemap;
  }

  /**
   * Yields runs of the pages that a dump would contain: present or swapped out, and not a file's. The time it
   * takes depends on the memory that exists, not on how much the process has reserved. A run without pages
   * only means that some milliseconds may have passed, so that the caller can let other work have a turn.
   * @throws GodwitError `refused` when a kernel without PAGEMAP_SCAN would have to look through too much
   * memory.
   */
  *runs(): Generator<Pages> {
    const mappings = yield* this.#mappingsInSteps();
    if (!canScanPagemap()) checkReserved(this.pid, mappings);
    let runs: Pages[] = [];
    const take = (start: number, end: number): void => {
      runs.push({ address: start, pages: (end - start) / PAGE_BYTES });
    };
    for (const range of joinedRanges(mappings)) {
      for (const _ of this.findPages(range, take)) {
        yield NO_PAGES;
        yield* runs;
        runs = [];
      }
    }
  }

  /** Like `runs`, for one range, in steps of a millisecond or two. */
  findPages({ start, end }: AddressRange, tell: RangeFound): Generator<void> {
    return canScanPagemap()
      ? scanner.steps(this.#pagemap, { start, end, pages: "all" }, tell)
      : readSteps(this.#pagemap, { start, end }, tell);
  }

  /**
   * Reads pages into the buffer from `offset` on. Returns the number of whole pages read, which is smaller
   * than requested when memory was unmapped in the meantime.
   */
  readPages(buffer: Buffer, offset: number, address: number, pages: number): number {
    return Math.floor(this.#read(buffer, offset, address, pages * PAGE_BYTES) / PAGE_BYTES);
  }

  /** Returns fewer bytes than requested where the process has no memory. */
  read(address: number, bytes: number): Buffer {
    const buffer = Buffer.allocUnsafe(bytes);
    return buffer.subarray(0, this.#read(buffer, 0, address, bytes));
  }

  #read(buffer: Buffer, offset: number, position: number, bytes: number): number {
    try {
      return readSync(this.#memory, buffer, offset, bytes, position);
    } catch {
      return 0; // the memory was unmapped, or the process has ended
    }
  }

  /** Returns the private mappings, sorted by address. */
  mappings(): Mapping[] {
    return toTheEnd(this.#mappingsInSteps());
  }

  /** Like `mappings`, but awaits `turn` now and then, because a process may have a million mappings. */
  async mappingsInTurns(turn: () => Promise<void>): Promise<Mapping[]> {
    for (const steps = this.#mappingsInSteps(); ; await turn()) {
      const { done, value } = steps.next();
      if (done === true) return value;
    }
  }

  *#mappingsInSteps(): Generator<typeof NO_PAGES, AnyMapping[]> {
    return (yield* this.#layout()).filter(({ own }) => own);
  }

  /**
   * Returns the parts of the address space between the mappings that `meant` rejects, sorted by address. Each
   * part contains at least one accepted mapping, and the gaps between and around them. A mapping that the
   * process makes, grows or moves later is therefore likely to lie in one part as a whole.
   *
   * Other work cannot run in between, because the process would change its mappings meanwhile. This takes up
   * to 0.2 s for the 65,530 mappings that a kernel allows by default.
   */
  stretches(meant: (mapping: Mapping) => boolean): AddressRange[] {
    const stretches: AddressRange[] = [];
    let start = LOWEST_ADDRESS;
    let isWanted = false;
    const close = (end: number): void => {
      if (isWanted && end > start) stretches.push({ start, end });
      isWanted = false;
    };
    for (const mapping of toTheEnd(this.#layout())) {
      if (mapping.own && meant(mapping)) isWanted = true;
      else {
        close(mapping.start);
        start = mapping.end;
      }
    }
    close(HIGHEST_ADDRESS);
    return stretches;
  }

  *#layout(): Generator<typeof NO_PAGES, AnyMapping[]> {
    const layout: AnyMapping[] = [];
    for (const part of readMappings(this.pid)) {
      for (const mapping of part) layout.push(mapping);
      yield NO_PAGES;
    }
    return layout;
  }

  [Symbol.dispose](): void {
    closeSync(this.#memory);
    closeSync(this.#pagemap);
  }
}

/**
 * A program's libraries make hundreds of adjacent mappings, which one search can cover. An inaccessible mapping ends a
 * range, because it may cut a read short.
 */
function joinedRanges(mappings: readonly AnyMapping[]): AddressRange[] {
  const joined: { start: number; end: number }[] = [];
  for (const [at, { end, start }] of mappings.entries()) {
    const last = joined.at(-1);
    if (last?.end === start && mappings[at - 1]?.usable === true) last.end = end;
    else joined.push({ start, end });
  }
  return joined;
}
