import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { pino } from "pino";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { arrivalMs, learnArrival, type MoveSize } from "../../model/move-costs.ts";
import { CostBook } from "./cost-book.ts";

const SMALL: MoveSize = { memoryBytes: 8e6, processes: 1 };
const TEN_MINUTES_MS = 600_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

const open = (folder: string): CostBook => CostBook.open(`${folder}/costs.json`, pino({ level: "silent" }));

function measure(book: CostBook, times: number, ms: number, size = SMALL): void {
  for (let done = 0; done < times; done += 1) book.learn((costs) => learnArrival(costs, size, ms));
}

test("a few slow moves raise the forecast for ten minutes, or until the agent restarts", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-costs-`);
  const book = open(folder.path);
  measure(book, 10, 60);
  measure(book, 5, 400);
  vi.advanceTimersByTime(TEN_MINUTES_MS - 1);
  expect(arrivalMs(book.costs, SMALL)).toBeGreaterThan(200);
  expect(arrivalMs(open(folder.path).costs, SMALL)).toBeLessThan(70);
  vi.advanceTimersByTime(1);
  expect(arrivalMs(book.costs, SMALL)).toBeLessThan(70);
});

test("a host whose moves are all slow keeps expecting that", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-costs-`);
  const book = open(folder.path);
  measure(book, 8, 400);
  const expectedMs = arrivalMs(book.costs, SMALL);
  expect(expectedMs).toBeGreaterThan(340);
  vi.advanceTimersByTime(TEN_MINUTES_MS);
  expect(arrivalMs(book.costs, SMALL)).toBe(expectedMs);
});

test("a rare container that is slow to move is not taken for a busy spell", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-costs-`);
  const book = open(folder.path);
  const crowded = { ...SMALL, connections: 5_000 };
  measure(book, 10, 60);
  measure(book, 2, 1_500, crowded);
  vi.advanceTimersByTime(TEN_MINUTES_MS);
  expect(arrivalMs(book.costs, crowded)).toBeGreaterThan(1_350);
});
