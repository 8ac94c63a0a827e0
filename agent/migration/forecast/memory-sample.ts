/**
 * Estimates from a random sample of pages how fast a running container writes to its memory and how well that
 * compresses.
 */

import { setImmediate } from "node:timers/promises";

import { ProcessMemory } from "../../memory/process-memory.ts";
import { findSegments, type FoundSegment, type Segment } from "../../memory/segments.ts";
import type { DirtySample } from "../../model/dirty-curve.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { PageHasher } from "../../native/page-hash.ts";
import { sizeIn } from "../../stream/compression.ts";
import { COMPRESSED_FORMS } from "../../stream/form-choice.ts";

/**
 * Smallest sample of a large container; it may have up to twice as many pages. Reading this many (16 MiB)
 * takes about 15 ms.
 */
const SAMPLE_PAGES = 4_096;
/** A small container has one page in this many sampled, but at least FEWEST_PAGES: reading all would cost as much as a round. */
const SAMPLED_EVERY = 8;
const FEWEST_PAGES = 64;
/** Pages read before the event loop gets a turn. */
const PAGES_PER_TURN = 256;
/** Pages compressed to estimate the compressed size, 1 MiB in all. */
const COMPRESSED_PAGES = 256;
/** The sample of a small container compresses only one page in this many: more would cost as much as sending them all. */
const COMPRESSED_EVERY = 5;

interface SampledPage {
  /** A pid, or a segment of shared memory. */
  readonly owner: number | FoundSegment;
  readonly address: number;
  hash: bigint;
  isChanged: boolean;
}

/**
 * A random sample of a running container's pages. The share of them that has changed by a later look tells
 * how fast the whole memory is being written. The container is not slowed down by this.
 */
export class MemorySample {
  readonly pids: readonly number[];
  readonly segments: readonly FoundSegment[];
  readonly processes: number;
  /** All pages of the container, not only the sampled ones. */
  readonly memoryPages: number;
  /** How many of them are shared memory. */
  readonly sharedPages: number;
  readonly #pages: readonly SampledPage[];
  readonly #buffer = Buffer.allocUnsafeSlow(PAGE_BYTES);
  readonly #hasher = new PageHasher(this.#buffer);
  readonly #dirty: DirtySample[] = [];
  #takenAtMs = 0;
  compressedShare = 1;

  private constructor(
    {
      memoryPages,
      pids,
      processes,
      segments,
      sharedPages,
    }: Pick<MemorySample, "memoryPages" | "pids" | "processes" | "segments" | "sharedPages">,
    pages: readonly SampledPage[],
  ) {
    this.pids = pids;
    this.segments = segments;
    this.processes = processes;
    this.memoryPages = memoryPages;
    this.sharedPages = sharedPages;
    this.#pages = pages;
  }

  static async take(pids: readonly number[], signal: AbortSignal): Promise<MemorySample> {
    let pages: SampledPage[] = [];
    const counts = { memoryPages: 0, processes: 0, sharedPages: 0 };
    const segments = [...findSegments(pids).values()];
    let share = 1;
    const turn = fairTurns(signal);
    for (const owner of [...pids, ...segments]) {
      using memory = open(owner);
      if (memory === undefined) continue;
      if (typeof owner === "number") counts.processes += 1;
      for (const run of memory.runs()) {
        await turn();
        counts.memoryPages += run.pages;
        if (typeof owner !== "number") counts.sharedPages += run.pages;
        // These random gaps pick each page with probability `share`. A fixed step could coincide with a
        // pattern in the memory.
        for (let index = gap(share) - 1; index < run.pages; index += gap(share)) {
          pages.push({ owner, address: run.address + index * PAGE_BYTES, hash: 0n, isChanged: false });
          if (pages.length < 2 * SAMPLE_PAGES) continue;
          pages = pages.filter(() => Math.random() < 0.5);
          share /= 2;
        }
      }
      await setImmediate();
      signal.throwIfAborted();
    }
    const keptShare = Math.max(FEWEST_PAGES, counts.memoryPages / SAMPLED_EVERY) / pages.length;
    pages = pages.filter(() => Math.random() < keptShare);
    const sample = new MemorySample({ ...counts, pids, segments }, pages);
    await sample.#read(signal);
    return sample;
  }

  /** For each look at the sample, the estimated number of pages written since the sample was taken. */
  get dirty(): readonly DirtySample[] {
    return this.#dirty;
  }

  /** Reads the sampled pages again and records how many have changed. */
  async look(signal: AbortSignal): Promise<void> {
    const windowMs = performance.now() - this.#takenAtMs;
    await this.#eachPage(signal, (page, isRead) => {
      page.isChanged ||= !isRead || this.#hasher.hash(0) !== page.hash;
    });
    const changed = this.#pages.filter(({ isChanged }) => isChanged).length;
    const scale = this.#pages.length === 0 ? 0 : this.memoryPages / this.#pages.length;
    this.#dirty.push({ windowMs, pages: changed * scale });
  }

  async #read(signal: AbortSignal): Promise<void> {
    this.#takenAtMs = performance.now();
    const kept: Buffer[] = [];
    const every = Math.max(COMPRESSED_EVERY, Math.floor(this.#pages.length / COMPRESSED_PAGES));
    let index = 0;
    await this.#eachPage(signal, (page, isRead) => {
      page.hash = isRead ? this.#hasher.hash(0) : 0n;
      if (index++ % every === 0 && isRead) kept.push(Buffer.from(this.#buffer));
    });
    if (kept.length === 0) return;
    const raw = Buffer.concat(kept);
    // A few pages cannot tell which form is best.
    for (const form of kept.length < FEWEST_PAGES ? (["dense"] as const) : COMPRESSED_FORMS) {
      this.compressedShare = Math.min(this.compressedShare, sizeIn(form, raw) / raw.length);
      await setImmediate();
    }
  }

  async #eachPage(signal: AbortSignal, see: (page: SampledPage, isRead: boolean) => void): Promise<void> {
    let memory: ReturnType<typeof open>;
    let owner: SampledPage["owner"] = 0;
    try {
      for (const [index, page] of this.#pages.entries()) {
        if (page.owner !== owner) {
          memory?.[Symbol.dispose]();
          memory = open(page.owner);
          ({ owner } = page);
        }
        // Pages of a process that has ended, and pages that were given back to the kernel, count as written.
        see(page, memory?.readPages(this.#buffer, 0, page.address, 1) === 1);
        if (index % PAGES_PER_TURN === PAGES_PER_TURN - 1) {
          await setImmediate();
          signal.throwIfAborted();
        }
      }
    } finally {
      memory?.[Symbol.dispose]();
    }
  }
}

const open = (owner: SampledPage["owner"]): ProcessMemory | Segment | undefined =>
  typeof owner === "number" ? ProcessMemory.open(owner) : owner.open();

/** Returns a random distance to the next picked page, at least 1. */
const gap = (share: number): number =>
  share >= 1 ? 1 : 1 + Math.floor(Math.log(1 - Math.random()) / Math.log(1 - share));
