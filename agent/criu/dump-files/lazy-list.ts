/** Shortens the list of pages that CRIU reads when memory is filled in later. Pure. */

import type { AddressRange } from "../../native/pagemap-scan.ts";
import { between, clipped, endOf, inRanges, type Pages } from "../../memory/page-runs.ts";

export interface LazySplit {
  /** One run for each range that has any pages, from the first to the last of them. */
  readonly lazy: readonly Pages[];
  readonly rest: readonly Pages[];
}

/**
 * Splits runs of pages into those inside the ranges, which are filled later, and the rest.
 *
 * CRIU only needs to know which mappings have such memory, not where in them it is. It reads the list entry
 * by entry, so one entry for each mapping instead of thousands shortens the blackout. All lists are sorted by
 * address.
 */
export function splitLazy(runs: readonly Pages[], ranges: readonly AddressRange[]): LazySplit {
  const lazy: Pages[] = [];
  const gaps: AddressRange[] = [];
  let reached = 0;
  for (const { start, end } of ranges) {
    if (reached < start) gaps.push({ start: reached, end: start });
    reached = end;
    const parts = clipped(runs, start, end);
    const [first, last] = [parts[0], parts.at(-1)];
    if (first !== undefined && last !== undefined) lazy.push(between(first.address, endOf(last)));
  }
  return { lazy, rest: inRanges(runs, [...gaps, { start: reached, end: Infinity }]) };
}
