/** The scenarios of `npm run bench -- balance` and their variants, in a model, with no setting but the policy. */

import { describe, expect, test } from "vitest";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { MigrationPolicy, Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import { memoryLimit, sampleNode } from "../../testing/sample.ts";
import { WaitingWorld, type Needs } from "../../testing/waiting-world.ts";
import { command } from "../../state/command.ts";

const NODES = ["n1", "n2", "n3"];
/** Something happens at this time. */
const ONSET_MS = 60_000;
const SERVER: Needs = { cpuMillis: 400, disk: 0.005, residentMib: 20 };

/** Three servers on each of three nodes with four cores. */
const nine = (server = SERVER): WaitingWorld => {
  const world = new WaitingWorld(NODES);
  for (const node of NODES) for (const letter of "abc") world.add(`${node}${letter}`, node, server);
  return world;
};
const from = (onsetMs: number, value: number) => (atMs: number) => (atMs < onsetMs ? 0 : value);
const causesOf = (world: WaitingWorld): string[] => [
  ...new Set(world.migrations.map(({ balance }) => balance?.cause ?? "")),
];
const expectSettled = (world: WaitingWorld): void => {
  const { length } = world.moves;
  world.go(700);
  expect(world.moves.length).toBe(length);
  expect(world.migrations.map(({ balanceOutcome }) => balanceOutcome?.missed)).not.toContain(true);
};

describe.each([
  ["cpu", (onsetMs: number): Needs => ({ cpuMillis: from(onsetMs, 4_000) })],
  ["disk", (onsetMs: number): Needs => ({ disk: from(onsetMs, 1) })],
])("a neighbour that takes all of the %s", (cause, hog) => {
  test.each([0, 1_000, 2_000, 3_000, 4_000])("is alone within 55 s (%i ms after a round)", (lateMs) => {
    const world = nine();
    world.add("hog", "n1", hog(ONSET_MS + lateMs));
    world.go((ONSET_MS + lateMs) / 1_000 + 55);
    expect(world.namesOn("n1")).toEqual(["hog"]);
    expect([world.moves.length, causesOf(world)]).toEqual([3, [cause]]);
    if (lateMs === 0) expectSettled(world);
  });

  test("is moved itself if a node is empty", () => {
    const world = nine({ ...SERVER, cpuMillis: 100 });
    world.drive.must(command("nodeJoined", { info: sampleNode("n4"), incarnation: "i-n4" }));
    world.add("hog", "n1", hog(ONSET_MS));
    world.go(ONSET_MS / 1_000 + 55);
    expect(world.moves).toMatchObject([{ container: "hog", to: "n4" }]);
  });
});

test("a neighbour that fills its disk is not sent to servers that hardly wait for theirs", () => {
  const world = new WaitingWorld(NODES);
  world.add("bound", "n1", { ...SERVER, disk: 0.05 }, { migration: MigrationPolicy.NEVER });
  for (const node of ["n2", "n3"]) world.add(`on-${node}`, node, { ...SERVER, disk: 0.001 });
  world.add("hog", "n1", { disk: from(ONSET_MS, 1) });
  world.go(300);
  expect(world.moves).toEqual([]);
});

test("full memory on all nodes does not hide a lack of CPU", () => {
  const world = nine({ cpuMillis: 100, residentMib: 20, cacheMib: 300 });
  world.add("hog", "n1", { cpuMillis: from(ONSET_MS, 3_500) });
  world.go(ONSET_MS / 1_000 + 55);
  expect(world.namesOn("n1")).toEqual(["hog"]);
});

test("waiting for a container's own limit of I/O moves nothing", () => {
  const world = nine();
  const info = sampleNode("n1", { features: [Feature.ioRates] });
  world.drive.must(command("nodeJoined", { info, incarnation: "i-n1" }));
  world.add("limited", "n1", { disk: 0.9 }, { limits: Resources.create({ ioWriteRate: 1e6 }) });
  world.go(300);
  expect(world.moves).toEqual([]);
});

describe("growing memory", () => {
  const growing = (mibPerSecond: number, mostMib: number) => (atMs: number) =>
    Math.min(mostMib, (Math.max(0, atMs - ONSET_MS) / 1_000) * mibPerSecond);
  const withBallast = (spec = {}): WaitingWorld => {
    const world = nine();
    world.add("ballast", "n1", { residentMib: 400 }, spec);
    return world;
  };

  test.each([0.5, 5, 25])("is moved apart before a kill, at %d MiB a second", (rate) => {
    const world = withBallast();
    world.add("grower", "n1", { residentMib: growing(rate, 600) }, memoryLimit(620));
    world.go(ONSET_MS / 1_000 + 600 / rate + 30);
    expect([[...world.killers], world.moves.length]).toEqual([[], 1]);
    expect(world.nodeOf("grower")).not.toBe(world.nodeOf("ballast"));
  });

  test("makes a neighbour leave if its own container may not move", () => {
    const world = withBallast();
    world.add("grower", "n1", { residentMib: growing(10, 600) }, { migration: MigrationPolicy.NEVER });
    world.go(180);
    expect([[...world.killers], world.moves[0]?.container, causesOf(world)[0]]).toEqual([
      [],
      "ballast",
      "out-of-memory",
    ]);
  });

  test("is not suspected of a container that takes its memory when it starts", () => {
    const world = withBallast();
    world.go(ONSET_MS / 1_000);
    world.add("new", "n1", { residentMib: growing(40, 200) });
    world.go(60);
    expect(world.moves).toEqual([]);
  });

  test("is named when no move can help", () => {
    const world = new WaitingWorld(NODES);
    for (const node of NODES)
      world.add(`ballast-${node}`, node, { residentMib: 600 }, { migration: MigrationPolicy.NEVER });
    world.add("grower", "n1", { residentMib: growing(10, 600) });
    world.go(ONSET_MS / 1_000 + 20);
    expect(world.moves).toEqual([]);
    expect(world.balancer.remarks[0]).toMatch(
      /^n1 runs out of memory in [\d.]+ s, but none of its containers can move/,
    );
  });

  test.each<[string, Needs, object]>([
    ["its own limit stops it first", { residentMib: growing(20, 200) }, memoryLimit(200)],
    ["it ends long before the node is full", { residentMib: growing(3, 200) }, {}],
    ["it is only cached files", { cacheMib: growing(20, 500) }, {}],
  ])("moves nothing if %s", (_, needs, spec) => {
    const world = withBallast();
    world.add("grower", "n1", needs, spec);
    world.go(300);
    expect(world.moves).toEqual([]);
  });
});

describe("a new, empty node", () => {
  const joined = (cpuMillis: number): WaitingWorld => {
    const world = new WaitingWorld(["n1"]);
    for (const name of "abcd") world.add(name, "n1", { cpuMillis, residentMib: 20 });
    world.go(ONSET_MS / 1_000);
    world.drive.must(command("nodeJoined", { info: sampleNode("n2"), incarnation: "i-n2" }));
    return world;
  };

  test("takes half of an overloaded node's containers within 55 s", () => {
    const world = joined(1_200);
    world.go(55);
    expect(world.namesOn("n2")).toHaveLength(2);
    expectSettled(world);
  });

  test("takes nothing while nobody waits", () => {
    const world = joined(100);
    world.go(300);
    expect(world.moves).toEqual([]);
  });
});

describe("loads that swing", () => {
  test.each([2, 5, 10, 15, 19])("move nothing if each node is busy in turn for %i s", (seconds) => {
    const world = nine();
    for (const [turn, node] of NODES.entries())
      world.add(`hog-${node}`, node, {
        cpuMillis: (atMs) => (Math.floor(atMs / 1_000 / seconds) % 3 === turn ? 4_000 : 0),
      });
    world.go(400);
    expect(world.moves).toEqual([]);
  });

  test("move nothing if a disk is busy for 15 s now and then", () => {
    const world = nine();
    world.add("hog", "n1", { disk: (atMs) => (atMs % 60_000 < 15_000 ? 1 : 0) });
    world.go(400);
    expect(world.moves).toEqual([]);
  });

  test("are left by their neighbours in the end, if they keep one node busy for most of the time", () => {
    const world = nine();
    world.add("hog", "n1", { cpuMillis: (atMs) => (atMs % 22_000 < 15_000 ? 4_000 : 0) });
    world.go(60);
    expect(world.moves).toEqual([]);
    world.go(240);
    expect(world.namesOn("n1")).toEqual(["hog"]);
  });
});

test("nodes where nothing can be done do not keep the balancer from one that is less hot", () => {
  const stuck = Array.from({ length: 20 }, (_, at) => `stuck${at}`);
  const empty = Array.from({ length: 20 }, (_, at) => `empty${at}`);
  const world = new WaitingWorld([...stuck, ...empty, "n1"]);
  for (const node of stuck) world.add(`on-${node}`, node, { cpuMillis: 8_000 });
  for (const name of "ab") world.add(name, "n1", { cpuMillis: 2_000 });
  world.go(60);
  expect(world.moves).toMatchObject([{ from: "n1" }]);
});
