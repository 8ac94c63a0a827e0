import { expect, test } from "vitest";
import { CheckpointState } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { AllocationState, DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { HealthState, PreemptionPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../command.ts";
import { planObserved } from "../../plan/observe.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { FakeObservedCluster } from "../../testing/fake-observed-cluster.ts";
import { memoryLimit } from "../../testing/sample.ts";
import { chainOf, LONGEST_CHAIN } from "../checkpoint-chain.ts";
import { newestCheckpoint } from "../checkpoint-fit.ts";

const web = idOf(1);
const key = Buffer.alloc(32, 5);
const started = (
  id: number,
  rest: { keepers?: string[]; epoch?: number; reason?: string; baseId?: string } = {},
) =>
  command("checkpointStarted", {
    id: idOf(id),
    containerId: web,
    epoch: 1,
    keepers: ["n2", "n3"],
    key,
    reason: "operator",
    baseId: "",
    ...rest,
  });
const stored = (id: number, baseId = "") =>
  command("checkpointStored", {
    id: idOf(id),
    sizeBytes: 9,
    memoryBytes: 8,
    blackoutMs: 7,
    baseId,
    wholeBytes: 10,
  });
const failed = (id: number) => command("checkpointFailed", { id: idOf(id), error: "n3: no room" });
const removed = (id: number) => command("checkpointRemoved", { id: idOf(id) });
const known = (drive: Drive): string[] => Object.keys(drive.cluster.state.checkpoints).toSorted();
const ids = (...numbers: number[]): string[] => numbers.map(idOf).toSorted();
const restored = (id: number, node: string, epoch = 2) =>
  command("containerRestored", { containerId: web, checkpointId: idOf(id), node, epoch });

const site = (): Drive => {
  const drive = new Drive("n1", "n2", "n3");
  drive.run(1, "web", "n1");
  return drive;
};
const stop = (drive: Drive): void => {
  drive.must(
    command("containerDesiredSet", { id: web, desired: DesiredState.STOPPED, restartGeneration: 0 }),
  );
  drive.must(
    command("allocationObserved", {
      containerId: web,
      node: "n1",
      epoch: 1,
      state: AllocationState.EXITED,
      exitCode: 0,
      restarts: 0,
      message: "",
      health: HealthState.UNSPECIFIED,
    }),
  );
};

test.each([
  [started(9, { keepers: [] }), "invalid"],
  [started(9, { keepers: ["n1", "n2"] }), "invalid"],
  [started(9, { keepers: ["n2", "n2"] }), "invalid"],
  [started(9, { keepers: ["n2", "nowhere"] }), "refused"],
  [started(9, { epoch: 2 }), "refused"],
])("an invalid order for a checkpoint is refused (%#)", (one, code) => {
  expect(site().try(one)?.code).toBe(code);
});

test("a new periodic checkpoint replaces older periodic ones, but none that were taken by hand", () => {
  const drive = site();
  drive.must(started(7));
  expect(drive.try(started(8))?.message).toMatch(/being taken already/);
  expect(newestCheckpoint(drive.cluster, web)).toBeUndefined();
  drive.must(stored(7));
  for (const id of [8, 9]) {
    drive.atMs += 1_000;
    drive.must(started(id, { reason: "periodic" }));
    drive.must(stored(id));
  }
  expect(Object.keys(drive.cluster.state.checkpoints).toSorted()).toEqual([idOf(7), idOf(9)]);
  expect(newestCheckpoint(drive.cluster, web)?.id).toBe(idOf(9));
  expect([...(drive.cluster.index.keeping.get("n3") ?? [])].toSorted()).toEqual([idOf(7), idOf(9)]);
  drive.must(started(10));
  drive.must(failed(10));
  expect(drive.cluster.state.checkpoints[idOf(10)]).toMatchObject({
    state: CheckpointState.FAILED,
    error: "n3: no room",
  });
  drive.must(started(11));
  expect(drive.cluster.state.checkpoints[idOf(10)]).toBeUndefined();
});

test("a replaced checkpoint is hidden and kept while others build on it, and removed with the last of them", () => {
  const drive = site();
  drive.must(started(7, { reason: "periodic" }));
  expect(drive.try(started(8, { baseId: idOf(7) }))?.message).toMatch(/being taken already/);
  drive.must(stored(7));
  expect(drive.try(started(8, { baseId: idOf(9) }))?.message).toMatch(/no complete checkpoint/);
  expect(drive.try(started(8, { baseId: idOf(7), keepers: ["n2"] }))?.message).toMatch(/kept by other nodes/);
  drive.must(started(8, { baseId: idOf(7), reason: "periodic" }));
  expect(drive.try(stored(8, idOf(9)))?.code).toBe("invalid");
  drive.must(stored(8, idOf(7)));
  expect(known(drive)).toEqual(ids(7, 8));
  expect(drive.cluster.state.checkpoints[idOf(7)]?.superseded).toBe(true);
  expect(drive.try(removed(7))?.code).toBe("not-found");
  expect([...(drive.cluster.index.keeping.get("n2") ?? [])].toSorted()).toEqual(ids(7, 8));
  // A manual checkpoint replaces periodic ones as well.
  drive.atMs += 1_000;
  drive.must(started(9, { baseId: idOf(8) }));
  drive.must(stored(9, idOf(8)));
  expect(newestCheckpoint(drive.cluster, web)?.id).toBe(idOf(9));
  expect(drive.try(removed(8))?.code).toBe("not-found");
  expect(known(drive)).toEqual(ids(7, 8, 9));
  drive.must(removed(9));
  expect(known(drive)).toEqual([]);
  expect(drive.cluster.index.keeping.size).toBe(0);
});

test("a failed checkpoint leaves the one it was to build on, and a complete one replaces it", () => {
  const drive = site();
  drive.must(started(7, { reason: "periodic" }));
  drive.must(stored(7));
  drive.must(started(8, { baseId: idOf(7), reason: "periodic" }));
  drive.must(failed(8));
  expect(newestCheckpoint(drive.cluster, web)?.id).toBe(idOf(7));
  drive.must(started(9, { baseId: idOf(7), reason: "periodic" }));
  expect(known(drive)).toEqual(ids(7, 9));
  drive.must(stored(9));
  expect(known(drive)).toEqual(ids(9));
  drive.must(started(10, { baseId: idOf(9) }));
  drive.must(removed(9));
  expect(newestCheckpoint(drive.cluster, web)).toBeUndefined();
  expect(known(drive)).toEqual(ids(9, 10));
  drive.must(failed(10));
  expect(known(drive)).toEqual(ids(10));
});

test("a chain of checkpoints has a limited length", () => {
  const drive = site();
  for (let link = 0; link < LONGEST_CHAIN; link += 1) {
    const baseId = link === 0 ? "" : idOf(20 + link - 1);
    drive.must(started(20 + link, { baseId }));
    drive.must(stored(20 + link, baseId));
  }
  const last = idOf(20 + LONGEST_CHAIN - 1);
  expect(chainOf(drive.cluster, last)).toHaveLength(LONGEST_CHAIN);
  expect(drive.try(started(90, { baseId: last }))?.message).toMatch(/already builds upon 11 others/);
});

test("a checkpoint is restored only when its container has stopped, and only on a node that keeps it", () => {
  const drive = site();
  drive.must(started(7));
  expect(drive.try(restored(7, "n2"))?.message).toMatch(/not stopped/);
  drive.must(stored(7));
  expect(drive.try(restored(7, "n2"))?.message).toMatch(/not stopped/);
  stop(drive);
  expect(drive.try(restored(7, "n1"))?.message).toMatch(/node n1 does not have checkpoint .*: use n2 or n3/);
  expect(drive.try(restored(7, "n2", 3))?.message).toMatch(/epoch 3 is not the next one of web/);
  drive.must(restored(7, "n2"));
  const container = drive.cluster.state.containers[web];
  expect(container).toMatchObject({
    desired: DesiredState.RUNNING,
    allocation: { node: "n2", epoch: 2, state: AllocationState.PENDING, restoreFrom: idOf(7) },
  });
  expect(drive.try(command("checkpointRemoved", { id: idOf(7) }))?.message).toMatch(/being restored/);
  drive.must(
    command("allocationObserved", {
      containerId: web,
      node: "n2",
      epoch: 2,
      state: AllocationState.RUNNING,
      exitCode: 0,
      restarts: 0,
      message: "",
      health: HealthState.UNSPECIFIED,
    }),
  );
  expect(container?.allocation?.restoreFrom).toBeUndefined();
  drive.must(command("checkpointRemoved", { id: idOf(7) }));
  expect(drive.cluster.index.keeping.size).toBe(0);
});

test("a restore outlasts a stop, and ends when the host has had the container", () => {
  const drive = site();
  drive.must(started(7));
  drive.must(stored(7));
  stop(drive);
  drive.must(restored(7, "n2"));
  drive.must(
    command("containerDesiredSet", { id: web, desired: DesiredState.STOPPED, restartGeneration: 0 }),
  );
  const observed = new FakeObservedCluster();
  const record = () => {
    observed.reopen("n2", web);
    for (const one of planObserved(drive.cluster, observed)) drive.must(one);
    return drive.cluster.state.containers[web]?.allocation;
  };
  observed.report("n2", []);
  expect(record()).toMatchObject({ state: AllocationState.EXITED, restoreFrom: idOf(7) });
  expect(drive.try(removed(7))?.code).toBe("refused");
  drive.must(
    command("containerDesiredSet", { id: web, desired: DesiredState.RUNNING, restartGeneration: 1 }),
  );
  observed.report("n2", [{ containerId: web, epoch: 2, state: AllocationState.EXITED }]);
  expect(record()).toMatchObject({ state: AllocationState.EXITED, restoreFrom: undefined });
});

test("a container on a lost node is restored from a checkpoint only after the node was fenced", () => {
  const drive = site();
  drive.must(started(7));
  drive.must(stored(7));
  drive.must(command("nodeFenceSet", { node: "n1", fenceMs: 15_000, fault: "" }));
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" }));
  const placed = command("allocationPlaced", {
    containerId: web,
    node: "n2",
    epoch: 2,
    checkpointId: idOf(7),
  });
  expect(drive.try(placed)?.message).toMatch(/already has a node/);
  drive.must(command("nodeFenced", { node: "n1" }));
  drive.must(placed);
  expect(drive.cluster.state.containers[web]?.allocation).toMatchObject({ node: "n2", restoreFrom: idOf(7) });
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.READY, reason: "" }));
  expect(drive.cluster.state.nodes["n1"]?.fenced).toBe(false);
  expect(drive.cluster.state.containers[web]?.allocation?.epoch).toBe(2);
});

test("checkpoints are removed with their container", () => {
  const drive = site();
  drive.must(started(7));
  drive.must(command("containerRemoveRequested", { id: web, force: true }));
  drive.must(command("containerRemoved", { id: web }));
  expect(drive.cluster.state.checkpoints).toEqual({});
  expect([drive.cluster.index.keeping.size, drive.cluster.index.taking.size]).toEqual([0, 0]);
});

const again = { containerId: web, epoch: 3, checksRoom: true };
test.each([
  ["a checkpoint", command("containerRestored", { ...again, node: "n2", checkpointId: idOf(7) })],
  ["kept files", command("keptCopyRestored", { ...again, node: "n2", copy: "k" })],
  ["a snapshot", command("containerReverted", { ...again, image: "redis" })],
])("a container that has given up its room is restored from %s only when it fits again", (kind, restore) => {
  const drive = new Drive("n1", "n2", "n3");
  drive.run(1, "web", "n1", { ...memoryLimit(600), preemption: PreemptionPolicy.STOP });
  drive.must(started(7));
  drive.must(stored(7));
  stop(drive);
  drive.must(restored(7, "n2"));
  drive.observe(1, AllocationState.EXITED);
  if (kind !== "a checkpoint") drive.must(removed(7));
  drive.create(2, "urgent", { ...memoryLimit(600), priority: 9 });
  const there = { containerId: web, node: "n2", epoch: 2 };
  drive.must(command("containerPreempted", { ...there, forContainerId: idOf(2) }));
  drive.must(command("containerRested", there));
  drive.place(2, "n2");
  drive.must(
    command("containerDesiredSet", { id: web, desired: DesiredState.STOPPED, restartGeneration: 0 }),
  );
  expect(drive.try(restore)?.code).toBe("exhausted");
  drive.must(command("containerRemoveRequested", { id: idOf(2), force: true }));
  drive.must(command("containerRemoved", { id: idOf(2) }));
  expect(drive.try(restore)).toBeUndefined();
});
