import fc from "fast-check";
import { expect, test } from "vitest";

import { PageLedger } from "./page-ledger.ts";

const page = fc.integer({ min: 0, max: 2500 });
const pages = fc.array(fc.tuple(page, fc.integer({ min: 1, max: 900 })), { maxLength: 5 });

const digestOf = (content: number): Uint32Array => Uint32Array.of(0, content, 0, 0);

function pagesOf(ledger: PageLedger): number[] {
  return ledger
    .runs("1-1")
    .flatMap(({ address, pages: count }) =>
      Array.from({ length: count }, (_, index) => address / 4096 + index),
    );
}

test("a ledger's runs contain all pages that were set, even after the runs were prepared", () => {
  fc.assert(
    fc.property(pages, pages, fc.boolean(), (first, then, asked) => {
      const ledger = new PageLedger();
      const told = new Set<number>();
      const tell = (runs: readonly (readonly [number, number])[]): void => {
        for (const [start, count] of runs) {
          for (let at = start; at < start + count; at += 1) {
            ledger.note("1-1", at, digestOf(7), 0);
            told.add(at);
          }
        }
      };
      tell(first);
      if (asked) ledger.prepareRuns();
      tell(then);
      expect(pagesOf(ledger)).toEqual([...told].sort((a, b) => a - b));
      expect(ledger.pages).toBe(told.size);
    }),
  );
});

test("a ledger's fork begins with the same pages, and changes to it do not affect the original", () => {
  fc.assert(
    fc.property(pages, pages, fc.boolean(), (first, then, asked) => {
      const before = new PageLedger();
      const model = new Map<number, number>();
      for (const [start, count] of first)
        for (let at = start; at < start + count; at += 1) {
          before.note("1-1", at, digestOf(7), 0);
          model.set(at, 7);
        }
      if (asked) before.prepareRuns();
      const known = new Map(model);
      const fork = before.fork();
      for (const [start, count] of then)
        for (let at = start; at < start + count; at += 3) {
          fork.note("1-1", at, digestOf(9), 0);
          model.set(at, 9);
        }
      const changed = (ledger: PageLedger, contents: ReadonlyMap<number, number>): unknown[] =>
        [...contents].filter(([at, content]) => ledger.note("1-1", at, digestOf(content), 0));
      expect([changed(fork, model), changed(before, known)]).toEqual([[], []]);
      expect(pagesOf(fork)).toEqual([...model.keys()].sort((a, b) => a - b));
      expect(pagesOf(before)).toEqual([...known.keys()].sort((a, b) => a - b));
      expect([fork.pages, before.pages]).toEqual([model.size, known.size]);
    }),
    { numRuns: 30 },
  );
});

test("a page is new unless its last content at that place was the same", () => {
  const ledger = new PageLedger();
  const note = (space: string, at: number, content: number): boolean =>
    ledger.note(space, at, digestOf(content), 0);
  expect([note("1-1", 511, 0), note("1-1", 512, 6), note("1-1", 512, 2 ** 32 - 1)]).toEqual([
    true,
    true,
    true,
  ]);
  expect([note("1-1", 511, 0), note("1-1", 512, 2 ** 32 - 1)]).toEqual([false, false]);
  expect([note("1-1", 512, 6), note("1-2", 511, 0), ledger.pages]).toEqual([true, true, 3]);
});
