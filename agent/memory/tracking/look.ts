/** Scans a process for its pages, and finds which of them were written. */

import { clipped, type Pages } from "../page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { AddressRange, RangeFound } from "../../native/pagemap-scan.ts";
import type { Mapping } from "../mappings.ts";
import type { ProcessMemory } from "../process-memory.ts";

/** Awaited now and then to let other work run. */
export type Turn = () => Promise<void>;

/** The lists are sorted by address. */
export interface FoundPages {
  /** Pages with content of their own, with adjacent runs joined. */
  readonly there: readonly Pages[];
  /** The pages among them that may have been written since the last round; undefined means any of them. */
  readonly written: readonly Pages[] | undefined;
}

export interface FoundMapping extends Mapping, FoundPages {}

/** Runs a search for pages. It awaits `turn` after each step, but not for each of the thousands of runs. */
export async function collectPages(
  search: (tell: RangeFound) => Iterable<void>,
  turn: Turn,
): Promise<FoundPages & { readonly written: readonly Pages[] }> {
  const there: { address: number; pages: number }[] = [];
  const written: Pages[] = [];
  let reached = -1;
  const take: RangeFound = (address, end, isWritten) => {
    const pages = (end - address) / PAGE_BYTES;
    const last = there.at(-1);
    if (last !== undefined && reached === address) last.pages += pages;
    else there.push({ address, pages });
    reached = end;
    if (isWritten) written.push({ address, pages });
  };
  for (const _ of search(take)) await turn();
  return { there, written };
}

/** Finds the pages in a range whose writes are not tracked. */
export async function allPagesIn(
  memory: ProcessMemory,
  range: AddressRange,
  turn: Turn,
): Promise<FoundPages> {
  const { there } = await collectPages((tell) => memory.findPages(range, tell), turn);
  return { there, written: undefined };
}

/**
 * Scans each private mapping of a process. The result is sorted by address, and has no overlaps.
 * @param look returns undefined for a mapping that needs no search of its own
 * @param lookAtRow does the same for several small anonymous mappings at once
 * @param isProtected whether a page's write protection is to be believed in a mapping that `look` has left out
 */
export async function lookAtMappings(
  memory: ProcessMemory,
  turn: Turn,
  look: (mapping: Mapping) => Promise<FoundPages> | undefined = () => undefined,
  lookAtRow?: typeof look,
  isProtected: (mapping: Mapping) => boolean = () => false,
): Promise<FoundMapping[]> {
  const found: FoundMapping[] = [];
  // A program's libraries make hundreds of adjacent small mappings, so they are searched with one call.
  let adjoining: Mapping[] = [];
  const search = async (): Promise<void> => {
    const [first, last] = [adjoining[0], adjoining.at(-1)];
    if (first === undefined || last === undefined) return;
    const range = { start: first.start, end: last.end };
    const all = await collectPages((tell) => memory.findPages(range, tell), turn);
    const unknown = { there: all.there, written: undefined };
    for (const one of adjoining) found.push(withPages(one, partOf(isProtected(one) ? all : unknown, one)));
    adjoining = [];
  };
  let reached = 0;
  for (const row of rowsOf(await memory.mappingsInTurns(turn))) {
    const [first, last] = [row[0], row.at(-1)];
    if (first === undefined || last === undefined) continue;
    if (first.start > reached) await search();
    reached = last.end;
    const whole = row.length > 1 ? await lookAtRow?.({ ...first, end: last.end }) : undefined;
    for (const one of row) {
      const looking = whole === undefined ? look(one) : undefined;
      const pages = looking === undefined ? whole && partOf(whole, one) : await looking;
      if (pages === undefined) adjoining.push(one);
      else {
        if (adjoining.length > 0) await search();
        found.push(withPages(one, pages));
      }
    }
  }
  await search();
  return found;
}

const withPages = (
  { anonymous, end, executable, start }: Mapping,
  { there, written }: FoundPages,
): FoundMapping => ({
  start,
  end,
  anonymous,
  executable,
  there,
  written,
});

const partOf = ({ there, written }: FoundPages, { start, end }: AddressRange): FoundPages => ({
  there: clipped(there, start, end),
  written: written && clipped(written, start, end),
});

/** Up to this size, searching a mapping twice is faster than a separate system call for it. */
const SMALL_BYTES = 16 * 1024 * 1024;
const isSmallMemory = ({ anonymous, end, executable, start }: Mapping): boolean =>
  anonymous && !executable && end - start <= SMALL_BYTES;

/** Groups adjacent small anonymous mappings, such as thread stacks, into rows. Any other is a row by itself. Pure. */
function rowsOf(mappings: readonly Mapping[]): Mapping[][] {
  const rows: Mapping[][] = [];
  let last: Mapping | undefined;
  for (const listed of mappings) {
    // The kernel lists a range twice if mappings merge while the list is read. CRIU makes that happen even in a
    // frozen process, when it makes all memory readable.
    const mapping = last !== undefined && listed.start < last.end ? { ...listed, start: last.end } : listed;
    if (mapping.start >= mapping.end) continue;
    if (last?.end === mapping.start && isSmallMemory(last) && isSmallMemory(mapping))
      rows.at(-1)?.push(mapping);
    else rows.push([mapping]);
    last = mapping;
  }
  return rows;
}

/** Returns the pages that have to be read and compared with what was sent. */
export const changeablePages = (mappings: readonly FoundPages[]): Pages[] =>
  mappings.flatMap(({ there, written }) => written ?? there);
