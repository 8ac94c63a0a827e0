import { expect, test } from "vitest";

import { Blackouts } from "./blackouts.ts";

test("chores wait until the last blackout is over", () => {
  const blackouts = new Blackouts();
  expect(blackouts.shouldChoresWait(0)).toBe(false);
  const [first, second] = [blackouts.begin(0), blackouts.begin(50)];
  first[Symbol.dispose]();
  first[Symbol.dispose]();
  expect(blackouts.shouldChoresWait(100)).toBe(true);
  second[Symbol.dispose]();
  expect(blackouts.shouldChoresWait(100)).toBe(false);
});

test("blackouts that overlap or hang do not hold up chores for ever", () => {
  const blackouts = new Blackouts();
  blackouts.begin(0);
  blackouts.begin(1_900);
  expect(blackouts.shouldChoresWait(2_100)).toBe(false);
});
