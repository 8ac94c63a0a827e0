/** Finds the mappings whose pages CRIU cannot share between processes again. Pure. */

import type { AddressRange } from "../../native/pagemap-scan.ts";
import { fieldsOf, imageEntries, readMessages } from "./image-entries.ts";

const TREE = { magic: 0x5027_3030, pid: 1, parent: 2 };

/** Reads each process's parent from pstree.img. */
export const parentsIn = (treeImage: Uint8Array): Map<number, number> =>
  readMessages(
    () =>
      new Map(
        imageEntries(treeImage, TREE.magic)
          .map((entry) => fieldsOf(entry).numbers)
          .map((numbers) => [numbers.get(TREE.pid) ?? 0, numbers.get(TREE.parent) ?? 0]),
      ),
  );

/**
 * Leaves out each mapping that a process's parent or child has too, with the same start and end. Only there does CRIU
 * compare pages and share the equal ones, so the others take the same memory whoever fills them.
 */
export function unsharedRanges(
  ranges: ReadonlyMap<number, readonly AddressRange[]>,
  parents: ReadonlyMap<number, number>,
): Map<number, AddressRange[]> {
  const byStart = new Map(
    ranges.entries().map(([pid, own]) => [pid, new Map(own.map((range) => [range.start, range]))]),
  );
  const shared = new Set<AddressRange>();
  for (const [pid, own] of ranges) {
    const ofParent = byStart.get(parents.get(pid) ?? 0);
    for (const range of own) {
      const same = ofParent?.get(range.start);
      if (same?.end === range.end) shared.add(range).add(same);
    }
  }
  return new Map(ranges.entries().map(([pid, own]) => [pid, own.filter((range) => !shared.has(range))]));
}
