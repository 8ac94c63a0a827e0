import fc from "fast-check";
import { expect, test } from "vitest";

import {
  arrivalMs,
  bytesPerSecondTo,
  decodeCosts,
  departureMs,
  encodeCosts,
  learnArrival,
  learnDeparture,
  learnRate,
  learnFiles,
  learnScan,
  filesMs,
  scanMs,
  slowdownOf,
  startingCosts,
  unmeasuredRate,
} from "./move-costs.ts";

const size = (megabytes: number, processes = 1) => ({ memoryBytes: megabytes * 1e6, processes });
const RATE = 200e6;

test("the costs of a host of any speed are learnt from a few moves of different containers", () => {
  fc.assert(
    fc.property(
      fc.record({
        base: fc.integer({ min: 20, max: 400 }),
        perProcess: fc.integer({ min: 0, max: 20 }),
        perMegabyte: fc.double({ min: 0.02, max: 2, noNaN: true }),
      }),
      fc.array(fc.double({ min: -0.1, max: 0.1, noNaN: true }), { minLength: 12, maxLength: 12 }),
      ({ base, perProcess, perMegabyte }, noise) => {
        let costs = startingCosts();
        const truth = (megabytes: number, processes: number): number =>
          base + perProcess * (processes - 1) + perMegabyte * megabytes;
        for (const [index, off] of noise.entries()) {
          const [megabytes, processes] = [
            [4, 1],
            [128, 1],
            [566, 1],
            [128, 40],
          ][index % 4] as [number, number];
          costs = learnDeparture(
            costs,
            size(megabytes, processes),
            0,
            RATE,
            truth(megabytes, processes) * (1 + off),
          );
        }
        for (const [megabytes, processes] of [
          [128, 1],
          [566, 1],
          [128, 40],
        ] as const) {
          const expected = truth(megabytes, processes);
          const error =
            Math.abs(departureMs(costs, size(megabytes, processes), 0, RATE) - expected) / expected;
          expect(error).toBeLessThan(0.25);
        }
      },
    ),
  );
});

test("a single move that took much too long hardly changes the expected costs", () => {
  let costs = startingCosts();
  for (let count = 0; count < 10; count += 1) costs = learnArrival(costs, size(128), 120);
  costs = learnArrival(costs, size(128), 10_000);
  expect(arrivalMs(costs, size(128))).toBeLessThan(200);
});

test("a larger container, more processes and more changes never cost less, whatever was learnt", () => {
  const moves = fc.array(
    fc.tuple(fc.nat(2_000), fc.integer({ min: 1, max: 60 }), fc.nat(500), fc.nat(5_000)),
    {
      maxLength: 20,
    },
  );
  fc.assert(
    fc.property(moves, (all) => {
      let costs = startingCosts();
      for (const [megabytes, processes, changed, ms] of all)
        costs = learnDeparture(costs, size(megabytes, processes), changed * 1e6, RATE, ms);
      const small = departureMs(costs, size(100, 2), 1e6, RATE);
      expect(small).toBeGreaterThanOrEqual(0);
      expect(departureMs(costs, size(200, 2), 1e6, RATE)).toBeGreaterThanOrEqual(small);
      expect(departureMs(costs, size(100, 3), 1e6, RATE)).toBeGreaterThanOrEqual(small);
      expect(departureMs(costs, size(100, 2), 2e6, RATE)).toBeGreaterThan(small);
    }),
  );
});

test("learnt costs are decoded as they were encoded", () => {
  let costs = learnRate(learnRate(startingCosts(), "n2", 100e6), "n3", 50e6);
  costs = learnArrival(costs, size(64), 200);
  expect(decodeCosts(encodeCosts(costs))).toEqual({ ...costs, hasReceived: false });
});

test("an agent's slow first move is expected after a restart, and not of the moves that follow it", () => {
  let costs = startingCosts();
  for (let starts = 0; starts < 4; starts += 1) {
    for (const ms of [110, 60, 60, 60])
      costs = learnDeparture(learnArrival(costs, size(4), ms), size(4), 0, RATE, ms);
    costs = decodeCosts(encodeCosts(costs));
  }
  const blackoutMs = (): number => departureMs(costs, size(4), 0, RATE) + arrivalMs(costs, size(4));
  expect(Math.abs(blackoutMs() - 220)).toBeLessThan(22);
  costs = learnDeparture(learnArrival(costs, size(4), 110), size(4), 0, RATE, 110);
  expect(Math.abs(blackoutMs() - 120)).toBeLessThan(12);
});

test.each([
  "",
  "{",
  "null",
  "[]",
  '{"departure":{"weights":[1],"covariance":[]},"peers":[["n2",-1],"n3",null]}',
])("a damaged file is ignored: %s", (text) => {
  expect(decodeCosts(text)).toEqual(startingCosts());
});

test("the rate of a link is smoothed, and kept for each of up to 256 peers", () => {
  let costs = learnRate(startingCosts(), "n2", 100e6);
  costs = learnRate(costs, "n2", 200e6);
  expect(bytesPerSecondTo(costs, "n2")).toBeCloseTo(150e6);
  expect(bytesPerSecondTo(costs, "n3")).toBeUndefined();
  expect(learnRate(costs, "n2", Infinity)).toBe(costs);
  for (let peer = 0; peer < 300; peer += 1) costs = learnRate(costs, `p${peer}`, 1e6);
  expect(costs.peers).toHaveLength(256);
});

test("the rate of a probed link is limited by this host's speed, and rises with compression", () => {
  expect(unmeasuredRate(undefined, 1)).toBe(200e6);
  expect(unmeasuredRate(1e9, 1)).toBe(200e6);
  expect(unmeasuredRate(10e6, 0.5)).toBe(20e6);
});

test("threads, sockets and descriptors have initial costs, which are corrected by later moves", () => {
  const plain = { memoryBytes: 20e6, processes: 1 };
  for (const more of [{ threads: 2_000 }, { connections: 5_000 }, { descriptors: 10_000 }]) {
    const large = { ...plain, ...more };
    let costs = startingCosts();
    expect(arrivalMs(costs, large)).toBeGreaterThan(arrivalMs(costs, plain) + 100);
    for (let moves = 0; moves < 3; moves += 1) {
      costs = learnArrival(costs, large, 1_500);
      costs = learnDeparture(costs, large, 0, RATE, 1_500);
    }
    expect(arrivalMs(costs, large)).toBeGreaterThan(1_200);
    expect(departureMs(costs, large, 0, RATE)).toBeGreaterThan(1_200);
    // A container without them is not expected to be slow.
    expect(arrivalMs(costs, plain)).toBeLessThan(200);
  }
});

test("slow rounds of small containers in a drain say nothing about a large one", () => {
  let costs = startingCosts();
  for (let move = 0; move < 30; move += 1) costs = learnScan(costs, 3e6, move % 2 === 0 ? 20 : 200);
  expect(scanMs(costs, 1e9)).toBe(scanMs(startingCosts(), 1e9));
  const large = { filesystemBytes: 1e9, files: 50_000 };
  for (let move = 0; move < 30; move += 1) costs = learnFiles(costs, { filesystemBytes: 1e3, files: 9 }, 200);
  expect(filesMs(costs, large)).toBe(filesMs(startingCosts(), large));
});

test("busy containers slow a copy down only once they leave it less than two cores", () => {
  expect([0, 30, 30.4, 32, 33].map((busy) => slowdownOf(busy, 32))).toEqual([
    1,
    1,
    expect.closeTo(1.25),
    2,
    2,
  ]);
  expect([0, 1].map((busy) => slowdownOf(busy, 1))).toEqual([1, 2]);
});
