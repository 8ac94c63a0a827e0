/** Tests what a leader does, round by round, for hosts that shut down or have been given notice. */

import { describe, expect, test } from "vitest";
import { BOOT_GRACE_MS } from "../../proto/contract/leaving.ts";
import {
  LeavingReport,
  LeavingStage,
  type MoveTimes,
  ShutdownKind,
} from "../../proto/gen/godwit/v1/leaving.ts";
import { AllocationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { type ContainerSpec, MigrationMode, MigrationPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { leavingStatusOf } from "../operations/leaving/progress.ts";
import { whyItWaits } from "../state/failover.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { memoryLimit, sampleVoter } from "../testing/sample.ts";
import { command } from "../state/command.ts";
import { PlannedDisruptions } from "./disruption.ts";
import { planDrains } from "./drain.ts";
import { planFences } from "./failover.ts";
import { leavingTermsOf, planLeavingDrains, planShutdowns, SETTLE_MS } from "./leaving.ts";
import { MoveLimits } from "./move-limits.ts";
import { planReturns } from "./return.ts";
import { ADD_AFTER_MS, VoterPlanner } from "./voters.ts";

const infoOf = (name: string) => sampleVoter(name);

class World {
  readonly drive = new Drive();
  readonly seen = new FakeObservedCluster();
  readonly cluster = this.drive.cluster;
  nowMs = 10_000;
  #next = 1_000;

  constructor(...nodes: string[]) {
    for (const name of nodes) this.boot(name, "first");
    this.drive.must(command("shutdownDrainSet", { deadlineSeconds: 300 }));
  }
  boot(name: string, incarnation = "second"): void {
    this.drive.must(command("nodeJoined", { info: infoOf(name), incarnation }));
    this.seen.report(name, []);
  }
  node(name: string) {
    return this.cluster.state.nodes[name];
  }
  says(name: string, rest: Partial<LeavingReport> = {}): void {
    const usual = { stage: LeavingStage.MOVING, shutdown: ShutdownKind.REBOOT, leftMs: 300_000 };
    this.seen.report(name, [], true, { leaving: LeavingReport.create({ ...usual, ...rest }) });
  }
  /** Runs a container on n1, and returns a forecast for it. */
  run(
    number: number,
    name: string,
    seconds: readonly number[] = [],
    spec: Partial<ContainerSpec> = {},
  ): MoveTimes {
    this.drive.run(number, name, "n1", spec);
    const [precopyMs = 0, onePassMs = 0, coldMs = 0] = seconds.map((one) => one * 1_000);
    return { containerId: idOf(number), precopyMs, onePassMs, coldMs };
  }
  notice(inMs: number, forecasts: MoveTimes[], node = "n1"): void {
    this.drive.atMs = this.nowMs;
    const terms = { goneAtMs: this.nowMs + inMs, shutdown: ShutdownKind.UNSPECIFIED, notice: { forecasts } };
    this.drive.must(command("leavingStarted", { node, id: `l-${node}`, ...terms }));
  }
  /** Plans and applies one round, and returns the names of its commands. */
  step(afterMs = 0): string[] {
    const { cluster, drive, seen } = this;
    drive.atMs = this.nowMs += afterMs;
    const round = {
      ...{ newId: () => idOf((this.#next += 1)), newKey: () => Buffer.alloc(32), nowMs: this.nowMs },
      ...{ disruptions: new PlannedDisruptions(cluster), limits: new MoveLimits(cluster) },
    };
    const commands = [planShutdowns, planLeavingDrains, planReturns, planDrains].flatMap((plan) =>
      plan(cluster, seen, round),
    );
    seen.fresh.clear();
    for (const one of commands) drive.must(one);
    return commands.map((one) => one.command?.$case ?? "");
  }
  get moves() {
    return [...this.cluster.index.moving].flatMap((id) => this.cluster.state.migrations[id] ?? []);
  }
  finishMoves(): void {
    for (const { containerId, id } of this.moves) {
      this.drive.must(command("migrationSwitched", { id }));
      this.drive.observe(Number.parseInt(containerId, 16), AllocationState.RUNNING);
      this.drive.must(command("migrationFinished", { id, figures: undefined }));
    }
  }
  terms(name = "n1") {
    return leavingTermsOf(this.cluster, this.seen, name, this.nowMs);
  }
  ways(): string[] {
    const { drain, leaving } = this.node("n1") ?? {};
    if (drain === undefined || leaving === undefined) return [];
    const { items } = leavingStatusOf(this.cluster, this.seen, "n1", { drain, leaving, nowMs: this.nowMs });
    return items.map(({ container, way }) => `${container} ${way}`);
  }
  isFencedAfter(name: string, ms: number): boolean {
    if (this.node(name)?.state === NodeState.READY) {
      this.drive.must(command("nodeFenceSet", { node: name, fenceMs: 15_000, fault: "" }));
      this.drive.must(command("nodeStateChanged", { node: name, state: NodeState.LOST, reason: "" }));
    }
    this.seen.leases.set(name, this.nowMs);
    return planFences(this.cluster, this.seen, { names: [name], nowMs: this.nowMs + ms }).length > 0;
  }
}

describe("a shutdown", () => {
  test("moves the most important containers first, leaves the rest to the host, and is undone by the boot", () => {
    const world = new World("n1", "n2");
    world.run(1, "low", [], { priority: -1 });
    world.run(2, "usual");
    world.run(3, "high", [], { priority: 9 });
    world.run(4, "pinned", [], { migration: MigrationPolicy.NEVER });
    world.says("n1");
    expect(world.step()).toEqual(["leavingStarted"]);
    expect(world.step()).toEqual([]);
    world.step(SETTLE_MS);
    expect(world.moves.map(({ containerName }) => containerName)).toEqual(["high", "usual"]);
    world.finishMoves();
    world.step();
    expect(world.terms()).toMatchObject({ isDrained: false, mayGo: false });
    world.finishMoves();
    expect(world.step()).toEqual(["drainEnded"]);
    expect(world.node("n1")?.drain?.outcome).toMatch(/not moved: pinned .*"never"/);
    expect(world.terms()).toMatchObject({ isDrained: true, mayGo: false });
    world.says("n1", { stage: LeavingStage.SAVED });
    expect(world.terms()?.mayGo).toBe(true);

    world.boot("n1");
    expect(world.terms()).toBeUndefined();
    expect(world.step()).toEqual(["leavingEnded"]);
    for (let round = 0; round < 3; round += 1) {
      world.step();
      world.finishMoves();
    }
    expect(world.node("n1")).toMatchObject({ schedulable: true, return: { outcome: "returned" } });
    expect(world.cluster.index.onNode.get("n1")?.size).toBe(4);
  });

  test("is not recorded while the setting is off", () => {
    const world = new World("n1", "n2");
    world.drive.must(command("shutdownDrainSet", { deadlineSeconds: 0 }));
    world.says("n1");
    expect(world.step()).toEqual([]);
  });

  test.each(["before", "meanwhile"])("leaves a cordon that an operator has set %s", (when) => {
    const world = new World("n1", "n2");
    const cordon = command("nodeSchedulableSet", { node: "n1", schedulable: false });
    if (when === "before") world.drive.must(cordon);
    world.says("n1");
    world.step();
    if (when === "meanwhile") world.drive.must(cordon);
    world.boot("n1");
    expect(world.step()).toEqual(["leavingEnded"]);
    expect(world.node("n1")?.schedulable).toBe(false);
  });

  test("of all hosts moves nothing, and the control machine goes last", () => {
    const world = new World("n1", "n2");
    world.run(1, "web");
    world.says("n1");
    world.step();
    world.says("n2", { isControl: true });
    expect([...world.step(SETTLE_MS / 2), ...world.step(SETTLE_MS)]).toEqual([
      "leavingStarted",
      "drainEnded",
      "drainEnded",
    ]);
    world.says("n2", { isControl: true, stage: LeavingStage.SAVED });
    expect(world.terms("n2")?.mayGo).toBe(false);
    world.says("n1", { stage: LeavingStage.SAVED });
    expect([world.terms("n1")?.mayGo, world.terms("n2")?.mayGo]).toEqual([true, true]);
  });

  test("cancels its moves when the host begins to save", () => {
    const world = new World("n1", "n2");
    world.run(1, "web");
    world.says("n1");
    world.step();
    world.step(SETTLE_MS);
    world.says("n1", { stage: LeavingStage.SAVING });
    expect(world.step()).toEqual(["migrationCancelRequested", "drainEnded"]);
  });

  test("of one of two voters waits until the other can go on alone", () => {
    const world = new World("n1", "n2");
    world.drive.must(command("votersSet", { version: 1, nodes: ["n1", "n2"] }));
    world.says("n1", { stage: LeavingStage.SAVED });
    world.step();
    world.step();
    const planner = new VoterPlanner();
    const plan = (ms: number): void => {
      for (const one of planner.plan(world.cluster, world.seen, { leaseMs: 15_000, nowMs: ms }))
        world.drive.must(one);
    };
    [0, ADD_AFTER_MS].forEach(plan);
    expect([world.cluster.state.voters?.nodes, world.terms()?.mayGo]).toEqual([["n2"], false]);
    for (const name of ["n1", "n2"]) world.seen.voters.set(name, 2);
    plan(ADD_AFTER_MS);
    expect(world.terms()?.mayGo).toBe(true);
  });
});

describe("a lost host", () => {
  test.each([
    [ShutdownKind.REBOOT, ["n1"], false],
    [ShutdownKind.POWEROFF, ["n1"], true],
    [ShutdownKind.POWEROFF, ["n1", "n2"], false],
  ])("after %s of %j is failed over at once: %s", (shutdown, names, isAtOnce) => {
    const world = new World("n1", "n2");
    for (const name of names) world.says(name, { shutdown });
    world.step();
    expect([world.isFencedAfter("n1", 20_000), world.isFencedAfter("n1", BOOT_GRACE_MS)]).toEqual([
      isAtOnce,
      true,
    ]);
  });

  test("that went down without a leader is waited for while the cluster boots", () => {
    const world = new World("n1", "n2");
    world.seen.nodes.delete("n1");
    expect(world.isFencedAfter("n1", 20_000)).toBe(true);
    world.seen.report("n2", [], true, { hasJustBooted: true });
    expect(world.isFencedAfter("n1", 20_000)).toBe(false);
  });
});

describe("a notice", () => {
  // The forecasts are those of pre-copy, of one pass over the memory, and of a cold move, in seconds.
  test.each([
    [[40, 20, 12], "precopy"],
    [[50, 20, 12], "postcopy"],
    [[0, 20, 12], "postcopy"],
    [[50, 30, 12], "cold"],
    [[50, 30, 50], "checkpoint"],
    [[50, 40, 50], "save"],
  ])("of a minute gives a container with %j the way %s", (seconds, way) => {
    const world = new World("n1", "n2");
    world.notice(60_000, [world.run(1, "db", seconds)]);
    expect(world.ways()).toEqual([`db ${way}`]);
    world.step();
    const mode = {
      precopy: MigrationMode.PRECOPY,
      postcopy: MigrationMode.POSTCOPY,
      cold: MigrationMode.COLD,
    }[way];
    expect(world.moves[0]?.mode).toBe(mode);
  });

  test("gives the time and the room to the most important, and a later one what is left when its turn comes", () => {
    const world = new World("n1", "n2");
    const forecasts = [
      world.run(1, "batch", [30, 30, 40], { priority: -1 }),
      world.run(2, "db", [30, 30, 40], { priority: 9, ...memoryLimit(500) }),
      world.run(3, "cache", [2, 2, 12], memoryLimit(500)),
    ];
    world.drive.run(4, "neighbour", "n2", memoryLimit(500));
    world.notice(60_000, forecasts);
    expect(world.ways()).toEqual(["db precopy", "cache checkpoint", "batch save"]);
    world.step();
    world.finishMoves();
    world.step(10_000);
    expect(world.moves.map(({ containerName }) => containerName)).toEqual(["batch"]);
  });

  test("checkpoints late what cannot move, and removes the checkpoint when the container goes on", () => {
    const world = new World("n1", "n2", "n3");
    world.notice(600_000, [], "n3");
    world.notice(60_000, [world.run(1, "db", [5, 5, 12], { migration: MigrationPolicy.NEVER })]);
    world.step();
    expect(world.step(30_000)).toEqual([]);
    expect(world.step(12_000)).toEqual(["checkpointStarted"]);
    const { id = "", keepers } = Object.values(world.cluster.state.checkpoints)[0] ?? {};
    expect([keepers, world.step()]).toEqual([["n2"], []]);
    const figures = { sizeBytes: 1, memoryBytes: 1, blackoutMs: 1, baseId: "", wholeBytes: 1 };
    world.drive.must(command("checkpointStored", { id, ...figures }));
    expect([world.step(), world.step(), world.ways()]).toEqual([["drainEnded"], [], ["db checkpoint"]]);
    // The host saves it too, but may never come back.
    world.drive.observe(1, AllocationState.ASLEEP);
    expect(whyItWaits(world.drive.container(1))).toBeUndefined();
    world.drive.must(command("leavingEnded", { node: "n1", id: "l-n1", cancelled: true }));
    world.drive.observe(1, AllocationState.RUNNING);
    expect(world.step()).toContain("checkpointRemoved");
    world.drive.observe(1, AllocationState.ASLEEP);
    expect(whyItWaits(world.drive.container(1))).toMatch(/asleep/);
  });

  test("for all hosts lets their containers work until the hosts save them", () => {
    const world = new World("n1", "n2");
    world.notice(60_000, [world.run(1, "db", [5, 5, 12])]);
    world.notice(60_000, [], "n2");
    world.step(50_000);
    expect([world.ways(), world.terms()?.isDrained]).toEqual([["db save"], false]);
  });

  test("keeps the earlier time, and cannot be cancelled once the host shuts down", () => {
    const world = new World("n1", "n2");
    world.notice(60_000, []);
    world.notice(90_000, []);
    world.says("n1");
    world.step();
    expect(world.node("n1")?.leaving).toMatchObject({ goneAtMs: 70_000, shutdown: ShutdownKind.REBOOT });
    expect(world.drive.try(command("leavingEnded", { node: "n1", id: "l-n1", cancelled: true }))?.code).toBe(
      "refused",
    );
  });
});
