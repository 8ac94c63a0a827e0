import { expect, test } from "vitest";

import { parseDistance, perLink } from "./distance.ts";

test.each([
  ["rtt=0", { rttMs: 0 }],
  ["loss=0.5%", { rttMs: 0, lossPercent: 0.5 }],
  [
    "rtt=150ms,jitter=10ms,loss=1%,rate=8mbit",
    { rttMs: 150, jitterMs: 10, lossPercent: 1, bytesPerSecond: 1_000_000 },
  ],
])("%s is a distance", (text, distance) => {
  expect(parseDistance(text)).toEqual(distance);
});

test.each([
  ["", /a list such as/],
  ["150ms", /a list such as/],
  ["delay=1ms", /a list such as/],
  ["rtt=1ms,rtt=2ms", /a list such as/],
  ["rtt=150", /duration/],
  ["rtt=1m", /at most 10s/],
  ["rtt=10ms,jitter=11ms", /jitter cannot/],
  ["loss=1", /percentage/],
  ["loss=100%", /percentage/],
  ["rate=0", /rate/],
])("'%s' is refused", (text, words) => {
  expect(() => parseDistance(text)).toThrow(words);
});

test("two links together have the whole distance", () => {
  const link = perLink({ rttMs: 40, jitterMs: 8, lossPercent: 19 }, 2);
  expect(link).toMatchObject({ delayMs: 10, jitterMs: 2 });
  expect(link.lossPercent).toBeCloseTo(10);
});
