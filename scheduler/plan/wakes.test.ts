import { describe, expect, test } from "vitest";
import { MigrationPhase, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, DrainStarted, MigrationState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy, PreemptionPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { idOf } from "../testing/drive.ts";
import { memoryLimit, MIB } from "../testing/sample.ts";
import { SleepWorld } from "../testing/sleep-world.ts";
import { command } from "../state/command.ts";
import { sleepWarnings } from "./sleep-warnings.ts";

const LACKS = { lacks: "600 MiB of memory" };
const moveOf = (world: SleepWorld, number: number) =>
  world.cluster.state.migrations[world.container(number).migrationId];

/** The sleeper c1 needs 600 MiB on n1. */
function setUp(spec: Parameters<SleepWorld["start"]>[3] = {}, nodes = ["n1", "n2"]): SleepWorld {
  const world = new SleepWorld(...nodes);
  world.start(1, "n1", 600, spec);
  world.sleeps(1);
  return world;
}

function switchOver(world: SleepWorld): void {
  world.observed.migration(world.container(1).migrationId, "target", MigrationPhase.RESTORED);
  world.round();
}

describe("a sleeper's move", () => {
  test("needs no memory on the target, and keeps the source's copy until the log knows of the target's", () => {
    const world = setUp({ migration: MigrationPolicy.COLD });
    world.start(2, "n2", 1_000);
    expect(world.startMove(9, 1, "n2", "", MigrationMode.COLD)?.message).toContain(
      "would discard its memory",
    );
    expect(world.startMove(9, 1, "n2")).toBeUndefined();
    expect(world.orders(1, "n2")).toMatchObject({
      migration: { asleep: true, mode: MigrationMode.COLD },
      sleep: { reservedMemoryBytes: 0 },
    });
    switchOver(world);
    world.observed.migration(idOf(9), "target", MigrationPhase.RUNNING);
    expect([world.orders(1, "n1")?.role, world.orders(1, "n2")?.sleep?.held]).toEqual([Role.SOURCE, true]);
    world.sleeps(1);
    expect([world.orders(1, "n1")?.role, world.orders(1, "n2")?.sleep?.held]).toEqual([Role.RELEASED, false]);
    world.observed.migration(idOf(9), "source", MigrationPhase.RELEASED);
    world.round();
    expect(world.cluster.state.migrations[idOf(9)]?.state).toBe(MigrationState.FINISHED);
    expect(world.events.filter((one) => one.startsWith("container."))).toEqual(["container.asleep c1"]);
  });

  test("returns to the source if the target is lost before it has reported the sleeper", () => {
    const world = setUp();
    world.startMove(9, 1, "n2");
    switchOver(world);
    world.lose("n2");
    expect(world.container(1).allocation).toMatchObject({
      node: "n1",
      inheritsEpoch: 1,
      asleep: { sinceMs: 5 },
    });
  });

  test("is called off when the container wakes, and a live move when it falls asleep", () => {
    const world = setUp();
    world.startMove(8, 1, "n2");
    world.says(1, AllocationState.RUNNING, {});
    world.round();
    expect(world.try(command("migrationSwitched", { id: idOf(8) }))?.code).toBe("refused");
    world.round();
    world.startMove(9, 1, "n2");
    world.sleeps(1);
    world.round();
    expect([8, 9].map((number) => world.cluster.state.migrations[idOf(number)]?.error)).toEqual([
      "the container woke during the move",
      "the container fell asleep during the move",
    ]);
  });

  test("is made by a drain, which neither restarts nor stops a sleeper, even by force after its deadline", () => {
    const drain = command(
      "drainStarted",
      DrainStarted.create({ node: "n1", drainId: "d", parallel: 1, force: true, deadlineMs: 1 }),
    );
    const [roomy, alone] = [setUp({ migration: MigrationPolicy.COLD }), setUp({}, ["n1"])];
    for (const world of [roomy, alone]) {
      world.must(drain);
      world.round();
    }
    expect(moveOf(roomy, 1)).toMatchObject({ to: "n2", asleep: true });
    expect(alone.cluster.state.nodes["n1"]?.drain?.outcome).toMatch(/^failed: cannot be moved: c1/);
    expect(alone.events).not.toContain("container.stop c1");
  });
});

describe("a sleeper without room", () => {
  test("moves to a node that has some, and is woken there", () => {
    const world = setUp({}, ["n1", "n2", "n3"]);
    world.start(2, "n1", 600);
    world.start(3, "n2", 600);
    world.sleeps(1, LACKS);
    world.round();
    expect(moveOf(world, 1)).toMatchObject({ to: "n3", asleep: true, reason: "wake" });
    switchOver(world);
    expect(world.orders(1, "n3")?.sleep).toMatchObject({
      request: { wake: true },
      reservedMemoryBytes: 600 * MIB,
    });
  });

  test("without limits avoids nodes whose memory is in use", () => {
    const world = setUp(memoryLimit(0), ["n1", "n2", "n3"]);
    world.start(2, "n3", 900);
    world.observed.report("n2", [], true, { load: { memoryBytesUsed: 700 * MIB } });
    world.sleeps(1, { ...LACKS, memoryBytes: 500 * MIB });
    world.round();
    expect(moveOf(world, 1)?.to).toBe("n3");
  });

  test("gets that of the neighbours that have been idle for longest, once", () => {
    const world = setUp({}, ["n1"]);
    for (const [number, idleSinceMs] of [[2, 30], [3, 10], [4, undefined]] as const) {
      world.start(number, "n1", 200, { sleepAfterSeconds: 600 });
      world.says(number, AllocationState.RUNNING, { idleSinceMs });
    } // prettier-ignore
    world.sleeps(1, LACKS);
    expect(world.round()).toEqual([
      { $case: "sleepRequested", value: { containerId: idOf(3), wake: false, makesRoom: true } },
    ]);
    expect(world.round()).toEqual([]);
  });

  test("that may not move has a neighbour move, unless that is more important", () => {
    for (const [priority, to] of [[0, "n2"], [1, undefined]] as const) {
      const world = setUp({ migration: MigrationPolicy.NEVER });
      world.start(2, "n1", 600, { priority });
      world.sleeps(1, LACKS);
      world.round();
      expect(moveOf(world, 2)?.to).toBe(to);
      expect(sleepWarnings(world.cluster)).toEqual([expect.stringContaining("wait for room to wake: c1 (n1)")]);
    } // prettier-ignore
  });

  test("is not moved over and over", () => {
    const world = setUp();
    world.start(2, "n1", 600, { preemption: PreemptionPolicy.NEVER });
    world.sleeps(1, LACKS);
    const tries = (): boolean => {
      world.round();
      const move = moveOf(world, 1);
      if (move !== undefined) world.must(command("migrationAborted", { id: move.id, reason: "broken" }));
      return move !== undefined;
    };
    expect([tries(), tries(), tries(), tries()]).toEqual([true, true, true, false]);
    world.atMs += 60_000;
    expect(tries()).toBe(true);
  });
});

test("a container that woke while its room was given away moves on", () => {
  const world = setUp();
  world.start(2, "n1", 600);
  world.says(1, AllocationState.RUNNING, {});
  world.round();
  expect(sleepWarnings(world.cluster)).toEqual([
    expect.stringContaining("node n1 is overcommitted by 176 MiB"),
  ]);
  world.round();
  expect([moveOf(world, 1)?.to, moveOf(world, 2), sleepWarnings(world.cluster)]).toEqual([
    "n2",
    undefined,
    [],
  ]);
});

test("a sleeper is not stopped for a more important container", () => {
  const ports = [{ hostPort: 80, containerPort: 80, protocol: "tcp" }];
  const world = setUp({ preemption: PreemptionPolicy.STOP, ports }, ["n1"]);
  world.create(2, "urgent", { priority: 9, ports });
  world.round();
  const preempt = command("containerPreempted", {
    containerId: idOf(1),
    node: "n1",
    epoch: 1,
    forContainerId: idOf(2),
  });
  expect(world.try(preempt)?.message).toContain("c1 is asleep");
});
