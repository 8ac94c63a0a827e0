import { describe, expect, test } from "vitest";
import { lackToWake } from "../../../proto/contract/sleep.ts";
import { AllocationState, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../command.ts";
import { removalOf } from "../../plan/node-removal.ts";
import { sleepWarnings } from "../../plan/sleep-warnings.ts";
import { strandingOf } from "../../plan/stranded.ts";
import { isAvailable } from "../availability.ts";
import { useOf } from "../capacity.ts";
import { idOf } from "../../testing/drive.ts";
import { MIB, sampleNode } from "../../testing/sample.ts";
import { SleepWorld } from "../../testing/sleep-world.ts";

function setUp(...[spec]: [Parameters<SleepWorld["start"]>[3]?]): SleepWorld {
  const world = new SleepWorld("n1", "n2");
  world.start(1, "n1", 600, spec);
  return world;
}
const reservedMib = ({ cluster }: SleepWorld, node = "n1"): number => useOf(cluster, node).memoryBytes / MIB;

test("each container has a key of its own, which never changes", () => {
  const world = setUp();
  world.start(2, "n1", 10);
  const key = world.orders(1, "n1")?.sleep?.key;
  expect(key).toHaveLength(32);
  expect(world.orders(2, "n1")?.sleep?.key).not.toEqual(key);
  expect(world.try(command("sleepSecretSet", { secret: Buffer.alloc(32, 2) }))?.code).toBe("exists");
  world.startMove(9, 1, "n2");
  expect(world.orders(1, "n2")?.sleep?.key).toEqual(key);
});

test("in an old log, a request to sleep ends with a move to an agent without sleep", () => {
  const world = setUp();
  world.must(command("nodeJoined", { info: { ...sampleNode("old"), features: [] }, incarnation: "i" }));
  world.ask(1, false);
  expect(world.startMove(9, 1, "old")).toBeUndefined();
  world.must(command("migrationSwitched", { id: idOf(9) }));
  expect(world.container(1).sleepRequests?.open).toBe(false);
});

test("a sleeper reserves its disk and its quota, and its memory only while it is to wake", () => {
  const world = setUp();
  world.sleeps(1);
  expect(useOf(world.cluster, "n1")).toMatchObject({ memoryBytes: 0, diskBytes: MIB, containers: 1 });
  expect(world.cluster.index.placement.projects.get("default")?.memoryBytes).toBe(600 * MIB);
  expect(isAvailable(world.cluster, world.container(1))).toBe(true);
  world.ask(1, true);
  expect(reservedMib(world)).toBe(600);
  world.says(1, AllocationState.RUNNING, { answeredGeneration: 1 });
  world.round();
  expect(useOf(world.cluster, "n1")).toMatchObject({ memoryBytes: 600 * MIB, diskBytes: 0 });
  expect(world.events).toEqual(["container.asleep c1", "container.awake c1"]);
});

test("a container that was saved at a shutdown keeps its room, and does not count as available", () => {
  const world = setUp();
  world.sleeps(1, { wakesAfterBoot: true });
  expect(reservedMib(world)).toBe(600);
  expect(isAvailable(world.cluster, world.container(1))).toBe(false);
});

test("a host has room for a wake unless containers that are to run have it", () => {
  const world = setUp();
  world.sleeps(1);
  world.start(2, "n1", 600);
  const lack = (isOtherAsleep: boolean): string | undefined => {
    const orders = [1, 2].flatMap((number) => world.orders(number, "n1") ?? []);
    return lackToWake(sampleNode("n1"), orders[0] ?? expect.unreachable(), orders, () => isOtherAsleep);
  };
  expect([lack(false), lack(true)]).toEqual(["600 MiB of memory", undefined]);
  world.must(
    command("containerDesiredSet", { id: idOf(2), desired: DesiredState.STOPPED, restartGeneration: 0 }),
  );
  expect(lack(false)).toBeUndefined();
});

describe("a request", () => {
  const requestOf = (world: SleepWorld) => world.orders(1, "n1")?.sleep?.request;

  test("is in the orders until the host has answered it, also with a failure", () => {
    const world = setUp();
    world.ask(1, false);
    world.ask(1, false);
    world.says(1, AllocationState.RUNNING, { answeredGeneration: 1 });
    world.round();
    expect(requestOf(world)).toEqual({ generation: 2, wake: false });
    world.says(1, AllocationState.RUNNING, { answeredGeneration: 2, failure: "io_uring" });
    world.round();
    expect(requestOf(world)).toBeUndefined();
    expect(world.events).toEqual(["container.sleep-failed c1"]);
    expect(world.round()).toEqual([]);
  });

  test("ends with a restart", () => {
    const world = setUp();
    world.ask(1, false);
    world.must(
      command("containerDesiredSet", { id: idOf(1), desired: DesiredState.RUNNING, restartGeneration: 1 }),
    );
    expect(requestOf(world)).toBeUndefined();
  });

  test("is newer than all that the host has answered, also in a restored cluster", () => {
    const world = setUp();
    world.sleeps(1, {}, { answeredGeneration: 7 });
    world.ask(1, true);
    expect(requestOf(world)).toEqual({ generation: 8, wake: true });
  });

  test("is refused for a container that moves or does not run", () => {
    const world = setUp();
    world.startMove(9, 1, "n2");
    expect(world.ask(1, false)).toContain("c1 is moving");
    world.start(2, "n1", 10);
    world.observe(2, AllocationState.EXITED);
    expect(world.ask(2, true)).toBe("c2 is neither running nor asleep");
  });
});

test("a sleeper is removed only by force", () => {
  const world = setUp();
  world.sleeps(1);
  expect(world.try(command("containerRemoveRequested", { id: idOf(1), force: false }))?.message).toContain(
    "c1 is asleep",
  );
});

describe("the sleeper of a lost node", () => {
  test("waits for it, until an operator gives its memory up", () => {
    const world = setUp();
    world.sleeps(1);
    world.lose("n1");
    expect(world.try(command("allocationPlaced", { containerId: idOf(1), node: "n2", epoch: 2 }))?.code).toBe(
      "refused",
    );
    expect(strandingOf(world.cluster, world.container(1))?.reason).toContain("its memory is on n1");
    expect(sleepWarnings(world.cluster)).toEqual([expect.stringContaining("on lost nodes: c1 (n1)")]);
    expect(removalOf(world.cluster, world.observed, "n1", [world.container(1)]).notices).toContain(
      "c1 was asleep, and has lost its memory",
    );
    world.must(command("dataGivenUp", { containerId: idOf(1), epoch: 1 }));
    world.round();
    expect(world.container(1).allocation).toMatchObject({ node: "n2", state: AllocationState.PENDING });
  });

  test("starts elsewhere if its policy allows that, where there is room for it awake", () => {
    const world = setUp({ failover: FailoverPolicy.AUTO, failoverSaid: true });
    world.sleeps(1);
    world.start(2, "n2", 600);
    world.lose("n1");
    world.round();
    expect(world.container(1).placementFailure).toContain("600 MiB of memory");
    world.sleeps(2);
    world.cluster.news.seeking.add(idOf(1));
    world.round();
    expect([world.container(1).allocation?.node, reservedMib(world, "n2")]).toEqual(["n2", 600]);
  });
});
