import { expect, test } from "vitest";

import {
  afterFailure,
  afterLook,
  hasOthersTraffic,
  type Idleness,
  idleFrom,
  isDueToSleep,
} from "./idleness.ts";
import { tcpFrame } from "./testing/tcp-frame.ts";

const AFTER_MS = 600_000;

/** Looks once a second, and returns the second in which the container is due to sleep; undefined if not in two hours. */
function dueAt(cpuMsAt: (second: number) => number, usedAt = -1, from = idleFrom(0)): number | undefined {
  for (let second = 1, idleness = from; second <= 7_200; second += 1) {
    idleness = afterLook(idleness, {
      nowMs: second * 1_000,
      cpuMs: cpuMsAt(second),
      wasUsed: second === usedAt,
    });
    if (isDueToSleep(idleness, AFTER_MS)) return second;
  }
  return undefined;
}

test.each<[string, (second: number) => number, number | undefined]>([
  ["does nothing", () => 0, 600],
  ["has a timer that takes 1.5 % of a core", () => 15, 600],
  ["has a chore of 150 ms each minute", (second) => (second % 60 === 0 ? 150 : 2), 600],
  ["takes 3 % of a core", () => 30, undefined],
  ["computes for half a second every five minutes", (second) => (second % 300 === 0 ? 500 : 0), undefined],
  ["computes for the first 100 s", (second) => (second <= 100 ? 1_000 : 0), 700],
])("a container that %s", (_, cpuMsAt, second) => {
  expect(dueAt(cpuMsAt)).toBe(second);
});

test("any use begins the wait again", () => {
  expect(dueAt(() => 0, 599)).toBe(1_199);
});

test("failures double the pause from a minute to an hour, and it is never shorter than the usual wait", () => {
  const after = (failures: number): Idleness =>
    Array.from({ length: failures }).reduce<Idleness>((before) => afterFailure(before, 0), idleFrom(0));
  expect([1, 2, 3, 7, 2_000].map((failures) => after(failures).notBeforeMs / 60_000)).toEqual([
    1, 2, 4, 60, 60,
  ]);
  expect([1, 5].map((failures) => dueAt(() => 0, -1, after(failures)))).toEqual([600, 960]);
});

test("a health check's own exchanges are no traffic, but a client's request during the check is", () => {
  const sent = { frame: tcpFrame({ isReply: true }), isForContainer: false };
  const received = { frame: tcpFrame({}), isForContainer: true };
  const other = { frame: tcpFrame({ fromPort: 1 }), isForContainer: true };
  expect(hasOthersTraffic([])).toBe(false);
  expect(hasOthersTraffic([sent, received])).toBe(false);
  expect(hasOthersTraffic([received, sent])).toBe(true);
  expect(hasOthersTraffic([sent, other])).toBe(true);
});
