import fc from "fast-check";
import { expect, test } from "vitest";

import { AuditPage, AuditRecord, type AuditSegment } from "../../../proto/gen/godwit/v1/access.ts";
import { pageAfter, pageful, rewritten, segmentOf } from "./pages.ts";
import { nextRewrite, type Retention } from "./retention.ts";

const DAY_MS = 86_400_000;
const NOW_MS = 1_000 * DAY_MS;
const KB = 1_000;

/** A name makes this many calls, of a little over 10 KB each, this many days ago. */
type Burst = readonly [who: string, count: number, daysAgo?: number];

/** Archives the calls, and applies retention after each page. */
function archiveOf(bursts: readonly Burst[], retention: Retention) {
  let waiting = bursts
    .flatMap(([who, count, daysAgo = 0]) =>
      Array.from({ length: count }, () => ({ who, endedAtMs: NOW_MS - daysAgo * DAY_MS })),
    )
    .map((call, at) => AuditRecord.create({ ...call, number: at + 1, about: "x".repeat(10 * KB) }));
  const segments: AuditSegment[] = [];
  const pages = new Map<number, AuditPage>();
  const store = (page: AuditPage): AuditSegment => {
    pages.set(pages.size + 1, page);
    return segmentOf(page, pages.size).segment;
  };
  const read = ({ revision }: Pick<AuditSegment, "revision">): AuditPage =>
    pages.get(revision) ?? AuditPage.create();
  while (waiting.length > 0) {
    const records = pageful(waiting);
    waiting = waiting.slice(records.length);
    segments.push(store(pageAfter(segments.at(-1)?.last ?? 0, records)));
    for (let step; (step = nextRewrite(segments, retention, NOW_MS));) {
      const from = segments.findIndex((one) => one === step.segments[0]);
      segments.splice(from, step.segments.length, store(rewritten(step.segments.map(read), step)));
    }
  }
  const records = segments.flatMap((one) => read(one).records);
  const counts = Object.fromEntries(
    [...Map.groupBy(records, ({ who }) => who)].map(([who, own]) => [who, own.length]),
  );
  return { counts, gaps: segments.flatMap((one) => read(one).gaps), records, segments };
}

const LIMITS = { keepDays: 30, shareBytes: 505 * KB, maxBytes: 1_010 * KB };

test("a flood drops only its own oldest records, and leaves few segments", () => {
  const { counts, gaps, segments } = archiveOf(
    [
      ["anna", 40],
      ["flood", 1_000],
      ["anna", 1],
    ],
    LIMITS,
  );
  expect(counts).toEqual({ anna: 41, flood: 50 });
  expect([gaps[0]?.first, gaps.at(-1)?.last]).toEqual([41, 990]);
  expect(gaps.map(({ names, reason }) => `${reason} ${names.join()}`)).toEqual(gaps.map(() => "share flood"));
  expect(segments.length).toBeLessThanOrEqual(6);
});

test("in a full archive, the names with the most give way, down to equal shares", () => {
  const { counts } = archiveOf(
    [
      ["small", 10],
      ["a", 45],
      ["b", 200],
      ["c", 200],
    ],
    LIMITS,
  );
  expect(counts).toEqual({ small: 10, a: 30, b: 30, c: 30 });
});

test("old records and old gaps become one gap", () => {
  const { counts, gaps } = archiveOf(
    [
      ["a", 80, 40],
      ["b", 5, 31],
      ["b", 3, 29],
    ],
    LIMITS,
  );
  expect(counts).toEqual({ b: 3 });
  expect(gaps).toEqual([{ first: 1, last: 85, reason: "age", names: [], untilMs: NOW_MS - 31 * DAY_MS }]);
});

test("each number stays one record or in one gap, and each name keeps its newest records within its fair share", () => {
  const names = ["a", "b", "c", "d"];
  const bursts = fc.array(fc.tuple(fc.constantFrom(...names), fc.integer({ min: 1, max: 40 })), {
    maxLength: 12,
  });
  fc.assert(
    fc.property(bursts, (given) => {
      const { counts, gaps, records } = archiveOf(given, LIMITS);
      const callers = given.flatMap(([who, count]) => Array<string>(count).fill(who));
      const inGaps = gaps.flatMap(({ first, last }) =>
        Array.from({ length: last - first + 1 }, (_, at) => first + at),
      );
      const numbers = [...records.map(({ number }) => number), ...inGaps];
      expect(numbers.sort((a, b) => a - b)).toEqual(callers.map((_, at) => at + 1));
      expect(records.length).toBeLessThanOrEqual(100);
      for (const name of names) {
        const made = callers.flatMap((who, at) => (who === name ? at + 1 : []));
        const kept = records.filter(({ who }) => who === name).map(({ number }) => number);
        expect(counts[name] ?? 0).toBeGreaterThanOrEqual(Math.min(made.length, 25));
        expect(kept).toEqual(made.slice(made.length - kept.length));
      }
    }),
    { numRuns: 25 },
  );
});
