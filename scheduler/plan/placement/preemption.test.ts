import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AllocationState, NodeState, type Command } from "../../../proto/gen/godwit/v1/log.ts";
import {
  FailoverPolicy,
  MigrationPolicy,
  PreemptionPolicy,
  type ContainerSpec,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { priorityOf } from "../../state/placement-index.ts";
import { anyRules } from "../../testing/arbitrary-placement.ts";
import { desiredFor } from "../../testing/desired-for.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { FakeObservedCluster } from "../../testing/fake-observed-cluster.ts";
import { memoryLimit } from "../../testing/sample.ts";
import { command } from "../../state/command.ts";
import { PlannedDisruptions } from "../disruption.ts";
import { stayCheck } from "../movable.ts";
import { planPlacements } from "./unplaced.ts";
import { PlannedUse } from "./choose-node.ts";
import { viewPlacement } from "./view.ts";
import { WaitingRoom } from "./waiting-room.ts";
import { planPreemptions } from "./preemption.ts";

const { MOVE, NEVER, STOP } = PreemptionPolicy;
const WEB = { hostPort: 80, containerPort: 80, protocol: "tcp" };

class Scene {
  readonly drive: Drive;
  readonly seen = new FakeObservedCluster();
  readonly room = new WaitingRoom();
  #id = 5_000;

  constructor(...nodes: string[]) {
    this.drive = new Drive(...nodes);
  }
  run(number: number, node: string, mib: number, spec: Partial<ContainerSpec> = {}): void {
    this.drive.run(number, `c${number}`, node, { ...memoryLimit(mib), ...spec });
  }
  /** Plans one round, applies its commands and returns them. */
  round(): Command[] {
    const { cluster } = this.drive;
    this.drive.atMs += 2_000;
    const planned = new PlannedUse(cluster);
    const nowMs = this.drive.atMs;
    const newId = () => idOf((this.#id += 1));
    const { room } = this;
    const disruptions = new PlannedDisruptions(cluster);
    const commands = [
      ...planPlacements(cluster, this.seen, { planned, room, nowMs }),
      ...planPreemptions(cluster, this.seen, { planned, disruptions, room, newId, nowMs }),
    ];
    for (const one of commands) this.drive.must(one);
    return commands;
  }
  /** Kinds of commands, without those that only say why a container waits. */
  kinds(): string[] {
    return this.round()
      .map(({ command: one }) => one?.$case ?? "")
      .filter((kind) => kind !== "allocationObserved");
  }
  nodeOf(number: number): string | undefined {
    return this.drive.container(number).allocation?.node;
  }
  finishMoves(): void {
    for (const id of this.drive.cluster.index.moving) {
      this.drive.must(command("migrationSwitched", { id }));
      const { containerId } = this.drive.cluster.state.migrations[id] ?? { containerId: "" };
      this.drive.observe(Number.parseInt(containerId, 16), AllocationState.RUNNING);
      this.drive.must(command("migrationFinished", { id, figures: undefined }));
    }
  }
  /** The node reports that the container has stopped as ordered. */
  stopped(number: number, node: string): void {
    const { epoch = 0 } = this.drive.container(number).allocation ?? {};
    this.seen.report(node, [{ containerId: idOf(number), epoch, state: AllocationState.EXITED }]);
    this.drive.observe(number, AllocationState.EXITED);
  }
}

test("room is made by a live move, if that is enough", () => {
  const scene = new Scene("n1", "n2");
  scene.run(1, "n1", 500);
  scene.run(2, "n2", 300);
  scene.drive.create(3, "high", { ...memoryLimit(1000), priority: 1 });
  expect(scene.kinds()).toEqual(["migrationStarted"]);
  const [migration] = Object.values(scene.drive.cluster.state.migrations);
  expect(migration).toMatchObject({ reason: "preemption", forContainerId: idOf(3) });
  expect(scene.drive.container(3).nominatedNode).toBe(migration?.from);
  // While the move is running nothing else is started, and no less important container takes the room.
  scene.drive.create(4, "late", memoryLimit(300));
  expect(scene.kinds()).toEqual([]);
  scene.finishMoves();
  expect(scene.kinds()).toEqual(["allocationPlaced"]);
  expect(scene.nodeOf(3)).toBe(migration?.from);
  expect(scene.nodeOf(4)).toBeUndefined();
});

test("no container is stopped whose policy forbids it or whose priority is not lower", () => {
  const scene = new Scene("n1", "n2", "n3", "n4");
  scene.run(1, "n1", 900);
  scene.run(2, "n2", 900, { preemption: NEVER });
  scene.run(3, "n3", 900, { preemption: STOP, priority: 1 });
  scene.run(4, "n4", 900, { migration: MigrationPolicy.NEVER });
  scene.drive.create(9, "high", { ...memoryLimit(500), priority: 1 });
  expect(scene.kinds()).toEqual([]);
  expect(scene.kinds()).toEqual([]);
  expect(viewPlacement(scene.drive.cluster, scene.seen, scene.drive.container(9))).toMatchObject({
    node: undefined,
    preemption: [],
  });
});

/** A container that may be restarted from its image on any node. */
const ANEW: Partial<ContainerSpec> = { failover: FailoverPolicy.AUTO, failoverSaid: true };

test("a container that was stopped leaves its node, and is placed again when there is room", () => {
  const scene = new Scene("n1");
  scene.run(1, "n1", 900, { preemption: STOP, ...ANEW });
  const high = scene.drive.create(2, "high", { ...memoryLimit(500), priority: 3 });
  expect(viewPlacement(scene.drive.cluster, scene.seen, high).preemption).toEqual([
    { container: "c1", node: "n1", to: undefined },
  ]);
  expect(scene.kinds()).toEqual(["containerPreempted"]);
  const wanted = desiredFor(scene.drive.cluster, scene.seen, "n1")?.allocations[0];
  expect(wanted).toMatchObject({ containerId: idOf(1), desired: "DESIRED_STATE_STOPPED" });
  // The container is released only when its node knows the order and reports that it has stopped.
  scene.seen.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.RUNNING }]);
  expect(scene.kinds()).toEqual([]);
  scene.seen.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.EXITED }], false);
  expect(scene.kinds()).toEqual([]);
  scene.stopped(1, "n1");
  expect(scene.kinds()).toEqual(["allocationReleased"]);
  expect(scene.kinds()).toEqual(["allocationPlaced"]);
  expect(scene.nodeOf(2)).toBe("n1");
  scene.round();
  expect(scene.drive.container(1).placementFailure).toMatch(
    /^stopped on n1 to make room for high \(priority 3\); no node fits: 1 of 1 lacks 900 MiB/,
  );
  scene.drive.must(command("containerRemoveRequested", { id: idOf(2), force: true }));
  scene.drive.must(command("containerRemoved", { id: idOf(2) }));
  expect(scene.kinds()).toEqual(["allocationPlaced"]);
  expect(scene.drive.container(1).allocation).toMatchObject({ node: "n1", epoch: 2 });
  expect(scene.drive.container(1).preemption?.endedAtMs).toBeGreaterThan(0);
});

test("a container with files stays on its node when it is stopped, and runs there again when there is room", () => {
  const scene = new Scene("n1", "n2");
  scene.run(1, "n1", 900, { preemption: STOP, ports: [WEB] });
  scene.run(3, "n2", 900, { priority: 9 });
  scene.drive.create(2, "high", { ...memoryLimit(500), priority: 3, ports: [WEB] });
  expect(scene.kinds()).toEqual(["containerPreempted"]);
  // The log must have the node's report first: until then it may not know that the container has run.
  scene.seen.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.EXITED }]);
  expect(scene.kinds()).toEqual([]);
  scene.stopped(1, "n1");
  expect(scene.kinds()).toEqual(["containerRested"]);
  expect(scene.kinds()).toEqual(["allocationPlaced"]);
  expect(scene.nodeOf(2)).toBe("n1");
  const { cluster } = scene.drive;
  expect(desiredFor(cluster, scene.seen, "n1")?.allocations).toMatchObject([
    { containerId: idOf(1), epoch: 1, desired: "DESIRED_STATE_STOPPED", discard: false },
    { containerId: idOf(2) },
  ]);
  // There is room on another node, but the container's files are not there.
  scene.drive.must(command("containerRemoveRequested", { id: idOf(3), force: true }));
  scene.drive.must(command("containerRemoved", { id: idOf(3) }));
  expect(scene.kinds()).toEqual([]);
  expect(stayCheck(cluster, scene.seen, scene.drive.container(1), false)?.message).toMatch(
    /is waiting for room on n1: stopped to make room for high \(priority 3\)/,
  );
  scene.drive.must(command("containerRemoveRequested", { id: idOf(2), force: true }));
  scene.drive.must(command("containerRemoved", { id: idOf(2) }));
  expect(scene.kinds()).toEqual(["containerResumed"]);
  expect(scene.drive.container(1)).toMatchObject({
    allocation: { node: "n1", epoch: 1 },
    restartGeneration: 1,
    placementFailure: "",
  });
  expect(desiredFor(cluster, scene.seen, "n1")?.allocations[0]).toMatchObject({
    desired: "DESIRED_STATE_RUNNING",
    restartGeneration: 1,
  });
  expect(scene.kinds()).toEqual([]);
});

test("files that stay on a node make no room on its disk", () => {
  const disk = (diskBytes: number, memoryBytes = 0): Pick<ContainerSpec, "limits"> => ({
    limits: { memoryBytes, cpuMillis: 0, pids: 0, diskBytes },
  });
  const scene = new Scene("n1");
  const { info } = scene.drive.cluster.state.nodes.n1 ?? {};
  if (info === undefined) throw new Error("there is no n1");
  info.diskBytes = 1_000;
  scene.drive.run(1, "c1", "n1", { ...disk(900), preemption: STOP });
  scene.drive.create(2, "high", { ...disk(500), priority: 3 });
  expect(scene.kinds()).toEqual([]);
  scene.drive.run(3, "c3", "n1", { ...disk(50), preemption: STOP, ...ANEW });
  scene.drive.create(4, "higher", { ...disk(90), priority: 4 });
  expect(scene.kinds()).toEqual(["containerPreempted"]);
  expect(scene.drive.container(3).preemption?.forName).toBe("higher");
});

test("affinity does not count a container for which room is still being made", () => {
  const scene = new Scene("n1");
  scene.run(1, "n1", 900, { preemption: STOP });
  scene.drive.create(2, "high", { ...memoryLimit(500), priority: 3, labels: { kind: "front" } });
  expect(scene.kinds()).toEqual(["containerPreempted"]);
  const affinity = [{ key: "kind", value: "front", unequal: false }];
  scene.drive.create(3, "friend", { ...memoryLimit(0), affinity });
  expect(scene.kinds()).toEqual([]);
  scene.stopped(1, "n1");
  expect(scene.kinds()).toEqual(["containerRested"]);
  scene.round();
  scene.round();
  expect([scene.nodeOf(2), scene.nodeOf(3)]).toEqual(["n1", "n1"]);
});

test("room is made elsewhere when the chosen node is lost", () => {
  const scene = new Scene("n1", "n2");
  scene.run(1, "n1", 900, { preemption: STOP });
  scene.run(2, "n2", 900, { preemption: STOP, priority: 1 });
  scene.drive.create(3, "high", { ...memoryLimit(500), priority: 3 });
  expect(scene.kinds()).toEqual(["containerPreempted"]);
  expect(scene.drive.container(3).nominatedNode).toBe("n1");
  scene.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
  expect(scene.kinds()).toEqual(["containerPreempted"]);
  scene.stopped(2, "n2");
  expect(scene.kinds()).toEqual(["containerRested"]);
  expect(scene.kinds()).toEqual(["allocationPlaced"]);
  expect(scene.nodeOf(3)).toBe("n2");
});

test("room is made by stopping few containers with a low priority, and only where that is enough", () => {
  const scene = new Scene("n1", "n2");
  for (const number of [1, 2, 3]) scene.run(number, "n1", 300, { preemption: STOP });
  scene.run(4, "n2", 900, { preemption: STOP, priority: 2 });
  scene.drive.create(8, "huge", { ...memoryLimit(1025), priority: 9 });
  expect(scene.kinds()).toEqual([]);
  scene.drive.create(9, "high", { ...memoryLimit(600), priority: 3 });
  expect(scene.kinds()).toEqual(["containerPreempted", "containerPreempted"]);
  expect(
    [...scene.drive.cluster.index.placement.preempted].map(
      (id) => scene.drive.cluster.state.containers[id]?.allocation?.node,
    ),
  ).toEqual(["n1", "n1"]);
});

test("room is no longer made after the same move has failed twice", () => {
  const scene = new Scene("n1", "n2");
  scene.run(1, "n1", 500);
  scene.run(2, "n2", 500, { preemption: NEVER });
  scene.drive.create(3, "high", { ...memoryLimit(600), priority: 1 });
  for (const attempt of [1, 2]) {
    expect([attempt, scene.kinds()]).toEqual([attempt, ["migrationStarted"]]);
    for (const id of scene.drive.cluster.index.moving)
      scene.drive.must(command("migrationAborted", { id, reason: "no luck" }));
    expect(scene.drive.container(3).nominatedNode).toBe("");
  }
  expect(scene.kinds()).toEqual([]);
  expect(scene.kinds()).toEqual([]);
});

test("the log refuses to stop a container that does not have to make room", () => {
  const scene = new Scene("n1");
  scene.run(1, "n1", 900, { preemption: STOP, priority: 5 });
  scene.run(2, "n1", 10, { preemption: MOVE });
  scene.drive.create(3, "high", { ...memoryLimit(500), priority: 5 });
  const preempt = (number: number) =>
    scene.drive.try(
      command("containerPreempted", {
        containerId: idOf(number),
        node: "n1",
        epoch: 1,
        forContainerId: idOf(3),
      }),
    )?.message;
  expect(preempt(1)).toMatch(/does not yield/);
  expect(preempt(2)).toMatch(/may be moved to make room, but not stopped/);
  expect(
    scene.drive.try(command("allocationReleased", { containerId: idOf(1), node: "n1", epoch: 1 }))?.message,
  ).toMatch(/was not asked/);
});

test("only containers with a lower priority make room, planning comes to an end, and no plan is refused", () => {
  let left = 0;
  fc.assert(
    fc.property(
      fc.array(
        fc.record({
          mib: fc.constantFrom(200, 500, 900),
          rules: anyRules,
          node: fc.constantFrom("n1", "n2", "n3"),
        }),
        {
          minLength: 4,
          maxLength: 10,
        },
      ),
      fc.array(fc.record({ mib: fc.constantFrom(300, 600, 1000), rules: anyRules }), {
        minLength: 1,
        maxLength: 3,
      }),
      (there, coming) => {
        const scene = new Scene("n1", "n2", "n3");
        for (const [at, { mib, node, rules }] of there.entries()) {
          const container = scene.drive.create(at + 1, `c${at}`, {
            ...memoryLimit(mib),
            ...rules,
            project: "",
          });
          scene.drive.try(command("allocationPlaced", { containerId: container.id, node, epoch: 1 }));
          if (container.allocation !== undefined) scene.drive.observe(at + 1, AllocationState.RUNNING);
        }
        for (const [at, { mib, rules }] of coming.entries())
          scene.drive.create(100 + at, `d${at}`, { ...memoryLimit(mib), ...rules, priority: 3, project: "" });
        let quiet = 0;
        for (let at = 0; at < 60 && quiet < 3; at += 1) {
          const commands = scene.round();
          for (const { command: one } of commands) {
            const forId =
              one?.$case === "containerPreempted" || one?.$case === "migrationStarted"
                ? one.value.forContainerId
                : undefined;
            if (forId === undefined || one === undefined || !("containerId" in one.value)) continue;
            left += 1;
            const { containers } = scene.drive.cluster.state;
            const victim = containers[one.value.containerId];
            const waiting = containers[forId];
            expect(victim === undefined ? 0 : priorityOf(victim)).toBeLessThan(
              waiting === undefined ? 0 : priorityOf(waiting),
            );
          }
          scene.finishMoves();
          for (const id of scene.drive.cluster.index.placement.preempted) {
            const number = Number.parseInt(id, 16);
            scene.stopped(number, scene.nodeOf(number) ?? "");
          }
          for (const [id, { allocation }] of Object.entries(scene.drive.cluster.state.containers))
            if (allocation?.state === AllocationState.PENDING)
              scene.drive.observe(Number.parseInt(id, 16), AllocationState.RUNNING);
          quiet = commands.length === 0 ? quiet + 1 : 0;
        }
        expect(quiet).toBe(3);
      },
    ),
    { numRuns: 60 },
  );
  expect(left).toBeGreaterThan(20);
});
