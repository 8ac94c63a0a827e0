/** Chooses the mappings of a received dump that the pager fills while the container already runs. */

import { readFileSync } from "node:fs";

import { splitLazy } from "../../criu/dump-files/lazy-list.ts";
import { lazyRanges } from "../../criu/dump-files/pagemap-image.ts";
import { parentsIn, unsharedRanges } from "../../criu/dump-files/shared-mappings.ts";
import { type Pages, pagesOf } from "../../memory/page-runs.ts";
import { FILL_LATER_FROM_BYTES, type FilledLater } from "../../model/move-costs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import { processOf, spaceOfProcess } from "../../model/address-space.ts";

export const lazyRangesIn = (folder: string, space: string): AddressRange[] =>
  lazyRanges(readFileSync(`${folder}/mm-${space.slice(2)}.img`));

/** CRIU copies this much memory in the time that the pager spends on one more process and its first page faults. */
const SMALL_PROCESS_BYTES = 3 * 1024 * 1024;

/** Tells whether this is a process for which the pager is not worth it. A whole server has dozens of them. */
export const isSmallProcess = (space: string, there: readonly Pages[]): boolean =>
  processOf(space) !== undefined && pagesOf(there) * PAGE_BYTES <= SMALL_PROCESS_BYTES;

/**
 * Returns the mappings by address space, or undefined if CRIU is to restore all memory itself.
 * @param whole these processes get all their pages from CRIU
 */
export function chooseLazyRanges(
  folder: string,
  spaces: ReadonlyMap<string, { readonly there: readonly Pages[] }>,
  later: FilledLater,
  whole: ReadonlySet<number>,
): Map<string, AddressRange[]> | undefined {
  if (later === "nothing") return undefined;
  const pids = [...spaces.keys()].flatMap((space) => processOf(space) ?? []);
  const parents = later === "everything" ? undefined : parentsIn(readFileSync(`${folder}/pstree.img`));
  // Decoding mappings takes time, so this reads only those of the pager's processes and of their parents and children.
  const paged = new Set(pids).difference(whole);
  const kin = new Set(paged.values().map((pid) => parents?.get(pid)));
  const all = new Map(
    pids
      .filter((pid) => paged.has(pid) || kin.has(pid) || paged.has(parents?.get(pid) ?? 0))
      .map((pid) => [pid, lazyRangesIn(folder, spaceOfProcess(pid))]),
  );
  const byPid = parents === undefined ? all : unsharedRanges(all, parents);
  const chosen = new Map(pids.map((pid) => [spaceOfProcess(pid), (paged.has(pid) && byPid.get(pid)) || []]));
  if (later === "everything") return chosen;
  let pages = 0;
  for (const [space, ranges] of chosen) {
    const there = spaces.get(space)?.there ?? [];
    pages += pagesOf(there) - pagesOf(splitLazy(there, ranges).rest);
  }
  return pages * PAGE_BYTES >= FILL_LATER_FROM_BYTES ? chosen : undefined;
}
