import { expect, test } from "vitest";

import { Blackouts } from "./blackouts.ts";

test("chores wait until the last blackout is over, and the container has had time to answer", () => {
  let nowMs = 0;
  const blackouts = new Blackouts(() => nowMs);
  expect(blackouts.shouldChoresWait()).toBe(false);
  const [first, second] = [blackouts.begin(), blackouts.begin()];
  first[Symbol.dispose]();
  first[Symbol.dispose]();
  nowMs = 500;
  expect(blackouts.shouldChoresWait()).toBe(true);
  second[Symbol.dispose]();
  nowMs = 600;
  expect(blackouts.shouldChoresWait()).toBe(true);
  nowMs = 800;
  expect(blackouts.shouldChoresWait()).toBe(false);
});

test("blackouts that overlap, hang or follow each other do not hold up chores for ever", () => {
  let nowMs = 0;
  const blackouts = new Blackouts(() => nowMs);
  const first = blackouts.begin();
  nowMs = 1_000;
  const second = blackouts.begin();
  nowMs = 1_800;
  for (const blackout of [first, second]) blackout[Symbol.dispose]();
  nowMs = 1_900;
  blackouts.begin();
  nowMs = 2_100;
  expect(blackouts.shouldChoresWait()).toBe(false);
});
