import { describe, expect, test } from "vitest";
import { MigrationPhase, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, MigrationState, NodeState, type Command } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { desiredFor } from "../testing/desired-for.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { command } from "../state/command.ts";
import { viewDrain } from "./drain.ts";
import { eventsOf } from "../operations/events.ts";
import { planMigrations, RELEASE_SILENCE_MS } from "./migrations.ts";
import { stalledReason } from "./stalled-migration.ts";

const ID = idOf(7);

/** Container 1 runs on n2 and still lacks some of its memory from n1. */
class Filling {
  readonly drive = new Drive("n1", "n2", "n3");
  readonly observed = new FakeObservedCluster();

  constructor() {
    this.drive.run(1, "web", "n1");
    this.drive.startMove(7, 1, "n2", "", MigrationMode.POSTCOPY);
    this.drive.must(command("migrationSwitched", { id: ID }));
    this.source(AllocationState.FROZEN);
    this.observed.migration(ID, "source", MigrationPhase.DUMPED);
    this.target(AllocationState.RUNNING, MigrationPhase.FILLING);
    this.drive.observe(1, AllocationState.RUNNING);
  }
  source(state: AllocationState, current = true): void {
    this.observed.report("n1", [{ containerId: idOf(1), epoch: 1, state }], current);
  }
  target(state: AllocationState, phase: MigrationPhase, pageSession = 0): void {
    this.observed.report("n2", [{ containerId: idOf(1), epoch: 2, state }]);
    this.observed.migration(ID, "target", phase, { pageSession });
  }
  node(node: string, state: NodeState): void {
    this.drive.must(command("nodeStateChanged", { node, state, reason: "silent" }));
  }
  plan(nowMs = 1_000_000_000): Command["command"][] {
    return planMigrations(this.drive.cluster, this.observed, nowMs).map((one) => one.command);
  }
  roleOn(node: string): { role: Role; pageSession: number } | undefined {
    const [one] = desiredFor(this.drive.cluster, this.observed, node)?.allocations ?? [];
    return one === undefined ? undefined : { role: one.role, pageSession: one.migration?.pageSession ?? 0 };
  }
  standstill(): string | undefined {
    const migration = this.drive.cluster.state.migrations[ID];
    return migration === undefined ? undefined : stalledReason(this.drive.cluster, this.observed, migration);
  }
}

const LOST = (reason: RegExp): unknown => [
  {
    $case: "migrationLost",
    value: expect.objectContaining({ id: ID, reason: expect.stringMatching(reason) as unknown }) as unknown,
  },
];

describe("while memory is still being copied", () => {
  test("the source keeps its frozen copy and the move does not end, however long it takes", () => {
    const all = new Filling();
    expect(all.roleOn("n1")).toEqual({ role: Role.SOURCE, pageSession: 0 });
    expect(all.roleOn("n2")).toMatchObject({ role: Role.OWNER });
    expect(all.plan()).toEqual([]);
    expect(all.plan(1_000_000_000 + RELEASE_SILENCE_MS)).toEqual([]);
    expect(viewDrain(all.drive.cluster, all.observed, "n1", { nowMs: 0 }).moving).toHaveLength(1);
  });

  test("the source learns in which session the target requests pages", () => {
    const all = new Filling();
    all.target(AllocationState.RUNNING, MigrationPhase.FILLING, 77);
    expect(all.roleOn("n1")).toEqual({ role: Role.SOURCE, pageSession: 77 });
    expect(all.roleOn("n2")).toMatchObject({ pageSession: 0 });
  });

  test("the move does not end when a new leader has not heard from the target", () => {
    const all = new Filling();
    all.observed.migrations.clear();
    expect(all.roleOn("n1")).toMatchObject({ role: Role.SOURCE });
    expect(all.plan()).toEqual([]);
  });

  test("the move cannot be cancelled", () => {
    const all = new Filling();
    expect(all.drive.try(command("migrationCancelRequested", { id: ID }))?.message).toMatch(
      /already belongs to the target/,
    );
  });

  test("the source releases its copy when all memory has arrived, and then the move finishes", () => {
    const all = new Filling();
    all.target(AllocationState.RUNNING, MigrationPhase.RUNNING);
    expect(all.roleOn("n1")).toMatchObject({ role: Role.RELEASED });
    expect(all.plan()).toEqual([]);
    all.observed.migration(ID, "source", MigrationPhase.RELEASED);
    expect(all.plan()).toMatchObject([{ $case: "migrationFinished" }]);
  });

  test("the source releases its copy when the container ends", () => {
    const all = new Filling();
    all.target(AllocationState.EXITED, MigrationPhase.FILLING);
    expect(all.roleOn("n1")).toMatchObject({ role: Role.RELEASED });
  });
});

describe("a source that is gone", () => {
  test("is waited for until an operator says that it is gone for good", () => {
    const all = new Filling();
    all.node("n1", NodeState.LOST);
    all.source(AllocationState.EXITED);
    expect(all.plan()).toEqual([]);
    expect(all.standstill()).toMatch(
      /n1 was lost \(silent\).*until n1 is back.*"godwit node rm --is-off n1" ends web/,
    );
    all.target(AllocationState.RUNNING, MigrationPhase.RUNNING);
    expect(all.plan()).toMatchObject([{ $case: "migrationFinished" }]);
  });

  test.each<[string, (all: Filling) => void, RegExp]>([
    ["whose processes have ended", (all) => all.source(AllocationState.EXITED), /frozen processes .* ended/],
    ["that no longer has its copy", (all) => all.observed.report("n1", []), /its copy there is gone/],
    [
      "that cannot read its copy",
      (all) =>
        all.observed.migration(ID, "source", MigrationPhase.FAILED, {
          error: "page 1000 is not there",
          errorCode: "not-found",
        }),
      /page 1000 is not there/,
    ],
  ])("%s means that the container is lost", (_, happen, reason) => {
    const all = new Filling();
    happen(all);
    expect(all.plan()).toEqual(LOST(reason));
    const [lost] = planMigrations(all.drive.cluster, all.observed, 0);
    if (lost === undefined) throw new Error("nothing is planned");
    expect(eventsOf(all.drive.cluster, lost)).toMatchObject([
      {
        kind: "migration.lost",
        subject: "web",
        message: expect.stringMatching(/cannot continue on n2/) as unknown,
      },
    ]);
    all.drive.must(lost);
    expect(all.drive.cluster.state.migrations[ID]).toMatchObject({ state: MigrationState.LOST });
    // This tells the target's agent that no more memory will come.
    expect(desiredFor(all.drive.cluster, all.observed, "n2")?.allocations).toMatchObject([
      { role: Role.OWNER, epoch: 2, migration: undefined },
    ]);
    expect(desiredFor(all.drive.cluster, all.observed, "n1")?.allocations).toEqual([]);
  });

  test.each<[string, (all: Filling) => void]>([
    ["has not read its orders yet", (all) => all.observed.report("n1", [], false)],
    [
      "failed before it knew of the switch",
      (all) =>
        all.observed.migration(ID, "source", MigrationPhase.FAILED, {
          error: "the source's agent restarted during the move",
          errorCode: "unavailable",
        }),
    ],
    ["is about to freeze", (all) => all.source(AllocationState.RUNNING)],
  ])("that %s is waited for", (_, happen) => {
    const all = new Filling();
    happen(all);
    expect(all.plan()).toEqual([]);
  });

  test("does not matter to a container that is being removed", () => {
    const all = new Filling();
    all.drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
    all.observed.report("n1", []);
    expect(all.plan()).toEqual([]);
  });

  test("is waited for when its fence has closed, because its frozen copy is still good", () => {
    const all = new Filling();
    all.drive.must(command("nodeFenceSet", { node: "n1", fenceMs: 10_000, fault: "" }));
    all.node("n1", NodeState.LOST);
    all.drive.must(command("nodeFenced", { node: "n1" }));
    expect(all.drive.cluster.state.migrations[ID]).toMatchObject({ state: MigrationState.SWITCHED });
    all.node("n1", NodeState.READY);
    expect(all.roleOn("n1")).toMatchObject({ role: Role.SOURCE });
    expect(all.plan()).toEqual([]);
  });

  test("means that the container is lost once an operator removes its node", () => {
    const all = new Filling();
    all.node("n1", NodeState.LOST);
    const removed = command("nodeRemoved", { node: "n1" });
    expect(eventsOf(all.drive.cluster, removed)).toMatchObject([
      { kind: "node.removed" },
      { kind: "migration.lost", subject: "web" },
    ]);
    all.drive.must(removed);
    expect(all.drive.cluster.state.migrations[ID]).toMatchObject({
      state: MigrationState.LOST,
      error: "node n1 was removed, and with it memory that had not followed",
    });
    expect(all.drive.container(1)).toMatchObject({ migrationId: "", allocation: { node: "n2", epoch: 2 } });
  });
});

test("only a move that has been switched can lose memory", () => {
  const drive = new Drive("n1", "n2");
  drive.run(1, "web", "n1");
  drive.startMove(7, 1, "n2");
  const lost = command("migrationLost", { id: ID, reason: "gone", figures: undefined });
  expect(drive.try(lost)?.message).toMatch(/no memory left to lose/);
  drive.must(command("migrationSwitched", { id: ID }));
  drive.must(lost);
  expect(drive.try(lost)?.message).toMatch(/no memory left to lose/);
});
