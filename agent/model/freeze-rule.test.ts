import { expect, test } from "vitest";

import { DirtyCurve } from "./dirty-curve.ts";
import {
  type CopiedRound,
  type CopyView,
  decideAfterRound,
  leastCpuPercent,
  MAX_ROUNDS,
} from "./freeze-rule.ts";

const round = (changedPages: number, more: Partial<CopiedRound> = {}): CopiedRound => ({
  pages: 100_000,
  changedPages,
  tookMs: 100,
  ...more,
});
const view = (rounds: CopiedRound[], more: Partial<CopyView> = {}): CopyView => ({
  rounds,
  standstillMs: 100,
  pageMs: 0.02,
  budgetMs: 0,
  canThrottle: true,
  ...more,
});
const kind = (...given: Parameters<typeof view>): string => decideAfterRound(view(...given)).kind;

test.each([
  ["copies a first round", [], "copy"],
  ["freezes a small container after the first round", [round(400, { pages: 400 })], "freeze"],
  ["copies a second round of a large container", [round(100_000)], "copy"],
  ["freezes when little is left", [round(100_000), round(300)], "freeze"],
  ["copies again when much is left", [round(100_000), round(20_000)], "copy"],
  ["copies again while rounds become smaller", [round(100_000), round(20_000), round(9_000)], "copy"],
  ["freezes when rounds no longer become smaller", [round(100_000), round(8_000), round(7_900)], "freeze"],
  ["freezes when rounds grow", [round(100_000), round(4_000), round(6_000)], "freeze"],
  [
    "throttles when rounds stay too large for a short blackout",
    [round(100_000), round(20_000), round(19_000)],
    "throttle",
  ],
  [
    "freezes after the largest number of rounds",
    Array.from({ length: MAX_ROUNDS }, (_, index) => round(100_000 >> index)),
    "freeze",
  ],
  [
    "throttles a container that writes faster than the link",
    [round(100_000), round(90_000), round(90_000)],
    "throttle",
  ],
])("without a budget: %s", (_, rounds, expected) => {
  expect(kind(rounds)).toBe(expected);
});

test("a budget that cannot be kept is refused before the first round", () => {
  expect(decideAfterRound(view([], { budgetMs: 60 }))).toEqual({ kind: "refuse", expectedMs: 100 });
});

test("a container that writes nothing according to a sample is frozen after the first round", () => {
  const quiet = new DirtyCurve([{ windowMs: 100, pages: 0 }], 100_000);
  expect(decideAfterRound(view([round(100_000)], { curve: quiet }))).toEqual({
    kind: "freeze",
    expectedMs: 100,
  });
});

test("with a budget, a container that begins to write during the first round is not frozen by the sample's word", () => {
  const terms = {
    curve: new DirtyCurve([{ windowMs: 900, pages: 0 }], 100_000),
    budgetMs: 300,
    canThrottle: false,
  };
  expect(kind([round(100_000)], terms)).toBe("copy");
  expect(kind([round(100_000), round(50_000), round(50_000)], terms)).toBe("refuse");
});

test("a container that exceeds its budget is throttled, then refused if that does not help", () => {
  const rounds = [round(100_000), round(20_000), round(20_000)];
  const paces: number[] = [];
  for (;;) {
    const decision = decideAfterRound(view(rounds, { budgetMs: 110 }));
    if (decision.kind === "throttle") paces.push(decision.cpuPercent);
    else if (decision.kind !== "copy") {
      expect(decision).toEqual({ kind: "refuse", expectedMs: 100 + 20_000 * 0.02 });
      break;
    }
    rounds.push(round(20_000, { cpuPercent: paces.at(-1) ?? 100 }));
  }
  expect(paces).toEqual([5]);
});

test("a container that stays within its budget once it is throttled is frozen", () => {
  const rounds = [round(100_000), round(20_000), round(20_000)];
  const first = decideAfterRound(view(rounds, { budgetMs: 300 }));
  expect(first).toMatchObject({ kind: "throttle" });
  const cpuPercent = first.kind === "throttle" ? first.cpuPercent : 0;
  expect(cpuPercent).toBeGreaterThan(20);
  expect(cpuPercent).toBeLessThan(50);
  rounds.push(round(20_000, { cpuPercent }));
  expect(kind(rounds, { budgetMs: 300 })).toBe("copy");
  rounds.push(round((20_000 * cpuPercent) / 100, { cpuPercent }));
  rounds.push(round((20_000 * cpuPercent) / 100, { cpuPercent }));
  expect(kind(rounds, { budgetMs: 300 })).toBe("freeze");
});

test("a container that may not be throttled is refused if its budget cannot be kept", () => {
  const rounds = [round(100_000), round(20_000), round(20_000)];
  expect(kind(rounds, { budgetMs: 300, canThrottle: false })).toBe("refuse");
  expect(kind([...rounds, round(90_000)], { canThrottle: false })).toBe("freeze");
});

test("a container that keeps forking is slowed down only for a budget", () => {
  const forking = round(20_000, { forkedPages: 18_000 });
  expect(kind([round(100_000), forking, forking])).toBe("freeze");
  expect(kind([round(100_000), forking, forking], { budgetMs: 200 })).toBe("throttle");
  expect(kind([round(100_000), round(20_000), forking])).toBe("throttle");
});

test("without a budget, each busy process keeps a hundredth of a core", () => {
  const rounds = [round(100_000), round(90_000), round(90_000)];
  const decide = (busyProcesses: number, budgetMs = 0): object =>
    decideAfterRound(view(rounds, { budgetMs, leastCpuPercent: leastCpuPercent(busyProcesses, 500) }));
  expect(decide(1)).toMatchObject({ kind: "throttle", cpuPercent: 9 });
  expect(decide(10)).toMatchObject({ kind: "throttle", cpuPercent: 20 });
  expect(decide(100)).toMatchObject({ kind: "freeze" });
  expect(decide(100, 200)).toMatchObject({ kind: "throttle", cpuPercent: 5 });
});

test("a round that cannot converge is not tried at full speed", () => {
  const first = round(100_000, { tookMs: 3_000 });
  const writing = (pages: number) => ({ curve: new DirtyCurve([{ windowMs: 1_000, pages }], 100_000) });
  expect(kind([first], writing(50_000))).toBe("throttle");
  expect(kind([first], { ...writing(50_000), budgetMs: 300 })).toBe("throttle");
  expect(kind([first], writing(15_000))).toBe("copy");
  // A sample alone never leads to a long freeze, or to a refusal.
  expect(kind([first], { ...writing(50_000), budgetMs: 300, canThrottle: false })).toBe("copy");
});

test("hot pages that a round has put off are not left to the freeze, whatever the sample says", () => {
  const curve = new DirtyCurve([{ windowMs: 100, pages: 0 }], 100_000);
  expect(kind([round(90_000, { hotPages: 10_000 })], { curve })).toBe("copy");
});
