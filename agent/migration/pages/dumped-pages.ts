/** Works out which pages of a process belong into its dump. Pure. */

import { between, endOf, joined, type Pages, union, without } from "../../memory/page-runs.ts";
import { within } from "../../memory/rising-ranges.ts";
import { changeablePages, type FoundMapping } from "../../memory/tracking/look.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";

/** Joins the mappings that CRIU sees as one. Both lists are sorted by address. */
export function withRows(
  mappings: readonly FoundMapping[],
  rows: readonly AddressRange[],
): readonly FoundMapping[] {
  if (rows.length === 0) return mappings;
  const rowOf = ({ end, start }: AddressRange): AddressRange =>
    within(rows, start, end).next().value ?? { start, end };
  return Array.from(Map.groupBy(mappings, rowOf), ([{ end, start }, parts]) => ({
    start,
    end,
    anonymous: parts.every(({ anonymous }) => anonymous),
    executable: parts.some(({ executable }) => executable),
    there: parts.flatMap(({ there }) => there),
    written: changeablePages(parts),
  }));
}

export interface DumpedPages {
  /** All pages of the dump, sorted by address. */
  readonly there: readonly Pages[];
  /** Pages that CRIU may modify temporarily, or that only CRIU knows of. They are read after the dump. */
  readonly late: readonly Pages[];
}

/**
 * CRIU decides which mappings are dumped: it leaves out its own, and those that the kernel may drop. It lists only one
 * page of each (agent/c/criu/corrections/tracking.c). Within a mapping the agent's own scan decides, because CRIU treats the huge
 * zero page as content. The vDSO and AIO rings are outside the mappings that the agent scans.
 *
 * @param mappings the private mappings of the frozen process
 * @param named the pages that CRIU has listed, in any order
 */
export function dumpedPages(mappings: readonly FoundMapping[], named: readonly Pages[]): DumpedPages {
  const runs = joined(named);
  const dumped = [...new Set(runs.flatMap((run) => [...within(mappings, run.address, endOf(run))]))];
  const outside = without(
    runs,
    dumped.map(({ start, end }) => between(start, end)),
  );
  return {
    there: union(
      dumped.flatMap(({ there }) => there),
      outside,
    ),
    late: union(
      dumped.flatMap(({ executable, there }) => (executable ? there : [])),
      outside,
    ),
  };
}
