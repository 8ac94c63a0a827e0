/** Finds the pages of a process, and which of them were written. */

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

/** Finds the pages in a range of which nobody knows what was written. */
export async function allPagesIn(
  memory: ProcessMemory,
  range: AddressRange,
  turn: Turn,
): Promise<FoundPages> {
  const { there } = await collectPages((tell) => memory.findPages(range, tell), turn);
  return { there, written: undefined };
}

/**
 * Looks at each private mapping of a process. The result is sorted by address, and has no overlaps.
 * @param look returns undefined for a mapping of which nobody knows what was written
 */
export async function lookAtMappings(
  memory: ProcessMemory,
  turn: Turn,
  look: (mapping: Mapping) => Promise<FoundPages> | undefined = () => undefined,
): Promise<FoundMapping[]> {
  const found: FoundMapping[] = [];
  // A program's libraries are hundreds of such mappings side by side, so one search covers all that adjoin.
  let adjoining: Mapping[] = [];
  const search = async (): Promise<void> => {
    const [first, last] = [adjoining[0], adjoining.at(-1)];
    if (first === undefined || last === undefined) return;
    const { there } = await allPagesIn(memory, { start: first.start, end: last.end }, turn);
    for (const one of adjoining)
      found.push({ ...one, there: clipped(there, one.start, one.end), written: undefined });
    adjoining = [];
  };
  let reached = 0;
  for (const mapping of await memory.mappingsInTurns(turn)) {
    // The kernel lists a range twice if mappings merge while the list is read. CRIU makes that happen even in a
    // frozen process, when it makes all memory readable.
    const rest = { ...mapping, start: Math.max(mapping.start, reached) };
    if (rest.start >= rest.end) continue;
    if (rest.start > reached) await search();
    reached = rest.end;
    const looking = look(rest);
    if (looking === undefined) adjoining.push(rest);
    else {
      const pages = await looking;
      await search();
      found.push({ ...rest, ...pages });
    }
  }
  await search();
  return found;
}

/** Returns the pages that have to be read and compared with what was sent. */
export const changeablePages = (mappings: readonly FoundPages[]): Pages[] =>
  mappings.flatMap(({ there, written }) => written ?? there);
