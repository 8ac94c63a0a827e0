import fc from "fast-check";
import { expect, test } from "vitest";

import { forecastMove, type MoveToForecast, verificationMs } from "./forecast.ts";
import { startingCosts } from "./move-costs.ts";

const PAGES_PER_MB = 1e6 / 4096;

/** A move of a container that writes `writes` MB of fresh pages per second. */
const terms = (megabytes: number, writes: number, more: Partial<MoveToForecast> = {}): MoveToForecast => ({
  subject: {
    memoryPages: Math.round(megabytes * PAGES_PER_MB),
    processes: 1,
    filesystemBytes: 0,
    dirty: [50, 200, 800].map((windowMs) => ({ windowMs, pages: (writes * PAGES_PER_MB * windowMs) / 1000 })),
    compressedShare: 0.5,
  },
  costs: startingCosts(),
  arrivalMs: 120,
  bytesPerSecond: 200e6,
  mode: "precopy",
  budgetMs: 0,
  canThrottle: true,
  ...more,
});

const megabytes = fc.integer({ min: 1, max: 8_000 });
const writes = fc.integer({ min: 0, max: 2_000 });
const budget = fc.integer({ min: 0, max: 3_000 });

test("every forecast has valid numbers and a limited number of rounds", () => {
  fc.assert(
    fc.property(megabytes, writes, budget, fc.boolean(), (memory, rate, budgetMs, canThrottle) => {
      const found = forecastMove(terms(memory, rate, { budgetMs, canThrottle }));
      for (const value of Object.values(found).filter((one) => typeof one === "number")) {
        expect(Number.isFinite(value)).toBe(true);
        expect(value).toBeGreaterThanOrEqual(0);
      }
      // Protobuf accepts whole bytes only.
      for (const bytes of [found.memoryBytes, found.copiedBytes, found.sentBytes])
        expect(Number.isSafeInteger(bytes)).toBe(true);
      expect(found.rounds).toBeLessThan(60);
      expect(found.totalMs).toBeGreaterThanOrEqual(found.blackoutMs);
    }),
  );
});

test("a move that is not refused stays within its blackout budget", () => {
  fc.assert(
    fc.property(megabytes, writes, fc.integer({ min: 1, max: 3_000 }), (memory, rate, budgetMs) => {
      const { isRefused, blackoutMs } = forecastMove(terms(memory, rate, { budgetMs }));
      if (!isRefused) expect(blackoutMs).toBeLessThanOrEqual(budgetMs);
    }),
  );
});

test("a larger budget never refuses what a smaller one allows", () => {
  fc.assert(
    fc.property(megabytes, writes, budget, (memory, rate, budgetMs) => {
      const smaller = forecastMove(terms(memory, rate, { budgetMs: budgetMs + 1 }));
      const larger = forecastMove(terms(memory, rate, { budgetMs: budgetMs + 500 }));
      if (!smaller.isRefused) expect(larger.isRefused).toBe(false);
    }),
  );
});

test("pre-copy makes the blackout of a container that writes nothing shorter", () => {
  fc.assert(
    fc.property(megabytes, (memory) => {
      const rounds = forecastMove(terms(memory, 0));
      const stop = forecastMove(terms(memory, 0, { mode: "stop-and-copy" }));
      expect(rounds.blackoutMs).toBeLessThan(stop.blackoutMs);
    }),
  );
});

test("a faster link makes the blackout of a checkpoint shorter", () => {
  fc.assert(
    fc.property(megabytes, writes, (memory, rate) => {
      const slow = forecastMove(terms(memory, rate, { mode: "stop-and-copy", bytesPerSecond: 50e6 }));
      const fast = forecastMove(terms(memory, rate, { mode: "stop-and-copy", bytesPerSecond: 500e6 }));
      expect(fast.blackoutMs).toBeLessThan(slow.blackoutMs);
    }),
  );
});

test("a container that writes faster than the link is throttled, or refused if it may not be", () => {
  const slowed = forecastMove(terms(2_000, 400, { budgetMs: 1_400 }));
  expect(slowed).toMatchObject({ isRefused: false });
  expect(slowed.cpuPercent).toBeLessThan(100);
  expect(forecastMove(terms(2_000, 400, { budgetMs: 1_400, canThrottle: false }))).toMatchObject({
    isRefused: true,
    cpuPercent: 100,
  });
});

test("a limit on bandwidth lengthens the whole move, but not what is sent in the freeze", () => {
  const capped = { bytesPerSecond: 10e6, frozenBytesPerSecond: 200e6 };
  const [free, limited] = [{}, capped].map((more) =>
    forecastMove(terms(200, 0, { mode: "stop-and-copy", ...more })),
  );
  expect(limited?.blackoutMs).toBe(free?.blackoutMs);
  expect(forecastMove(terms(200, 0, capped)).totalMs).toBeGreaterThan(forecastMove(terms(200, 0)).totalMs);
});

test("files that are written during the copy are sent again, but each pass sends them at most once", () => {
  const filesystemBytes = 2e9;
  const writing = (writtenBytesPerSecond: number) => {
    const quiet = terms(1_000, 20);
    return forecastMove({ ...quiet, subject: { ...quiet.subject, filesystemBytes, writtenBytesPerSecond } });
  };
  const [quiet, busy, frantic] = [writing(0), writing(20e6), writing(1e12)];
  expect(busy.copiedBytes - quiet.copiedBytes).toBeGreaterThan((0.9 * 20e6 * quiet.totalMs) / 1000);
  expect(busy.totalMs).toBeGreaterThan(1.1 * quiet.totalMs);
  expect(frantic.copiedBytes).toBeLessThan(frantic.rounds * (filesystemBytes + frantic.memoryBytes));
});

test("a verification takes as long for files in a volume or a replica as for those outside", () => {
  const msWith = (more: Partial<MoveToForecast["subject"]>): number =>
    verificationMs({ ...terms(10, 0).subject, ...more });
  expect(msWith({ files: 50_000 })).toBeGreaterThan(10 * msWith({}));
  expect(msWith({ xfsFiles: 25_000, btrfsFiles: 25_000 })).toBe(msWith({ files: 50_000 }));
  expect(msWith({ replicatedBytes: 1e9 })).toBe(msWith({ filesystemBytes: 1e9 }));
});

test("distance adds half a round trip to the blackout of a pre-copy, and several to those of the other modes", () => {
  const trips = (mode: MoveToForecast["mode"]): number => {
    const blackoutAt = (roundTripMs: number): number =>
      forecastMove(terms(100, 0, { mode, roundTripMs })).blackoutMs;
    return (blackoutAt(40) - blackoutAt(0)) / 40;
  };
  expect(trips("precopy")).toBeCloseTo(0.5);
  expect(Math.round(trips("postcopy"))).toBe(5);
  expect(Math.round(trips("stop-and-copy"))).toBe(10);
});
