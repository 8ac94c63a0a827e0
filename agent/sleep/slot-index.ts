/** Works out in which slot of the sealed file each page of a sleeper is, and encodes that. Pure. */

import { GodwitError } from "../../shared/error.ts";
import { endOf, joined, type Pages, rises, without } from "../memory/page-runs.ts";
import { pagemapFileOf } from "../migration/pages/page-run.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { PageIndex } from "../pager/page-index.ts";

/** The pages of one address space, sorted by address. `slots` has the slot of each run's first page. */
export interface SlottedPages {
  readonly runs: Pages[];
  readonly slots: number[];
}

export function indexOfSlots(layers: readonly SlottedPages[]): PageIndex {
  const index = new PageIndex();
  for (const layer of layers) index.add({ folder: ".", pagesId: 0, ...layer });
  return index;
}

/** Appends a run, or joins it with the last one if it follows that in memory and in the file. */
function append({ runs, slots }: SlottedPages, run: Pages, slot: number): void {
  const last = runs.at(-1);
  if (last !== undefined && endOf(last) === run.address && (slots.at(-1) ?? 0) + last.pages === slot)
    runs[runs.length - 1] = { address: last.address, pages: last.pages + run.pages };
  else {
    runs.push(run);
    slots.push(slot);
  }
}

function* slotsOf(index: PageIndex, run: Pages): Generator<Pages & { readonly slot: number }> {
  let { address } = run;
  for (const { offset, pages } of index.locateAll([run])) {
    yield { address, pages, slot: offset / PAGE_BYTES };
    address += pages * PAGE_BYTES;
  }
}

export class SlotIndexWriter {
  /** A page in a later layer replaces the same page in earlier ones. */
  readonly #spaces = new Map<string, { readonly layers: SlottedPages[]; readonly gone: Pages[] }>();
  /** The address spaces that the present round has named. Only those of the last round still exist. */
  readonly #named = new Set<string>();

  /** The index of the address space that the present one inherits pages from. */
  #before: { readonly heir: string; readonly index: PageIndex } | undefined;

  /** Gives pages the slots that they have in the address space that this round has named before this one. */
  inherit(space: string, run: Pages): void {
    if (this.#before?.heir !== space) {
      const before = [...this.#named].findLast((name) => name !== space) ?? "";
      this.#before = { heir: space, index: indexOfSlots(this.#spaces.get(before)?.layers ?? []) };
    }
    for (const { slot, ...part } of slotsOf(this.#before.index, run)) this.add(space, part, slot);
  }

  add(space: string, run: Pages, slot: number): void {
    const { layers } = this.#of(space);
    let layer = layers.at(-1);
    if (layer === undefined || run.address < endOf(layer.runs.at(-1) as Pages))
      layers.push((layer = { runs: [], slots: [] }));
    append(layer, run, slot);
  }

  /** A run without pages says that the address space exists. */
  remove(space: string, run: Pages): void {
    const { gone } = this.#of(space);
    if (run.pages > 0) gone.push(run);
  }

  /** Call this after each round but the last. */
  endRound(): void {
    this.#named.clear();
    this.#before = undefined;
  }

  #of(space: string): { readonly layers: SlottedPages[]; readonly gone: Pages[] } {
    this.#named.add(space);
    const known = this.#spaces.get(space) ?? { layers: [], gone: [] };
    this.#spaces.set(space, known);
    return known;
  }

  /** Returns JSON with three numbers for each run: the number of its first page, its length and its slot. */
  encode(): Buffer {
    const spaces: Record<string, number[]> = {};
    for (const [space, { gone, layers }] of this.#spaces) {
      if (!this.#named.has(space)) continue;
      const index = indexOfSlots(layers);
      const flat: SlottedPages = { runs: [], slots: [] };
      const known = joined(layers.flatMap(({ runs }) => runs));
      for (const run of without(known, joined(gone)))
        for (const { slot, ...part } of slotsOf(index, run)) append(flat, part, slot);
      spaces[space] = flat.runs.flatMap(({ address, pages }, at) => [
        address / PAGE_BYTES,
        pages,
        flat.slots[at] ?? 0,
      ]);
    }
    return Buffer.from(JSON.stringify(spaces));
  }
}

/** @throws GodwitError `corrupt` if it is malformed; it may have come from another host */
export function decodeSlotIndex(bytes: Buffer): Map<string, SlottedPages> {
  const corrupt = (): GodwitError => new GodwitError("corrupt", "the list of its saved pages is malformed");
  let parsed: unknown;
  try {
    parsed = JSON.parse(bytes.toString("latin1"));
  } catch {
    throw corrupt();
  }
  const spaces = new Map<string, SlottedPages>();
  for (const [space, numbers] of Object.entries(parsed ?? {})) {
    if (pagemapFileOf(space) === undefined || !isRowOfCounts(numbers) || numbers.length % 3 !== 0)
      throw corrupt();
    const pages: SlottedPages = { runs: [], slots: [] };
    for (let at = 0; at < numbers.length; at += 3) {
      pages.runs.push({ address: (numbers[at] ?? 0) * PAGE_BYTES, pages: numbers[at + 1] ?? 0 });
      pages.slots.push(numbers[at + 2] ?? 0);
    }
    if (!rises(pages.runs)) throw corrupt();
    spaces.set(space, pages);
  }
  return spaces;
}

/** The address of a page with a larger number might not be a safe integer. */
const MAX_COUNT = 2 ** 40;

const isRowOfCounts = (value: unknown): value is number[] =>
  Array.isArray(value) && value.every((one) => Number.isInteger(one) && one >= 0 && one < MAX_COUNT);
