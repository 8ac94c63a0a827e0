import { describe, expect, test } from "vitest";
import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, DesiredState, NodeState, type Command } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationPolicy, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { memoryLimit } from "../testing/sample.ts";
import { command } from "../state/command.ts";
import { viewDrain } from "./drain.ts";
import { UNSEEN } from "./movable.ts";
import { reconcile } from "./reconcile.ts";

const setup = (
  ...nodes: string[]
): { drive: Drive; observed: FakeObservedCluster; round: (nowMs?: number) => Command["command"][] } => {
  const drive = new Drive(...nodes);
  drive.must(command("sleepSecretSet", { secret: Buffer.alloc(32, 1) }));
  const observed = new FakeObservedCluster();
  let next = 900;
  return {
    drive,
    observed,
    round: (nowMs = 1_000) =>
      reconcile(drive.cluster, observed, {
        leaseMs: 15_000,
        nowMs,
        newId: () => idOf((next += 1)),
        newKey: () => Buffer.alloc(32, 1),
      }).map((one) => one.command),
  };
};

test("a port that two projects publish is settled once", () => {
  const { drive, round } = setup("n1", "n2");
  const ports = [{ hostPort: 80, containerPort: 80, protocol: "tcp" }];
  const settles = (): boolean => round().some((one) => one?.$case === "portsSettled");
  drive.run(1, "a", "n1", { project: "shop", ports });
  expect(settles()).toBe(false);
  drive.run(2, "b", "n2", { project: "blog", ports });
  expect(settles()).toBe(true);
  drive.must(command("portsSettled", {}));
  expect(settles()).toBe(false);
});

describe("leases", () => {
  test("a node is lost when its lease ends, and ready when it reports again", () => {
    const { drive, round, observed } = setup("n1", "n2");
    observed.leases.set("n1", 1_000);
    const lost = {
      $case: "nodeStateChanged",
      value: { node: "n1", state: NodeState.LOST, reason: "no report for 15 s", silentMs: 1_000 },
    };
    expect(round(999)).toEqual([]);
    expect(round(1_000)).toEqual([lost]);
    drive.must({ command: lost as NonNullable<Command["command"]> });
    expect(round(2_000)).toEqual([]);
    observed.leases.set("n1", 9_000);
    expect(round(2_000)).toEqual([]);
    observed.report("n1", []);
    expect(round(2_000)).toEqual([
      { $case: "nodeStateChanged", value: { node: "n1", state: NodeState.READY, reason: "" } },
    ]);
  });
});

describe("observations", () => {
  const seen = (rest: object): object => ({
    containerId: idOf(1),
    epoch: 1,
    state: AllocationState.RUNNING,
    ...rest,
  });

  test("are recorded only if they are new, and of the owner's current epoch", () => {
    const { drive, round, observed } = setup("n1", "n2");
    drive.run(1, "web", "n1");
    for (const one of [
      seen({}),
      seen({ memoryBytes: 5 }),
      seen({ epoch: 2, state: AllocationState.EXITED }),
      seen({ state: AllocationState.UNSPECIFIED }),
      seen({ containerId: idOf(5) }),
    ]) {
      observed.report("n1", [one]);
      expect(round()).toEqual([]);
    }
    observed.report("n2", [seen({ state: AllocationState.EXITED })]);
    expect(round()).toEqual([]);
    observed.report("n1", [seen({ restarts: 1, message: "x".repeat(5_000) })]);
    expect(round()).toMatchObject([
      { $case: "allocationObserved", value: { restarts: 1, message: "x".repeat(1024) } },
    ]);
    observed.fresh.clear();
    expect(round()).toEqual([]);
  });

  test("of a migration's freeze are not recorded, not even when they arrive after an abort", () => {
    const { drive, round, observed } = setup("n1", "n2");
    drive.run(1, "web", "n1");
    drive.startMove(7, 1, "n2");
    observed.report("n1", [seen({ state: AllocationState.FROZEN })]);
    expect(round()).toEqual([]);
    drive.must(command("migrationAborted", { id: idOf(7), reason: "" }));
    observed.report("n1", [seen({ state: AllocationState.FROZEN })], false);
    expect(round()).toEqual([]);
    observed.report("n1", [seen({ state: AllocationState.FROZEN })], true);
    expect(round()).toHaveLength(1);
  });

  test("of a container that has just moved are recorded only when the target's fence is open", () => {
    const { drive, round, observed } = setup("n1", "n2");
    drive.run(1, "web", "n1");
    drive.startMove(7, 1, "n2");
    drive.must(command("migrationSwitched", { id: idOf(7) }));
    const restored = seen({ epoch: 2 });
    observed.report("n2", [restored], true, { fenceClosed: true });
    expect(round()).toEqual([]);
    observed.report("n2", [restored]);
    expect(round()).toMatchObject([
      { $case: "allocationObserved", value: { state: AllocationState.RUNNING } },
    ]);
    drive.observe(1, AllocationState.RUNNING);
    // The container has run there, so the closed fence changes nothing.
    observed.report("n2", [seen({ epoch: 2, restarts: 1 })], true, { fenceClosed: true });
    expect(round()).toHaveLength(1);
  });

  test.each([AllocationState.RUNNING, AllocationState.EXITED, AllocationState.FAILED])(
    "of another start are recorded only after the move, once the target has reported %s",
    (state) => {
      const { drive, round, observed } = setup("n1", "n2");
      drive.run(1, "web", "n1");
      drive.startMove(7, 1, "n2");
      drive.must(command("migrationSwitched", { id: idOf(7) }));
      drive.observe(1, state);
      observed.report("n2", [seen({ epoch: 2, restarts: 1, state: AllocationState.STARTING })]);
      expect(round()).toEqual([]);
      drive.must(command("migrationFinished", { id: idOf(7), figures: undefined }));
      expect(round()).toMatchObject([
        { $case: "allocationObserved", value: { state: AllocationState.STARTING } },
      ]);
    },
  );
});

describe("removal", () => {
  const REMOVED = [{ $case: "containerRemoved", value: { id: idOf(1), keepsImages: true, notesUser: true } }];
  const removing = (force = true): ReturnType<typeof setup> => {
    const all = setup("n1", "n2");
    all.drive.run(1, "web", "n1");
    all.drive.must(command("containerRemoveRequested", { id: idOf(1), force }));
    return all;
  };

  test("ends when an up-to-date report no longer lists the container", () => {
    const { round, observed } = removing();
    expect(round()).toEqual([]);
    observed.report("n1", [], false);
    expect(round()).toEqual([]);
    observed.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.RUNNING }]);
    expect(round()).toEqual([]);
    observed.report("n1", []);
    expect(round()).toEqual(REMOVED);
  });

  test("ends on a lost node only if it is forced", () => {
    for (const force of [true, false]) {
      const { drive, round } = setup("n1");
      drive.run(1, "web", "n1");
      drive.observe(1, AllocationState.EXITED);
      drive.must(command("containerRemoveRequested", { id: idOf(1), force }));
      drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" }));
      expect(round()).toEqual(force ? REMOVED : []);
    }
  });

  test("ends at once when the container was never placed", () => {
    const { drive, round } = setup();
    drive.create(1, "web");
    drive.must(command("containerRemoveRequested", { id: idOf(1), force: false }));
    expect(round()).toEqual(REMOVED);
  });

  test("ends right after a switch only when neither host has the container", () => {
    const { drive, round, observed } = setup("n1", "n2");
    drive.run(1, "web", "n1");
    drive.startMove(7, 1, "n2");
    drive.must(command("migrationSwitched", { id: idOf(7) }));
    drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
    observed.report("n2", []);
    expect(round()).toEqual([]);
    observed.report("n1", []);
    expect(round()).toEqual(REMOVED);
  });
});

describe("a container that is stopped before it was started", () => {
  test("counts as ended once its node has read its orders", () => {
    const { drive, round, observed } = setup("n1", "n2");
    drive.create(1, "web");
    drive.place(1, "n1");
    drive.must(
      command("containerDesiredSet", { id: idOf(1), desired: DesiredState.STOPPED, restartGeneration: 0 }),
    );
    observed.report("n1", [], false);
    observed.reopen("n1", idOf(1));
    expect(round()).toEqual([]);
    observed.report("n1", []);
    expect(round()).toMatchObject([
      { $case: "allocationObserved", value: { containerId: idOf(1), state: AllocationState.EXITED } },
    ]);
  });
});

test("a container that is to be stopped counts as ended when its host returns with another disk", () => {
  const { drive, round, observed } = setup("n1", "n2");
  drive.run(1, "web", "n1");
  observed.report("n1", []);
  expect(round()).toEqual([]);
  drive.must(
    command("containerDesiredSet", { id: idOf(1), desired: DesiredState.STOPPED, restartGeneration: 0 }),
  );
  observed.report("n1", []);
  observed.reopen("n1", idOf(1));
  expect(round()).toMatchObject([
    {
      $case: "allocationObserved",
      value: { containerId: idOf(1), state: AllocationState.EXITED, message: "gone from its host" },
    },
  ]);
});

describe("placement", () => {
  test("pending containers are spread in one round, and a failure is recorded once", () => {
    const { drive, round } = setup("n1", "n2");
    for (const number of [1, 2, 3]) drive.create(number, `c${number}`, memoryLimit(700));
    const planned = round();
    expect(planned).toMatchObject([
      { $case: "allocationPlaced", value: { containerId: idOf(1), node: "n1", epoch: 1 } },
      { $case: "allocationPlaced", value: { containerId: idOf(2), node: "n2", epoch: 1 } },
      {
        $case: "allocationObserved",
        value: {
          containerId: idOf(3),
          node: "",
          message: expect.stringMatching(/^no node fits: 2 of 2 lack/),
        },
      },
    ]);
    for (const one of planned) drive.must({ command: one });
    expect(drive.container(3).placementFailure).toMatch(/lack/);
    expect(round()).toEqual([]);
  });

  test("a pin to a node holds only for the first placement", () => {
    const { drive, round } = setup("n1", "n2", "n3");
    drive.create(1, "web", { node: "n3" });
    expect(round()).toMatchObject([{ value: { node: "n3", epoch: 1 } }]);
    drive.place(1, "n3");
    drive.must(command("nodeStateChanged", { node: "n3", state: NodeState.LOST, reason: "" }));
    drive.must(command("nodeRemoved", { node: "n3" }));
    expect(round()).toMatchObject([{ $case: "allocationPlaced", value: { node: "n1", epoch: 2 } }]);
  });
});

describe("drain", () => {
  const drain = (
    drive: Drive,
    rest: { parallel?: number; deadlineMs?: number; force?: boolean } = {},
  ): void =>
    drive.must(
      command("drainStarted", {
        node: "n1",
        drainId: "d1",
        deadlineMs: 0,
        parallel: 1,
        force: false,
        ...rest,
      }),
    );

  test("moves as many containers at a time as asked for", () => {
    const { drive, round } = setup("n1", "n2");
    for (const number of [1, 2, 3, 4]) drive.run(number, `c${number}`, "n1");
    drain(drive, { parallel: 2 });
    const first = round();
    expect(first).toMatchObject([
      {
        $case: "migrationStarted",
        value: { containerId: idOf(1), from: "n1", to: "n2", epoch: 2, drainId: "d1", reason: "drain" },
      },
      { $case: "migrationStarted", value: { containerId: idOf(2) } },
    ]);
    for (const one of first) drive.must({ command: one });
    expect(round()).toEqual([]);
    drive.must(command("migrationSwitched", { id: idOf(901) }));
    expect(round()).toMatchObject([{ value: { containerId: idOf(3) } }]);
  });

  test("avoids a target that failed as long as another one fits", () => {
    const { drive, round, observed } = setup("n1", "n2", "n3");
    drive.run(1, "web", "n1");
    drain(drive);
    const targets: string[] = [];
    for (let attempt = 0; attempt < 3; attempt += 1) {
      const [started] = round();
      if (started?.$case !== "migrationStarted") throw new Error("no migration");
      targets.push(started.value.to);
      drive.must({ command: started });
      observed.migration(started.value.id, "target", MigrationPhase.FAILED, { error: "no" });
      for (const one of round()) drive.must({ command: one });
    }
    expect(targets).toEqual(["n2", "n3", "n2"]);
    expect(round()).toEqual([
      {
        $case: "drainEnded",
        value: {
          node: "n1",
          drainId: "d1",
          outcome: "failed: cannot be moved: web (failed to move 3 times, last: the target n2 failed: no)",
        },
      },
    ]);
  });

  test("does not repeat a move that an operator has cancelled", () => {
    const { drive, round } = setup("n1", "n2");
    drive.run(1, "web", "n1");
    drain(drive);
    for (const one of round()) drive.must({ command: one });
    drive.must(command("migrationCancelRequested", { id: idOf(901) }));
    for (const one of round()) drive.must({ command: one });
    expect(round()).toMatchObject([
      { $case: "drainEnded", value: { outcome: expect.stringMatching(/its move was cancelled/) } },
    ]);
  });

  test("ends at once on an empty node, and at the deadline in any case", () => {
    const empty = setup("n1", "n2");
    drain(empty.drive);
    expect(empty.round()).toMatchObject([{ value: { outcome: "drained" } }]);
    const late = setup("n1", "n2");
    late.drive.create(1, "web", {});
    late.drive.place(1, "n1");
    drain(late.drive, { deadlineMs: 5_000 });
    expect(late.round(4_999)).toEqual([]);
    expect(late.round(5_000)).toMatchObject([
      { value: { outcome: expect.stringMatching(/^failed: the deadline passed/) } },
    ]);
  });

  test.each<[string, (drive: Drive) => void, "failed" | "waiting" | "staying" | "departures", RegExp]>([
    ["running", () => undefined, "departures", /^$/],
    ["starting", (d) => d.observe(1, AllocationState.STARTING), "waiting", /is starting/],
    ["restarting", (d) => d.observe(1, AllocationState.EXITED, 1), "waiting", /is being restarted/],
    ["failing", (d) => d.observe(1, AllocationState.FAILED), "failed", /does not run \(no reason given\)/],
    [
      "stopping",
      (d) =>
        d.must(
          command("containerDesiredSet", {
            id: idOf(1),
            desired: DesiredState.STOPPED,
            restartGeneration: 0,
          }),
        ),
      "waiting",
      /is being stopped/,
    ],
    [
      "stopped",
      (d) => {
        d.must(
          command("containerDesiredSet", {
            id: idOf(1),
            desired: DesiredState.STOPPED,
            restartGeneration: 0,
          }),
        );
        d.observe(1, AllocationState.EXITED, 143);
      },
      "staying",
      /^stopped: stays on its node/,
    ],
    [
      "removing",
      (d) => d.must(command("containerRemoveRequested", { id: idOf(1), force: true })),
      "waiting",
      /is being removed/,
    ],
    [
      "lost",
      (d) => d.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" })),
      "waiting",
      /its node is lost/,
    ],
  ])("decides about a container that is %s", (_, happen, where, reason) => {
    const { drive } = setup("n1", "n2");
    drive.run(1, "web", "n1");
    happen(drive);
    const view = viewDrain(drive.cluster, UNSEEN, "n1", { nowMs: 0 });
    const all = [...view.failed, ...view.waiting, ...view.staying, ...view.departures];
    expect(all).toHaveLength(1);
    expect(view[where]).toHaveLength(1);
    const [one] = all;
    expect(one !== undefined && "reason" in one ? one.reason : "").toMatch(reason);
  });

  test("respects restart and migration policies, unless it is forced", () => {
    const { drive } = setup("n1", "n2");
    drive.run(1, "once", "n1", { restart: RestartPolicy.NEVER });
    drive.observe(1, AllocationState.EXITED, 1);
    drive.run(2, "fine", "n1", { restart: RestartPolicy.ON_FAILURE });
    drive.observe(2, AllocationState.EXITED, 0);
    drive.run(3, "cold", "n1", { migration: MigrationPolicy.COLD });
    drive.run(4, "never", "n1", { migration: MigrationPolicy.NEVER });
    const view = viewDrain(drive.cluster, UNSEEN, "n1", { nowMs: 0 });
    expect(view.staying.map((item) => item.container)).toEqual(["fine", "once"]);
    expect(view.failed.map((item) => item.container)).toEqual(["never"]);
    expect(view.departures.map(({ container }) => container.spec?.name)).toEqual(["cold"]);
    drain(drive, { force: true, parallel: 5 });
    const forced = viewDrain(drive.cluster, UNSEEN, "n1", {
      drain: drive.cluster.state.nodes["n1"]?.drain,
      nowMs: 0,
    });
    expect(forced.departures.map(({ container }) => container.spec?.name)).toEqual(["cold", "never"]);
  });
});
