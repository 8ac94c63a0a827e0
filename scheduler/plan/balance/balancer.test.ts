import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { BalancePolicy, MigrationPolicy, type BalanceSettings } from "../../../proto/gen/godwit/v1/spec.ts";
import { BalanceWorld } from "../../testing/balance-world.ts";
import { command } from "../../state/command.ts";

const NODES = ["n1", "n2", "n3"];
const QUICK: Partial<BalanceSettings> = {
  roundMs: 1_000,
  holdRounds: 3,
  smoothingMs: 4_000,
  settleMs: 8_000,
  coolDownMs: 120_000,
  misses: 3,
};

/** Three nodes with four containers each, which each use 5% of their node. */
const twelve = (settings: Partial<BalanceSettings> = {}): BalanceWorld => {
  const world = new BalanceWorld(NODES, { ...QUICK, ...settings });
  for (let at = 0; at < 12; at += 1) world.run(`c${at}`, NODES[at % 3] ?? "", 200);
  return world;
};
/** Adds a container to n1 that uses half of its node from `fromMs` on. */
const withHog = (world: BalanceWorld, fromMs = 20_000): BalanceWorld => {
  world.run("hog", "n1", (atMs) => (atMs < fromMs ? 0 : 2_000));
  return world;
};
const spread = (world: BalanceWorld): number => {
  const loads = NODES.map((node) => world.wanted(node));
  return Math.max(...loads) - Math.min(...loads);
};

describe("a hog appears among twelve containers", () => {
  test("the others move away from it within a minute, and then nothing moves any more", () => {
    const world = withHog(twelve());
    world.go(20);
    expect(world.moves).toEqual([]);
    world.go(60);
    expect(world.moves.length).toBeGreaterThan(1);
    expect(world.moves.every(({ from }) => from === "n1")).toBe(true);
    expect(spread(world)).toBeLessThanOrEqual(0.3);
    const { length } = world.moves;
    world.go(1_200);
    expect(world.moves.length).toBe(length);
    expect(world.balancer.remarks).toEqual([
      "n1 is hot, but none of its containers can move: 1 would not improve the balance",
    ]);
  });

  test("a move waits for its host's forecast, and is not made if that exceeds the budget", () => {
    const world = withHog(twelve());
    const { balancer } = world;
    const isSlow = (id: string): boolean => id === world.guests.get("c0")?.id;
    balancer.takeQuestions();
    world.go(60);
    expect(world.moves).toEqual([]);
    expect(balancer.remarks[0]).toMatch(/^c\d+ waits for the forecast of n1$/);
    for (let second = 0; second < 120; second += 1) {
      for (const { container, from } of balancer.takeQuestions()) {
        const cost = { blackoutMs: isSlow(container.id) ? 5_000 : 77, totalMs: 1_000, sentBytes: 1e6 };
        balancer.forecasts.note(container.id, from, cost, world.drive.atMs);
      }
      world.go(1);
    }
    expect(world.migrations.length).toBeGreaterThan(1);
    for (const { balance, containerName } of world.migrations)
      expect([containerName === "c0", balance?.blackoutMs]).toEqual([false, 77]);
  });

  test("each move is recorded with its predicted and its actual gain, which agree", () => {
    const world = withHog(twelve());
    world.go(120);
    for (const { balance, balanceOutcome } of world.migrations) {
      expect(balance?.predictedGain).toBeGreaterThan(0);
      expect(balanceOutcome).toMatchObject({ missed: false, remark: "" });
      expect(balanceOutcome?.actualGain).toBeCloseTo(balance?.predictedGain ?? 0, 1);
    }
  });

  test("a burst that ends before the required rounds moves nothing", () => {
    const world = twelve({ holdRounds: 6 });
    world.run("burst", "n1", (atMs) => (atMs > 20_000 && atMs < 23_000 ? 2_000 : 0));
    world.go(120);
    expect(world.moves).toEqual([]);
  });

  test("the policy off does nothing, recommend advises once, and auto moves containers", () => {
    const world = withHog(twelve({ policy: BalancePolicy.OFF }), 0);
    world.go(60);
    expect([world.moves, world.cluster.state.balancing?.advice]).toEqual([[], []]);
    world.set({ ...QUICK, policy: BalancePolicy.RECOMMEND });
    world.go(60);
    expect(world.moves).toEqual([]);
    const advice = world.cluster.state.balancing?.advice ?? [];
    expect(advice).toMatchObject([{ from: "n1" }]);
    const advisedAtMs = world.cluster.state.balancing?.advisedAtMs;
    world.go(60);
    expect(world.cluster.state.balancing?.advisedAtMs).toBe(advisedAtMs);
    world.set({ ...QUICK, policy: BalancePolicy.AUTO });
    world.go(10);
    expect(world.moves.length).toBeGreaterThan(0);
  });
});

describe("loads that mislead", () => {
  test("a container that uses more after it has left a full node does not count as a miss", () => {
    const world = new BalanceWorld(NODES, QUICK);
    for (let at = 0; at < 4; at += 1) world.run(`hog${at}`, "n1", 1_900);
    world.go(300);
    // There are four containers of nearly half a node each, and a node takes two of them at most.
    expect(Math.max(...NODES.map((node) => world.wanted(node)))).toBeLessThan(1);
    expect(world.cluster.state.balancing?.pausedReason).toBe("");
    const { length } = world.moves;
    world.go(600);
    expect(world.moves.length).toBe(length);
  });

  test("a load that alternates between two nodes does not move other containers back and forth", () => {
    const world = twelve();
    // The two containers are busy in turn, for half a minute each.
    world.run("day", "n1", (atMs) => (atMs % 60_000 < 30_000 ? 2_500 : 0));
    world.run("night", "n2", (atMs) => (atMs % 60_000 < 30_000 ? 0 : 2_500));
    world.go(960);
    for (const [at, { atMs, container, from }] of world.moves.entries()) {
      const later = world.moves.slice(at + 1).filter((one) => one.container === container);
      const back = later.find(({ to }) => to === from);
      if (back !== undefined) expect(back.atMs - atMs).toBeGreaterThanOrEqual(3 * 120_000);
      expect((later[0]?.atMs ?? Infinity) - atMs).toBeGreaterThanOrEqual(120_000);
    }
  });
});

describe("the balancer does not move", () => {
  test("a busy container that is alone on its node, because that would improve nothing", () => {
    const world = new BalanceWorld(NODES, QUICK);
    world.run("hog", "n1", 2_000);
    world.go(300);
    expect(world.moves).toEqual([]);
    expect(world.balancer.remarks.join()).toMatch(/n1 is hot.*would not improve the balance/);
  });

  test("containers to a cordoned node or from a draining one", () => {
    const world = withHog(twelve(), 0);
    world.drive.must(command("nodeSchedulableSet", { node: "n2", schedulable: false }));
    world.go(200);
    expect(world.moves.length).toBeGreaterThan(0);
    expect(new Set(world.moves.map(({ to }) => to))).toEqual(new Set(["n3"]));

    const drained = withHog(twelve(), 0);
    drained.drive.must(
      command("drainStarted", { node: "n1", deadlineMs: 0, parallel: 1, drainId: "d1", force: false }),
    );
    drained.go(200);
    expect(drained.moves).toEqual([]);
  });

  test("containers to or from a node that does not report", () => {
    const world = withHog(twelve(), 30_000);
    world.go(10);
    world.silent.add("n2");
    world.go(200);
    expect(new Set(world.moves.map(({ to }) => to))).toEqual(new Set(["n3"]));
    const deaf = withHog(twelve(), 30_000);
    deaf.go(10);
    deaf.silent.add("n1");
    deaf.go(200);
    expect(deaf.moves).toEqual([]);
  });

  test("containers that may not move live or would exceed their blackout budget", () => {
    const world = new BalanceWorld(NODES, { ...QUICK, blackoutBudgetMs: 1_000 });
    world.run("never", "n1", 1_000, { spec: { migration: MigrationPolicy.NEVER } });
    world.run("cold", "n1", 1_000, { spec: { migration: MigrationPolicy.COLD } });
    world.run("tight", "n1", 1_000, { spec: { blackoutBudgetMs: 50 } });
    world.go(100);
    expect(world.moves).toEqual([]);
    expect(world.balancer.remarks.join()).toMatch(/2 never moved live, 1 over the blackout budget/);
  });

  test("containers whose move costs more than it gains", () => {
    const world = twelve({ expectedStayMs: 100 });
    world.run("hog", "n1", 1_000);
    world.go(10);
    expect(world.moves).toEqual([]);
  });

  test("containers outside its windows or before the end of a freeze", () => {
    // The world's clock begins on Thursday, 1970-01-01, 00:00:01.
    const world = withHog(twelve({ windows: ["Thu 00:05-00:30"] }), 0);
    world.go(290);
    expect(world.moves).toEqual([]);
    expect(world.balancer.remarks[0]).toMatch(/^outside its windows \(Thu 00:05-00:30/);
    world.go(60);
    expect(world.moves.length).toBeGreaterThan(0);

    const frozen = withHog(twelve({ freezeUntilMs: 200_000 }), 0);
    frozen.go(198);
    expect(frozen.moves).toEqual([]);
    frozen.go(20);
    expect(frozen.moves.length).toBeGreaterThan(0);
  });
});

describe("predictions that keep missing", () => {
  test("pause the balancer, with a reason, until it is configured again", () => {
    const world = new BalanceWorld(NODES, { ...QUICK, misses: 2, coolDownMs: 0 });
    // Whatever is moved, n1 stays hot: containers use nothing once they have moved, and "base" uses what they
    // leave free.
    for (let at = 0; at < 12; at += 1) {
      const name = `c${at}`;
      world.run(name, "n1", () => (world.nodeOf(name) === "n1" ? 300 : 0));
    }
    world.run(
      "base",
      "n1",
      () =>
        3_600 -
        300 *
          [...world.guests.keys()].filter((name) => name.startsWith("c") && world.nodeOf(name) === "n1")
            .length,
    );
    world.go(300);
    const reason = world.cluster.state.balancing?.pausedReason ?? "";
    expect(reason).toMatch(/^the last 2 moves gained less than predicted/);
    const { length } = world.moves;
    world.go(300);
    expect(world.moves.length).toBe(length);
    expect(world.balancer.remarks[0]).toBe(reason);
    world.set({ ...QUICK, policy: BalancePolicy.AUTO, misses: 2, coolDownMs: 0 });
    world.go(30);
    expect(world.moves.length).toBeGreaterThan(length);
  });
});

describe("moves that fail", () => {
  test("count as misses, and pause the balancer with the reason after several in a row", () => {
    const world = withHog(twelve(), 0);
    world.failure = (to) => `the target ${to} failed: no space left on device`;
    world.go(200);
    expect(world.moves).toHaveLength(3);
    expect(world.cluster.state.balancing?.pausedReason).toMatch(
      /^the last 3 moves gained less than predicted .*c\d+ to n[23]: expected 10 points, not moved: the target n[23] failed: no space left/,
    );
  });

  test("at one target only are replaced by moves to another", () => {
    const world = withHog(twelve(), 0);
    world.failure = (to) => (to === "n2" ? "the target n2 failed: no space left on device" : undefined);
    world.go(300);
    expect(world.moves.filter(({ to }) => to === "n3").length).toBeGreaterThan(0);
    expect(world.nodeOf("hog")).toBe("n1");
    expect(spread(world)).toBeLessThan(0.5);
  });

  test("do not count as misses when they were cancelled", () => {
    const world = withHog(twelve({ misses: 1 }), 0);
    let cancelled = 0;
    world.failure = () => ((cancelled += 1) <= 3 ? "cancelled" : undefined);
    world.go(300);
    expect(cancelled).toBeGreaterThan(3);
    expect(world.cluster.state.balancing?.pausedReason).toBe("");
    expect(world.migrations.map(({ balanceOutcome }) => balanceOutcome?.remark)).toContain(
      "not moved: cancelled",
    );
  });
});

describe("properties", () => {
  const noise = (seed: number, at: number, atMs: number): number => {
    // A cheap hash: returns the same for the same time, and has no pattern.
    const x = Math.sin(seed * 12.9898 + at * 78.233 + Math.floor(atMs / 1_000) * 37.719) * 43_758.5453;
    return x - Math.floor(x);
  };

  test("the balancer keeps to its limits and its cool-down, however much the loads vary", () => {
    fc.assert(
      fc.property(
        fc.record({
          seed: fc.nat(1_000_000),
          nodes: fc.integer({ min: 2, max: 6 }),
          loads: fc.array(fc.record({ node: fc.nat(5), millis: fc.integer({ min: 10, max: 900 }) }), {
            minLength: 4,
            maxLength: 30,
          }),
          parallel: fc.integer({ min: 1, max: 3 }),
          parallelPerNode: fc.integer({ min: 1, max: 2 }),
        }),
        ({ loads, nodes, parallel, parallelPerNode, seed }) => {
          const names = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
          const world = new BalanceWorld(names, { ...QUICK, parallel, parallelPerNode });
          for (const [at, { millis, node }] of loads.entries())
            world.run(
              `c${at}`,
              names[node % nodes] ?? "n1",
              (atMs) => millis * (0.5 + noise(seed, at, atMs)),
            );
          world.go(300);
          expect(world.most).toBeLessThanOrEqual(parallel);
          expect(world.mostOfNode).toBeLessThanOrEqual(parallelPerNode);
          const last = new Map<string, number>();
          for (const { atMs, container } of world.moves) {
            expect(atMs - (last.get(container) ?? -Infinity)).toBeGreaterThanOrEqual(QUICK.coolDownMs ?? 0);
            last.set(container, atMs);
          }
        },
      ),
      { numRuns: 40 },
    );
  });

  // This test has its own seeds. Noise that peaks on one node for several rounds cannot be told from a hot
  // node, and now and then that happens.
  test("the balancer moves no container back, and soon stops, while each load varies by half (150 seeds)", () => {
    let moved = 0;
    let movedLate = 0;
    for (let seed = 1; seed <= 150; seed += 1) {
      const names = NODES.slice(0, 2 + (seed % 2));
      const world = new BalanceWorld(names, QUICK);
      const count = 4 + (seed % 20);
      for (let at = 0; at < count; at += 1) {
        const millis = 40 + 760 * noise(seed, at, -1_000) ** 2;
        const home = Math.floor(noise(seed, at, -2_000) * names.length);
        world.run(`c${at}`, names[home] ?? "n1", (atMs) => millis * (0.5 + noise(seed, at, atMs)));
      }
      world.go(600);
      moved += world.moves.length;
      movedLate += world.moves.filter(({ atMs }) => atMs > 300_000).length;
      const back = world.moves.filter(({ container, from }, at) =>
        world.moves.slice(at + 1).some((one) => one.container === container && one.to === from),
      );
      expect(back, `seed ${seed}`).toEqual([]);
    }
    expect(moved).toBeGreaterThan(100);
    expect(movedLate).toBeLessThan(moved / 20);
  });
});
