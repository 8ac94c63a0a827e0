import { expect, test } from "vitest";

import type { FoundMapping } from "../../memory/tracking/look.ts";
import { dumpedPages } from "./dumped-pages.ts";

const run = (first: number, pages: number) => ({ address: first * 4096, pages });
const mapping = (first: number, executable = false): FoundMapping => ({
  start: first * 4096,
  end: (first + 10) * 4096,
  anonymous: true,
  executable,
  there: [run(first + 2, 3)],
  written: [],
});

test("one named page stands for a mapping, and one that is not named is left out", () => {
  expect(dumpedPages([mapping(10), mapping(30)], [run(32, 1)])).toEqual({ there: [run(32, 3)], late: [] });
});

test("pages that only CRIU finds in a mapping, such as a huge page of zeros, are left out", () => {
  expect(dumpedPages([mapping(10)], [run(10, 10)]).there).toEqual([run(12, 3)]);
});

test("code, and pages outside of the private mappings, are read after the dump", () => {
  const all = [run(12, 3), run(50, 2)];
  expect(dumpedPages([mapping(10, true)], [run(50, 2), run(12, 1)])).toEqual({ there: all, late: all });
});
