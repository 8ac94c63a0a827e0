/** Splits runs of pages at the borders of address ranges. */

import { PAGE_BYTES } from "../model/page-size.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";
import type { Pages } from "./page-runs.ts";
import { indexFrom } from "./rising-ranges.ts";

export interface SplitRun extends Pages {
  readonly inside: boolean;
}

/** Splits a run of pages at the borders of ranges, which must be sorted and without overlaps. Pure. */
export function* splitByRanges(
  { address, pages }: Pages,
  ranges: readonly AddressRange[],
): Generator<SplitRun> {
  const end = address + pages * PAGE_BYTES;
  let next = indexFrom(ranges, address);
  for (let at = address; at < end;) {
    const range = ranges[next];
    const inside = range !== undefined && range.start <= at;
    const border = range === undefined ? end : Math.min(end, inside ? range.end : range.start);
    yield { address: at, pages: (border - at) / PAGE_BYTES, inside };
    at = border;
    if (inside) next += 1;
  }
}
