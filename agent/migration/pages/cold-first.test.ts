import fc from "fast-check";
import { expect, test } from "vitest";

import { joined, type Pages, pagesOf, without } from "../../memory/page-runs.ts";
import { HOT_AFTER_MS } from "../../model/freeze-rule.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { coldFirst } from "./cold-first.ts";

const run = fc.record({
  address: fc.nat(50_000).map((page) => page * PAGE_BYTES),
  pages: fc.integer({ min: 1, max: 9_000 }),
});
const runs = fc.array(run).map(joined);

test("each page is cold or hot, and only a round that lasts puts off the written ones", async () => {
  const property = fc.asyncProperty(runs, runs, fc.boolean(), async (all, written, lasts) => {
    const look = (): Promise<Pages[]> => Promise.resolve(written);
    const slices = await Array.fromAsync(coldFirst(all, look, () => (lasts ? HOT_AFTER_MS : 0)));
    const [cold, hot] = [slices.flatMap((slice) => slice.cold), slices.flatMap((slice) => slice.hot)];
    expect(joined(cold)).toEqual(lasts ? without(all, written) : all);
    expect(joined([...cold, ...hot])).toEqual(all);
    expect(pagesOf(cold) + pagesOf(hot)).toBe(pagesOf(all));
  });
  await fc.assert(property);
});
