import { expect, test } from "vitest";

import { AllocationState, NodeState, RolloutState } from "../../proto/gen/godwit/v1/log.ts";
import { HealthState, ImageConfig, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { sampleImage } from "../testing/sample.ts";
import { ServiceWorld, webSpec } from "../testing/service-world.ts";
import { command } from "../state/command.ts";

function started(restart: RestartPolicy) {
  const world = new ServiceWorld();
  const spec = webSpec("a", { replicas: 1, likeCompose: true, template: { restart } });
  world.apply(spec);
  world.plan();
  world.act();
  const exit = (exitCode: number, restarts: number): RolloutState | undefined => {
    const place = { containerId: world.containers[0]?.id ?? "", node: "n1", epoch: 1, message: "" };
    const seen = { state: AllocationState.EXITED, exitCode, restarts, health: HealthState.UNSPECIFIED };
    world.drive.must(command("allocationObserved", { ...place, ...seen }));
    world.plan();
    return world.service.rollout?.state;
  };
  return { exit, spec, world };
}

test("a roll-out outlasts some crashes of a container that is restarted, but not all", () => {
  const { exit } = started(RestartPolicy.ALWAYS);
  expect([exit(1, 0), exit(1, 8), exit(1, 9)]).toEqual([
    RolloutState.RUNNING,
    RolloutState.RUNNING,
    RolloutState.PAUSED,
  ]);
});

test("a container that is started again is judged by its new end", () => {
  const { exit, spec, world } = started(RestartPolicy.NEVER);
  expect(exit(0, 0)).toBe(RolloutState.DONE);
  world.drive.must(command("servicesApplied", { services: [{ spec, expectedVersion: 1, revives: true }] }));
  world.plan();
  expect(world.containers[0]?.restartGeneration).toBe(1);
  expect([exit(0, 0), exit(3, 1)]).toEqual([RolloutState.RUNNING, RolloutState.PAUSED]);
});

test("a global service follows the nodes that are ready, and stays on one that is cordoned", () => {
  const world = new ServiceWorld();
  world.apply(webSpec("a", { replicas: 1, global: true }));
  const after = (...commands: Parameters<typeof world.drive.must>[0][]): number | undefined => {
    for (const one of commands) world.drive.must(one);
    world.plan();
    return world.service.spec?.replicas;
  };
  world.settle();
  expect(world.containers.map(({ allocation }) => allocation?.node)).toEqual(["n1", "n2", "n3"]);
  world.plan();
  expect([...world.cluster.unsettled]).toEqual([]);
  expect(after(command("nodeSchedulableSet", { node: "n1", schedulable: false }))).toBe(3);
  expect(after(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }))).toBe(2);
  expect(world.plan()).toEqual([]);
  expect(after(command("nodeStateChanged", { node: "n2", state: NodeState.READY, reason: "" }))).toBe(3);
});

test("a failed update does not return to a revision that has no volume for its image's data", () => {
  const world = new ServiceWorld();
  const image = { ...sampleImage("store", "b"), config: ImageConfig.create({ volumes: ["/data"] }) };
  world.drive.must(command("imageAdded", { image }));
  const template = { image: image.name, imageDigest: image.digest };
  world.behaviour.set("b", "crashes");
  for (const value of ["a", "b"]) {
    world.apply(webSpec(value, { replicas: 1, template }));
    world.settle();
  }
  expect(world.service.rollout?.state).toBe(RolloutState.PAUSED);
});
