import { expect, test } from "vitest";

import { Pace } from "./pace.ts";

/** Lets viewers ask every second, plus the pause that they are given, and returns the pauses of the second minute. */
function pausesOf(viewers: number): number[] {
  const pace = new Pace();
  const dueMs = Array.from({ length: viewers }, (_, at) => (at * 1_000) / viewers);
  const pauses: number[] = [];
  for (let nowMs = 0; nowMs < 120_000; nowMs = Math.min(...dueMs)) {
    const pauseMs = pace.pauseMs(nowMs);
    dueMs[dueMs.indexOf(nowMs)] = nowMs + 1_000 + pauseMs;
    if (nowMs >= 60_000) pauses.push(pauseMs);
  }
  return pauses;
}

test("a few viewers never wait", () => expect(Math.max(...pausesOf(20))).toBe(0));
test("a hundred ask 25 times a second together", () => expect(pausesOf(100).length / 60).toBeCloseTo(25, 0));
test("nobody waits longer than five seconds", () => expect(Math.max(...pausesOf(500))).toBe(5_000));
