import { readFileSync } from "node:fs";

import fc from "fast-check";
import { expect, test } from "vitest";

import { markdownOf } from "../table.ts";
import { NAMES, PATHS, renewed, type Section, SECTIONS, type Texts } from "./sections.ts";

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const manual = { page: read(PATHS.page), readme: read(PATHS.readme) };
const afterRun = (before: Texts, stamp: string, sections: readonly Section[], failing?: Section): Texts =>
  sections.reduce(
    (texts, name) => renewed(texts, name, { stamp, table: `| ${stamp} |`, hasFailed: name === failing }),
    before,
  );

test("only a complete run without a failure passes for one run, and it leaves nothing of earlier ones", () => {
  const some = fc.oneof(fc.constant(NAMES), fc.shuffledSubarray(NAMES, { minLength: 1 }));
  fc.assert(
    fc.property(some, fc.constantFrom(undefined, ...NAMES), (sections, failing) => {
      const texts = afterRun(afterRun(manual, "run A", NAMES), "run B", sections, failing);
      expect(texts.page.includes("All tables are from one")).toBe(
        sections.length === NAMES.length && !failing,
      );
      expect(afterRun(texts, "run C", NAMES)).toEqual(afterRun(manual, "run C", NAMES));
    }),
  );
});

test("each benchmark has a table or is listed on the page", () => {
  const named = [...Object.values(SECTIONS), ...(manual.page.match(/(?<=npm run bench -- )[\w-]+/g) ?? [])];
  expect(new Set(named.map((words) => words.split(" ")[0]))).toEqual(
    new Set(read("test/bench/benchmarks.txt").match(/^[a-z]\S*/gm)),
  );
});

test("a table aligns and rounds figures, and leaves out what was not measured", () => {
  expect(
    markdownOf([{ way: "a|b", ms: 1234.5 }, { ms: 0.126, s: NaN }, { s: Infinity }]).split("\n"),
  ).toEqual([
    "| way  |    ms |   s |",
    "| ---- | ----: | --: |",
    "| a\\|b | 1,235 |     |",
    "|      |  0.13 |     |",
    "|      |       |   ∞ |",
  ]);
});
