import { afterEach, expect, test, vi } from "vitest";

import { returnMemoryAfterMoves } from "./memory-return.ts";

afterEach(() => {
  vi.useRealTimers();
});

test("memory is returned once after a move that has used much, and during a drain only if it has piled up", () => {
  vi.useFakeTimers();
  let now = { isMoving: false, megabytes: 150 };
  const done: string[] = [];
  using _ = returnMemoryAfterMoves(() => now.isMoving, {
    usedBytes: () => now.megabytes * 2 ** 20,
    collect: () => done.push("collect"),
    trim: () => done.push("trim"),
  });
  const minuteOf = (isMoving: boolean, megabytes: number): string[] => {
    now = { isMoving, megabytes };
    vi.advanceTimersByTime(60_000);
    return done.splice(0);
  };
  expect(minuteOf(true, 230)).toEqual([]);
  now.isMoving = false;
  vi.advanceTimersByTime(500);
  expect(minuteOf(true, 230)).toEqual([]);
  expect(minuteOf(false, 230)).toEqual(["collect", "trim"]);
  // That has freed nothing, so the agent needs this much now.
  expect(minuteOf(true, 240)).toEqual([]);
  expect(minuteOf(false, 240)).toEqual([]);
  expect(minuteOf(true, 330)).toEqual([]);
  now.isMoving = false;
  vi.advanceTimersByTime(250);
  expect(minuteOf(true, 330)).toEqual(["collect", "trim"]);
});
