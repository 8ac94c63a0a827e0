/** Chooses the mappings of a received dump that the pager fills while the container already runs. */

import { readFileSync } from "node:fs";

import { splitLazy } from "../../criu/dump-files/lazy-list.ts";
import { lazyRanges } from "../../criu/dump-files/pagemap-image.ts";
import { parentsIn, unsharedRanges } from "../../criu/dump-files/shared-mappings.ts";
import { type Pages, pagesOf } from "../../memory/page-runs.ts";
import { FILL_LATER_FROM_BYTES, type FilledLater } from "../../model/move-costs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";

/** A process's address space is named by this and its pid. */
const PROCESS = "1-";

export const lazyRangesIn = (folder: string, space: string): AddressRange[] =>
  lazyRanges(readFileSync(`${folder}/mm-${space.slice(PROCESS.length)}.img`));

/** Returns the mappings by address space, or undefined if CRIU is to restore all memory itself. */
export function chooseLazyRanges(
  folder: string,
  spaces: ReadonlyMap<string, { readonly there: readonly Pages[] }>,
  later: FilledLater,
): Map<string, AddressRange[]> | undefined {
  if (later === "nothing") return undefined;
  const processes = [...spaces.keys()].filter((space) => space.startsWith(PROCESS));
  const all = processes.map((space) => [space, lazyRangesIn(folder, space)] as const);
  if (later === "everything") return new Map(all);
  const byPid = unsharedRanges(
    new Map(all.map(([space, ranges]) => [Number(space.slice(PROCESS.length)), ranges])),
    parentsIn(readFileSync(`${folder}/pstree.img`)),
  );
  const unshared = new Map(byPid.entries().map(([pid, ranges]) => [PROCESS + pid, ranges]));
  let pages = 0;
  for (const [space, ranges] of unshared) {
    const there = spaces.get(space)?.there ?? [];
    pages += pagesOf(there) - pagesOf(splitLazy(there, ranges).rest);
  }
  return pages * PAGE_BYTES >= FILL_LATER_FROM_BYTES ? unshared : undefined;
}
