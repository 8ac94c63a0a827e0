import { describe, expect, test } from "vitest";
import { Overlap } from "../../../proto/gen/godwit/v1/job.ts";
import { AllocationState, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../command.ts";
import { desiredAllocation } from "../../plan/desired.ts";
import { idleness } from "../../plan/drain-course.ts";
import { planAutoRemovals } from "../../plan/removal.ts";
import { whyItWaits } from "../failover.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { FakeObservedCluster } from "../../testing/fake-observed-cluster.ts";
import { JobWorld } from "../../testing/job-world.ts";
import { sampleNode } from "../../testing/sample.ts";

const id = idOf(1);
const pause = (paused: boolean, number = 1) => command("containerPauseSet", { id: idOf(number), paused });
const set = (desired: DesiredState, restartGeneration = 0, kill?: boolean) =>
  command("containerDesiredSet", { id, desired, restartGeneration, kill });

function setUp(): Drive {
  const drive = new Drive("n2");
  drive.must(command("nodeJoined", { info: sampleNode("n1"), incarnation: "i" }));
  drive.run(1, "web", "n1");
  return drive;
}
const ordersOf = ({ cluster }: Drive) => desiredAllocation(cluster, new FakeObservedCluster(), "n1", id);

describe("a pause", () => {
  test("keeps the container on its node until it ends", () => {
    const drive = setUp();
    drive.must(pause(true));
    expect(ordersOf(drive)?.paused).toBe(true);
    expect(drive.startMove(9, 1, "n2")?.message).toContain("web is paused");
    expect(idleness(drive.container(1))).toMatchObject({
      kind: "failed",
      why: expect.stringContaining("paused"),
    });
    expect(whyItWaits(drive.container(1))).toBe("it is paused");
    drive.must(pause(false));
    expect(ordersOf(drive)?.paused).toBeUndefined();
    expect(drive.try(pause(false))?.message).toBe("web is not paused");
  });

  test.each<[string, (drive: Drive) => void]>([
    ["a stop", (drive) => drive.must(set(DesiredState.STOPPED))],
    ["a restart", (drive) => drive.must(set(DesiredState.RUNNING, 1))],
    ["the processes", (drive) => drive.observe(1, AllocationState.EXITED, 137)],
  ])("ends with %s", (_, end) => {
    const drive = setUp();
    drive.must(pause(true));
    end(drive);
    expect(ordersOf(drive)?.paused).toBeUndefined();
  });

  test("is refused for a container that does not run", () => {
    const drive = setUp();
    drive.observe(1, AllocationState.EXITED);
    expect(drive.try(pause(true))?.message).toBe("web is not running");
  });
});

test("a kill does not outlast the next start", () => {
  const drive = setUp();
  drive.must(set(DesiredState.STOPPED, 0, true));
  expect(ordersOf(drive)?.kill).toBe(true);
  drive.must(set(DesiredState.RUNNING, 1));
  drive.must(set(DesiredState.STOPPED, 1));
  expect(ordersOf(drive)?.kill).toBeUndefined();
});

test("a container with --rm is removed once it has ended, but not during a restart", () => {
  const drive = new Drive("n1");
  const observed = new FakeObservedCluster();
  const { createdAtMs } = drive.run(1, "once", "n1", { autoRemove: true, restart: RestartPolicy.NEVER });
  const planned = (ageMs = 60_000) => planAutoRemovals(drive.cluster, observed, createdAtMs + ageMs);
  const exits = (restartGeneration: number): void => {
    drive.observe(1, AllocationState.EXITED, 3);
    observed.report("n1", [{ containerId: id, epoch: 1, state: AllocationState.EXITED, restartGeneration }]);
  };
  expect(planned()).toEqual([]);
  drive.must(set(DesiredState.RUNNING, 1));
  exits(0);
  expect(planned()).toEqual([]);
  exits(1);
  expect(planned(0)).toEqual([]);
  expect(planned()).toEqual([command("containerRemoveRequested", { id, force: false })]);
  planned().forEach((one) => drive.must(one));
  expect(planned()).toEqual([]);
});

test.each([
  ["its timeout", { timeoutSeconds: 30, schedule: "* * * * *" }],
  ["the next run", { overlap: Overlap.REPLACE, schedule: "* * * * *" }],
])("a paused run is killed for %s, because it would have to run for a stop signal", (_, settings) => {
  const world = new JobWorld();
  world.applyJob("sync", settings);
  world.settle(60_000);
  const [{ id } = { id: "" }] = world.containers;
  world.drive.must(command("containerPauseSet", { id, paused: true }));
  world.drive.atMs += 60_000;
  for (const one of world.plan()) world.drive.try(one);
  expect(world.cluster.state.containers[id]).toMatchObject({
    desired: DesiredState.STOPPED,
    allocation: { kill: true },
  });
});
