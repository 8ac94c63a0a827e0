import { expect, test } from "vitest";
import { BalancePolicy, type BalanceSettings } from "../../../proto/gen/godwit/v1/spec.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { AllocationState } from "../../../proto/gen/godwit/v1/log.ts";
import { BalanceWorld } from "../../testing/balance-world.ts";
import { idOf } from "../../testing/drive.ts";
import { digestOf, sampleNode } from "../../testing/sample.ts";
import { command } from "../../state/command.ts";

const QUICK: Partial<BalanceSettings> = { roundMs: 1_000, policy: BalancePolicy.RECOMMEND };

/** A service with three containers, all of them on n1. */
const crowded = (settings: Partial<BalanceSettings> = {}, template = {}): BalanceWorld => {
  const world = new BalanceWorld(["n1", "n2"], { ...QUICK, ...settings });
  const { drive } = world;
  const spec = ServiceSpec.fromPartial({
    name: "web",
    replicas: 3,
    template: { image: "redis", imageDigest: digestOf("a"), ...template },
  });
  drive.must(command("servicesApplied", { services: [{ spec, expectedVersion: 0 }] }));
  for (const number of [1, 2, 3]) {
    const name = `web-${number}`;
    drive.must(command("serviceContainerCreated", { id: idOf(number), service: "web", revision: 1, name }));
    drive.place(number, "n1");
    drive.observe(number, AllocationState.RUNNING);
    world.adopt(name, number, 100);
  }
  return world;
};
const nodesOf = (world: BalanceWorld): string =>
  [1, 2, 3].map((number) => world.nodeOf(`web-${number}`)).join(" ");

test("containers of a service on the same node are spread, and then stay", () => {
  const world = crowded();
  world.go(55);
  expect(world.moves).toEqual([]);
  world.go(60);
  expect(world.moves).toMatchObject([{ container: "web-3", from: "n1", to: "n2" }]);
  expect(world.migrations).toMatchObject([{ reason: "spread" }]);
  // Two containers on one node and one on the other is as even as it gets.
  world.go(300);
  expect(nodesOf(world)).toBe("n1 n1 n2");
  world.drive.must(command("nodeJoined", { info: sampleNode("n3"), incarnation: "i-n3" }));
  world.go(120);
  expect(nodesOf(world)).toBe("n1 n3 n2");
  world.go(300);
  expect(world.moves.length).toBe(2);
});

test("containers of a service are not spread while moves are off, or if they move cold or are packed", () => {
  for (const world of [
    crowded({ policy: BalancePolicy.OFF }),
    crowded({ freezeUntilMs: 10_000_000 }),
    crowded({}, { migration: "MIGRATION_POLICY_COLD" }),
    crowded({}, { strategy: "PLACEMENT_STRATEGY_PACK" }),
  ]) {
    world.go(200);
    expect(world.moves).toEqual([]);
  }
});

test("containers of a service stay where they are when their moves keep failing", () => {
  const world = crowded();
  world.failure = () => "its target is too old";
  world.go(1_000);
  expect(world.moves.length).toBe(3);
});
