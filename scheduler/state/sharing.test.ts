/** Tests what the log and the planners make of containers that share volumes. */

import { describe, expect, test } from "vitest";
import { Feature } from "../../proto/contract/sandbox.ts";
import { MigrationPhase, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, DesiredState, MigrationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import {
  type ContainerSpec,
  FailoverPolicy,
  MigrationMode,
  MigrationPolicy,
  RestartPolicy,
  VolumeMount,
} from "../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { checkVolumeMounts } from "../../proto/settings/check/volumes.ts";
import { command } from "./command.ts";
import { desiredAllocation } from "../plan/desired.ts";
import { PlannedDisruptions } from "../plan/disruption.ts";
import { planDrains } from "../plan/drain.ts";
import { planMigrations } from "../plan/migrations.ts";
import { MoveLimits } from "../plan/move-limits.ts";
import { choosePlacement } from "../plan/placement/choose-node.ts";
import { viewReturn } from "../plan/return.ts";
import { joinedChanges } from "../plan/service-volumes.ts";
import { volumeOrdersOf } from "../plan/volume-orders.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { digestOf, memoryLimit, MIB, sampleNode, sampleSpec } from "../testing/sample.ts";
import { reindexNode } from "./cluster.ts";

const FEATURES = [Feature.volumes];
const MOVE = idOf(70);

const mount = (name: string, shared = true): VolumeMount =>
  VolumeMount.fromPartial({
    name,
    path: `/${name}`,
    sizeBytes: 64 * MIB,
    copies: 2,
    ...(shared && { shared }),
  });

/** The containers a (1) and b (2) share the volume "data" on n1, and b has the volume "own" too. */
class Group extends Drive {
  readonly seen = new FakeObservedCluster();

  constructor(b: Partial<ContainerSpec> = {}) {
    super();
    for (const name of ["n1", "n2"]) {
      const info = sampleNode(name, { features: FEATURES, diskBytes: 2 ** 34 });
      this.must(command("nodeJoined", { info, incarnation: name }));
    }
    const restart = RestartPolicy.ALWAYS;
    this.run(1, "a", "n1", { volumes: [mount("data")], restart, ...memoryLimit(300) });
    this.run(2, "b", "n1", {
      volumes: [mount("data"), mount("own", false)],
      restart,
      ...memoryLimit(300),
      ...b,
    });
  }
  get moves() {
    return Object.values(this.cluster.state.migrations).sort((x, y) =>
      x.containerName < y.containerName ? -1 : 1,
    );
  }
  /** Returns the nodes of all containers and volumes, each once. */
  get nodes(): string[] {
    const { containers, volumes } = this.cluster.state;
    const places = [
      ...Object.values(containers).flatMap(({ allocation }) => allocation ?? []),
      ...Object.values(volumes),
    ];
    return [...new Set(places.map(({ node }) => node))];
  }
  /** Reports a phase for the moves of these containers, and applies what the leader makes of it. */
  report(phase: MigrationPhase, ...names: string[]): (string | undefined)[] {
    for (const { containerName, id } of this.moves)
      if (names.includes(containerName))
        this.seen.migration(id, "target", phase, { error: "no", nowMs: 1_000 });
    const commands = planMigrations(this.cluster, this.seen, 1_000);
    for (const one of commands) this.must(one);
    return commands.map((one) => one.command?.$case);
  }
  stop(number: number): void {
    this.must(
      command("containerDesiredSet", {
        id: idOf(number),
        desired: DesiredState.STOPPED,
        restartGeneration: 0,
      }),
    );
    this.observe(number, AllocationState.EXITED, 3);
  }
  /** Drains n1 for one round. */
  drain(force: boolean): (string | undefined)[] {
    const { cluster, seen } = this;
    this.try(command("drainStarted", { node: "n1", drainId: "d", deadlineMs: 0, parallel: 4, force }));
    const [disruptions, limits] = [new PlannedDisruptions(cluster), new MoveLimits(cluster)];
    const commands = planDrains(cluster, seen, { newId: () => MOVE, nowMs: 1_000, disruptions, limits });
    for (const one of commands) this.must(one);
    return commands.map((one) => one.command?.$case);
  }
  switched(): this {
    this.startMove(70, 1, "n2");
    this.must(command("migrationSwitched", { id: MOVE }));
    return this;
  }
  /** Gives the volumes replicas, loses n1, and lets a take over. */
  failOver(replicated = ["data", "own"]): string | undefined {
    for (const name of replicated) this.must(command("volumeReplicaSet", { name, node: "n2" }));
    const lost = { state: NodeState.LOST, fenced: true };
    reindexNode(this.cluster, "n1", () => Object.assign(this.cluster.state.nodes["n1"] ?? {}, lost));
    return this.try(
      command("allocationPlaced", { containerId: idOf(1), node: "n2", epoch: 2, replicaAtMs: 1 }),
    )?.message;
  }
}

describe("mounting", () => {
  test("all containers must say that the volume is shared", () => {
    const group = new Group();
    expect(() => group.create(3, "c", { volumes: [mount("data", false)] })).toThrow("is used by a");
    expect(() => group.create(3, "c", { volumes: [mount("own")] })).toThrow("is used by b");
  });

  test.each([
    [{ path: "/" }, "so it cannot be shared"],
    [{ folder: "/srv", sizeBytes: 0, copies: 0 }, "only a volume can"],
  ])("%j cannot be shared", (rest, why) => {
    expect(() => checkVolumeMounts(sampleSpec("a", { volumes: [{ ...mount("data"), ...rest }] }))).toThrow(
      why,
    );
  });

  test("services that ask different things of a volume give it the most", () => {
    const changes = [{ sizeBytes: 3 }, { sizeBytes: 2, copies: 2 }].map((one) => ({
      name: "v",
      imported: false,
      ...one,
    }));
    expect(joinedChanges(changes)).toEqual([{ name: "v", imported: false, sizeBytes: 3, copies: 2 }]);
  });

  test("the volumes of a service without containers stay together", () => {
    const group = new Group();
    const template = sampleSpec("", { imageDigest: digestOf("a"), volumes: [mount("data"), mount("dumps")] });
    const spec = ServiceSpec.fromPartial({ name: "backup", replicas: 0, template });
    group.must(command("servicesApplied", { services: [{ spec, expectedVersion: 0 }] }));
    const reader = group.create(3, "reader", { volumes: [mount("dumps")] });
    expect(choosePlacement(group.cluster, reader)).toEqual({ node: "n1" });
    group.place(3, "n1");
    group.must(command("containerRemoveRequested", { id: idOf(3), force: true }));
    group.must(command("containerRemoved", { id: idOf(3) }));
    group.startMove(70, 1, "n2");
    const arriving = { role: VolumeRole.ARRIVING, migrationId: MOVE };
    expect(volumeOrdersOf(group.cluster, "n2")?.list).toMatchObject([arriving, arriving, arriving]);
    expect(group.try(command("volumeRemoved", { name: "dumps" }))?.message).toContain("is being moved");
    group.must(command("migrationSwitched", { id: MOVE }));
    expect(group.nodes).toEqual(["n2"]);
  });
});

describe("moving", () => {
  test("one entry switches all, when all are restored", () => {
    const group = new Group();
    expect(group.startMove(70, 1, "n2")).toBeUndefined();
    expect(group.report(MigrationPhase.RESTORED, "a")).toEqual([]);
    expect(group.nodes).toEqual(["n1"]);
    expect(group.report(MigrationPhase.RESTORED, "b")).toEqual(["migrationSwitched"]);
    expect(group.nodes).toEqual(["n2"]);
  });

  test.each([
    ["fails", (group: Group) => group.report(MigrationPhase.FAILED, "b")],
    ["is stopped", (group: Group) => group.stop(2)],
  ])("all stay if one %s", (_, trouble) => {
    const group = new Group();
    group.startMove(70, 1, "n2");
    group.report(MigrationPhase.RESTORED, "a");
    trouble(group);
    expect(group.moves.map(({ state }) => state)).toEqual([MigrationState.ABORTED, MigrationState.ABORTED]);
    expect(group.moves[0]?.error).toContain("in the move of b");
    expect(group.nodes).toEqual(["n1"]);
  });

  test("the target must take all of them", () => {
    const group = new Group();
    group.run(3, "other", "n2", memoryLimit(600));
    expect(group.startMove(70, 1, "n2")?.message).toContain("lacks 600");
    expect(new Group({ migration: MigrationPolicy.NEVER }).startMove(70, 1, "n2")?.message).toContain(
      "b has the",
    );
    expect(new Group().startMove(70, 1, "n2", "", MigrationMode.POSTCOPY)?.message).toContain("post-copy");
  });

  test("a new container waits for the end of the move, and then follows", () => {
    const group = new Group();
    group.startMove(70, 1, "n2");
    const late = group.create(3, "late", { volumes: [mount("data")] });
    expect(choosePlacement(group.cluster, late).failure).toContain("until the volume data has moved");
    group.must(command("migrationSwitched", { id: MOVE }));
    for (const { id } of group.moves) group.must(command("migrationFinished", { id, figures: undefined }));
    expect(choosePlacement(group.cluster, late)).toEqual({ node: "n2" });
  });

  test("a drain starts one move for all, and only a cold policy's own container is restarted", () => {
    const group = new Group({ migration: MigrationPolicy.COLD });
    expect(group.drain(false)).toEqual(["migrationStarted"]);
    expect(group.moves.map(({ mode }) => mode)).toEqual([MigrationMode.PRECOPY, MigrationMode.COLD]);
  });

  test("a forced drain stops only the one that does not run, and then moves all", () => {
    const group = new Group();
    group.observe(2, AllocationState.FAILED, 127);
    expect(group.drain(true)).toEqual(["containerDesiredSet"]);
    expect(group.container(1).desired).toBe(DesiredState.RUNNING);
    expect(group.drain(true)).toEqual(["migrationStarted"]);
    expect(group.moves).toMatchObject([{ mode: MigrationMode.PRECOPY }, { stoppedWith: 127 }]);
  });

  test("a return waits for one that is starting, and then takes it along", () => {
    const group = new Group();
    group.must(
      command("drainStarted", {
        node: "n1",
        drainId: "d",
        deadlineMs: 0,
        parallel: 4,
        force: false,
        evacuate: true,
      }),
    );
    group.drain(false);
    group.must(command("migrationSwitched", { id: MOVE }));
    for (const { id } of group.moves) group.must(command("migrationFinished", { id, figures: undefined }));
    const view = () => viewReturn(group.cluster, group.seen, "n1", {});
    group.observe(1, AllocationState.RUNNING);
    expect(view()).toMatchObject({ failed: [], waiting: [{ container: "a" }, { container: "b" }] });
    group.observe(2, AllocationState.RUNNING);
    expect(view().arrivals.map(({ goesAlong }) => goesAlong)).toEqual([undefined, true]);
  });

  test("the source keeps a stopped one for as long as the others may return", () => {
    const group = new Group();
    group.stop(2);
    group
      .switched()
      .seen.report("n2", [{ containerId: idOf(2), epoch: 2, state: AllocationState.EXITED }], false);
    const role = () => desiredAllocation(group.cluster, group.seen, "n1", idOf(2))?.role;
    expect(role()).toBe(Role.SOURCE);
    group.must(command("migrationFinished", { id: MOVE, figures: undefined }));
    expect(role()).toBe(Role.RELEASED);
  });

  test("they return only if none can run on the target", () => {
    const group = new Group().switched();
    expect(group.report(MigrationPhase.GIVEN_UP, "b")).toEqual([]);
    expect(group.report(MigrationPhase.GIVEN_UP, "a")).toEqual(["migrationReturned"]);
    expect(group.nodes).toEqual(["n1"]);
  });

  test("none returns to the old files once one has run", () => {
    const group = new Group().switched();
    group.observe(1, AllocationState.RUNNING);
    expect(
      group.try(command("migrationReturned", { id: group.moves[1]?.id ?? "", reason: "" })),
    ).toBeDefined();
    expect(group.report(MigrationPhase.GIVEN_UP, "b")).toEqual(["migrationLost"]);
    expect(group.nodes).toEqual(["n2"]);
  });
});

describe("failover", () => {
  test.each([
    [RestartPolicy.ALWAYS, DesiredState.RUNNING, { state: AllocationState.PENDING }],
    [RestartPolicy.NEVER, DesiredState.STOPPED, { state: AllocationState.EXITED, exitCode: 137 }],
  ])("takes all along, and restarts only those that may (policy %d)", (restart, desired, allocation) => {
    const group = new Group({ restart });
    expect(group.failOver()).toBeUndefined();
    expect(group.nodes).toEqual(["n2"]);
    expect(group.container(2).desired).toBe(desired);
    expect(group.container(2).allocation).toMatchObject({ ...allocation, epoch: 2 });
  });

  test("waits for the host if one must, or if a volume of one has no replica", () => {
    expect(new Group({ failover: FailoverPolicy.NEVER }).failOver()).toContain("b, which shares a volume");
    expect(new Group().failOver(["data"])).toContain("has no replica");
  });
});
