import { expect, test } from "vitest";

import { Distances } from "./distances.ts";

function after(...reportsMs: number[]): Distances {
  const distances = new Distances();
  for (const ms of reportsMs) distances.reported(ms);
  return distances;
}

test("slow reports do not count as distance, until all recent ones are slow", () => {
  expect(after().leaderMs).toBe(0);
  expect(after(300, 20, 90, 250).leaderMs).toBe(20);
  expect(after(20, ...Array.from({ length: 8 }, () => 80)).leaderMs).toBe(80);
});

test("a peer that answers late is no farther than the way through the leader", () => {
  expect(after(1).peerMs("n2", { tookMs: 150, leaderMs: 2 }, 0)).toBe(3);
  expect(after(40).peerMs("n2", { tookMs: 5, leaderMs: 40 }, 0)).toBe(5);
  expect(after(1).peerMs("n2", { tookMs: 150 }, 0)).toBe(150);
});

test("a short direct link counts for an hour, or until a move has none", () => {
  const [distances, asked] = [after(40), { tookMs: 80, leaderMs: 40 }];
  distances.moved("n2", 1, 0);
  expect([0, 3_600_000].map((nowMs) => distances.peerMs("n2", asked, nowMs))).toEqual([1, 80]);
  expect(distances.peerMs("n3", asked, 0)).toBe(80);
  distances.moved("n2", undefined, 0);
  expect(distances.peerMs("n2", asked, 0)).toBe(80);
});
