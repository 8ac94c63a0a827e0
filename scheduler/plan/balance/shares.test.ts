import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Feature } from "../../../proto/contract/sandbox.ts";
import {
  type BalanceSettings,
  type ContainerSpec,
  MigrationPolicy,
  Resources,
  VolumeMount,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { DEFAULT_BALANCE } from "../../model/balance-settings.ts";
import { MIB, sampleNode } from "../../testing/sample.ts";
import { WaitingWorld } from "../../testing/waiting-world.ts";
import { command } from "../../state/command.ts";

const NODES = ["n1", "n2", "n3"];
/** This is twice what a node has. */
const BUSY = { cpuMillis: 8_000 };

function cluster(settings: Partial<BalanceSettings> = {}): WaitingWorld {
  const world = new WaitingWorld([], settings);
  const features = [Feature.cpuShares, Feature.volumes];
  for (const name of NODES)
    world.drive.must(
      command("nodeJoined", { info: sampleNode(name, { features, diskBytes: 2 ** 34 }), incarnation: name }),
    );
  return world;
}
const countsOf = (world: WaitingWorld): number[] => NODES.map((node) => world.namesOn(node).length);
const missesOf = (world: WaitingWorld) =>
  world.migrations.filter(({ balance, balanceOutcome }) => balance && balanceOutcome?.missed !== false);

describe("full nodes", () => {
  test.each([2_000, 3_000, 4_000, 8_000])(
    "six containers that want %i millicores end as 2, 2 and 2 in four moves",
    (cpuMillis) => {
      const world = cluster();
      for (const name of "abcdef") world.add(name, "n1", { cpuMillis });
      world.go(180);
      expect(countsOf(world)).toEqual([2, 2, 2]);
      world.go(2_000);
      expect([world.moves.length, missesOf(world)]).toEqual([4, []]);
    },
  );

  test.each([2, 5, 10, 15, 19])(
    "nothing moves if each has three more busy containers in turn for %i s",
    (seconds) => {
      const world = cluster();
      for (const [turn, node] of NODES.entries()) {
        world.add(`on-${node}`, node, BUSY);
        const cpuMillis = (atMs: number): number =>
          Math.floor(atMs / 1_000 / seconds) % 3 === turn ? 4_000 : 0;
        for (const letter of "abc") world.add(`${node}${letter}`, node, { cpuMillis });
      }
      world.go(400);
      expect(world.moves).toEqual([]);
    },
  );

  const placed = fc.record({
    node: fc.constantFrom(...NODES),
    cpuWeight: fc.constantFrom(50, 100, 100, 300),
  });

  // These two run without the cool-down, which would hide a cycle.
  test("busy containers end where no further move would raise a share by the threshold", () => {
    fc.assert(
      fc.property(fc.array(placed, { minLength: 3, maxLength: 12 }), (all) => {
        const world = cluster({ coolDownMs: 0, gainOverCost: 0 });
        for (const [at, { cpuWeight, node }] of all.entries())
          world.add(`c${at}`, node, BUSY, { limits: Resources.create({ cpuWeight }) });
        world.go(700);
        expect(world.moves.filter(({ atMs }) => atMs > 500_000)).toEqual([]);
        const weightOn = (node: string): number =>
          all.reduce((sum, { cpuWeight }, at) => sum + (world.nodeOf(`c${at}`) === node ? cpuWeight : 0), 0);
        const least = Math.min(...NODES.map(weightOn));
        for (const [at, { cpuWeight }] of all.entries())
          expect(weightOn(world.nodeOf(`c${at}`)) / (least + cpuWeight)).toBeLessThanOrEqual(
            1 + DEFAULT_BALANCE.threshold,
          );
      }),
      { numRuns: 15 },
    );
  });

  test("moves come to an end, whatever the containers want", () => {
    const wanting = fc.tuple(placed, fc.constantFrom(100, 500, 1_000, 2_000, 4_000, 8_000));
    fc.assert(
      fc.property(fc.array(wanting, { minLength: 4, maxLength: 12 }), (all) => {
        const world = cluster({ coolDownMs: 0, gainOverCost: 0, misses: 0 });
        for (const [at, [{ cpuWeight, node }, cpuMillis]] of all.entries())
          world.add(`c${at}`, node, { cpuMillis }, { limits: Resources.create({ cpuWeight }) });
        world.go(900);
        expect(world.moves.filter(({ atMs }) => atMs > 700_000)).toEqual([]);
      }),
      { numRuns: 15 },
    );
  });
});

describe("containers that share a volume", () => {
  const volumes = [VolumeMount.create({ name: "data", path: "/data", sizeBytes: 64 * MIB, shared: true })];
  function besideHog(ofSecond: Partial<ContainerSpec> = {}): WaitingWorld {
    const world = cluster();
    world.add("hog", "n1", BUSY, { migration: MigrationPolicy.NEVER });
    world.add("a", "n1", { cpuMillis: 300 }, { volumes });
    world.add("b", "n1", { cpuMillis: 500 }, { volumes, ...ofSecond });
    return world;
  }
  function goWithForecasts(world: WaitingWorld, bytesOfSecond: number): void {
    for (let second = 0; second < 120; second += 1) {
      for (const { container, from } of world.balancer.takeQuestions()) {
        const sentBytes = container.spec?.name === "b" ? bytesOfSecond : 1e6;
        world.balancer.forecasts.note(
          container.id,
          from,
          { blackoutMs: 90, totalMs: 500, sentBytes },
          world.drive.atMs,
        );
      }
      world.go(1);
    }
  }

  test("leave a busy neighbour in one move, which has the load and the cost of both", () => {
    const world = besideHog();
    goWithForecasts(world, 2e6);
    expect([world.namesOn("n1"), missesOf(world)]).toEqual([["hog"], []]);
    expect(world.migrations.flatMap(({ balance }) => balance ?? [])).toMatchObject([
      { cpuMillis: 800, sentBytes: 3e6, ofGroup: true },
    ]);
  });

  test("stay if one of them costs too much", () => {
    const world = besideHog();
    goWithForecasts(world, 1e13);
    expect([world.moves, world.balancer.remarks[0]]).toEqual([
      [],
      expect.stringContaining("not worth the cost"),
    ]);
  });

  test.each([
    [{ migration: MigrationPolicy.COLD }, "2 never moved live"],
    [{ blackoutBudgetMs: 50 }, "over the blackout budget"],
  ])("stay if one has %j", (spec, why) => {
    const world = besideHog(spec);
    world.go(120);
    expect([world.moves, world.balancer.remarks[0]]).toEqual([[], expect.stringContaining(why)]);
  });
});
