import fc from "fast-check";
import { expect, test } from "vitest";

import { endOf, inRanges, joined, type Pages, rises, union, without } from "./page-runs.ts";

const LIMIT = 60;

/** Converts a set of pages to runs that are sorted and do not overlap. */
function runsOf(pages: ReadonlySet<number>): Pages[] {
  const runs: { address: number; pages: number }[] = [];
  for (let page = 0; page < LIMIT; page += 1) {
    if (!pages.has(page)) continue;
    if (pages.has(page - 1)) (runs.at(-1) as { pages: number }).pages += 1;
    else runs.push({ address: page * 4096, pages: 1 });
  }
  return runs;
}

const pageSet = fc
  .uniqueArray(fc.integer({ min: 0, max: LIMIT - 1 }), { maxLength: LIMIT, size: "max" })
  .map((pages) => new Set(pages));

test("union and difference of runs are those of the sets of pages", () => {
  fc.assert(
    fc.property(pageSet, pageSet, (a, b) => {
      expect(union(runsOf(a), runsOf(b))).toEqual(runsOf(a.union(b)));
      expect(without(runsOf(a), runsOf(b))).toEqual(runsOf(a.difference(b)));
    }),
  );
});

test("runs that touch each other lose no page and get none twice", () => {
  const apart = (pages: ReadonlySet<number>): Pages[] =>
    [...pages].toSorted((x, y) => x - y).map((page) => ({ address: page * 4096, pages: 1 }));
  fc.assert(
    fc.property(pageSet, pageSet, fc.boolean(), (a, b, isFirstApart) => {
      const [first, second] = isFirstApart ? [apart(a), runsOf(b)] : [runsOf(a), apart(b)];
      const ranges = second.map((run) => ({ start: run.address, end: endOf(run) }));
      for (const [runs, pages] of [
        [union(first, second), a.union(b)],
        [without(first, second), a.difference(b)],
        [inRanges(first, ranges), a.intersection(b)],
      ] as const) {
        expect(rises(runs)).toBe(true);
        expect(joined(runs)).toEqual(runsOf(pages));
      }
    }),
    { numRuns: 1_000 },
  );
});
