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

/**
 * Returns the mappings by address space, or undefined if CRIU is to restore all memory itself.
 * @param models these processes are forked, and must have all their pages by then
 */
export function chooseLazyRanges(
  folder: string,
  spaces: ReadonlyMap<string, { readonly there: readonly Pages[] }>,
  later: FilledLater,
  models: ReadonlySet<number>,
): Map<string, AddressRange[]> | undefined {
  if (later === "nothing") return undefined;
  const all = new Map<number, AddressRange[]>();
  for (const space of spaces.keys()) {
    const pid = processOf(space);
    if (pid !== undefined) all.set(pid, lazyRangesIn(folder, space));
  }
  const byPid =
    later === "everything" ? all : unsharedRanges(all, parentsIn(readFileSync(`${folder}/pstree.img`)));
  const chosen = new Map(
    byPid.entries().map(([pid, ranges]) => [spaceOfProcess(pid), models.has(pid) ? [] : ranges]),
  );
  if (later === "everything") return chosen;
  let pages = 0;
  for (const [space, ranges] of chosen) {
    const there = spaces.get(space)?.there ?? [];
    pages += pagesOf(there) - pagesOf(splitLazy(there, ranges).rest);
  }
  return pages * PAGE_BYTES >= FILL_LATER_FROM_BYTES ? chosen : undefined;
}
