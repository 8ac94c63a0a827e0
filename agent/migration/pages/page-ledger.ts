/**
 * Keeps track of the pages that the target has of a container's memory: 63 bits of each page's digest, by
 * address space and page number. Two different contents of one page in one move have equal hashes with a
 * probability of 2^-63. Pure.
 */

import { joined, type Pages, union } from "../../memory/page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";

/** Pages of one 2 MiB block share an array, with two words for each. The first is 0 if the target lacks the page. */
const BLOCK_PAGES = 512;
const NO_PAGES = new Int32Array(2 * BLOCK_PAGES);

interface Space {
  readonly blocks: Map<number, Int32Array>;
  /** Blocks that are shared with another ledger, and are copied on write. */
  readonly shared: Set<number>;
  /** The last result of `runs`, and the pages added since then. Undefined until `runs` is called. */
  runs: readonly Pages[] | undefined;
  fresh: Pages[];
}

export class PageLedger {
  readonly #spaces = new Map<string, Space>();
  #pages = 0;

  /**
   * Returns a ledger with the same content, which can then change on its own. This one must not be changed any more.
   */
  fork(): PageLedger {
    const fork = new PageLedger();
    for (const [name, { blocks, runs, fresh }] of this.#spaces)
      fork.#spaces.set(name, {
        blocks: new Map(blocks),
        shared: new Set(blocks.keys()),
        runs,
        fresh: [...fresh],
      });
    fork.#pages = this.#pages;
    return fork;
  }

  get pages(): number {
    return this.#pages;
  }

  /**
   * Notes that the target gets a page. Returns false if it has that content already.
   *
   * @param page virtual address / 4096
   * @param at index in `digests` of the first word of the page's digest
   */
  note(name: string, page: number, digests: Uint32Array, at: number): boolean {
    let space = this.#spaces.get(name);
    if (space === undefined) {
      space = { blocks: new Map(), shared: new Set(), runs: undefined, fresh: [] };
      this.#spaces.set(name, space);
    }
    const number = Math.floor(page / BLOCK_PAGES);
    let block = space.blocks.get(number);
    const place = 2 * (page % BLOCK_PAGES);
    const first = (digests[at] ?? 0) | 1;
    const second = (digests[at + 1] ?? 0) | 0;
    if (block?.[place] === first && block[place + 1] === second) return false;
    if (block === undefined) space.blocks.set(number, (block = new Int32Array(2 * BLOCK_PAGES)));
    else if (space.shared.delete(number)) space.blocks.set(number, (block = block.slice()));
    if (block[place] === 0) {
      this.#pages += 1;
      if (space.runs !== undefined) space.fresh.push({ address: page * PAGE_BYTES, pages: 1 });
    }
    block[place] = first;
    block[place + 1] = second;
    return true;
  }

  /** Tells whether the target has this content at this place. */
  has(name: string, page: number, digests: Uint32Array, at: number): boolean {
    const block = this.#spaces.get(name)?.blocks.get(Math.floor(page / BLOCK_PAGES));
    const place = 2 * (page % BLOCK_PAGES);
    return block?.[place] === ((digests[at] ?? 0) | 1) && block[place + 1] === ((digests[at + 1] ?? 0) | 0);
  }

  /** Returns the pages in `among` whose content on the target is the same in both address spaces. */
  equalPages(name: string, otherName: string, among: readonly Pages[]): Pages[] {
    const [own, other] = [this.#spaces.get(name)?.blocks, this.#spaces.get(otherName)?.blocks];
    const equal: { address: number; pages: number }[] = [];
    let next = -1;
    for (const { address, pages } of among)
      for (let page = address / PAGE_BYTES, end = page + pages; page < end;) {
        const number = Math.floor(page / BLOCK_PAGES);
        const [a, b] = [own?.get(number) ?? NO_PAGES, other?.get(number) ?? NO_PAGES];
        for (let at = 2 * (page % BLOCK_PAGES); page < end && at < 2 * BLOCK_PAGES; at += 2, page += 1) {
          if (a[at] === 0 || a[at] !== b[at] || a[at + 1] !== b[at + 1]) continue;
          const last = page === next ? equal.at(-1) : undefined;
          if (last === undefined) equal.push({ address: page * PAGE_BYTES, pages: 1 });
          else last.pages += 1;
          next = page + 1;
        }
      }
    return equal;
  }

  /** Computes all runs in advance, so that the next call of `runs` only has to add the pages that came later. */
  prepareRuns(): void {
    for (const name of this.#spaces.keys()) this.runs(name);
  }

  /** The pages that the target has, by rising address. */
  runs(name: string): readonly Pages[] {
    const space = this.#spaces.get(name);
    if (space === undefined) return [];
    space.runs = space.runs === undefined ? allRuns(space.blocks) : union(space.runs, joined(space.fresh));
    space.fresh = [];
    return space.runs;
  }
}

function allRuns(blocks: ReadonlyMap<number, Int32Array>): Pages[] {
  const runs: { address: number; pages: number }[] = [];
  let next = -1;
  for (const [number, hashes] of [...blocks].sort(([a], [b]) => a - b)) {
    for (let index = 0; index < BLOCK_PAGES; index += 1) {
      if (hashes[2 * index] === 0) continue;
      const page = number * BLOCK_PAGES + index;
      const last = runs.at(-1);
      if (last !== undefined && page === next) last.pages += 1;
      else runs.push({ address: page * PAGE_BYTES, pages: 1 });
      next = page + 1;
    }
  }
  return runs;
}
