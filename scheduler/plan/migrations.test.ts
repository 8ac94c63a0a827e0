import { describe, expect, test } from "vitest";
import { secondTryOf, WITH_CROWD } from "../../proto/contract/crowd-fault.ts";
import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import {
  AllocationState,
  DesiredState,
  NodeState,
  type Command,
  type Migration,
} from "../../proto/gen/godwit/v1/log.ts";
import { MigrationForecast } from "../../proto/gen/godwit/v1/spec.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { command } from "../state/command.ts";
import { stalledReason } from "./stalled-migration.ts";
import { planMigrations, PROGRESS_LIMIT_MS, READY_LIMIT_MS, RELEASE_SILENCE_MS } from "./migrations.ts";

const ID = idOf(7);

/** Container 1 has been moving from n1 to n2 since time 1000. */
const moving = (): {
  drive: Drive;
  observed: FakeObservedCluster;
  plan: (nowMs?: number) => Command["command"][];
} => {
  const drive = new Drive("n1", "n2");
  drive.run(1, "web", "n1");
  drive.startMove(7, 1, "n2");
  const observed = new FakeObservedCluster();
  return {
    drive,
    observed,
    plan: (nowMs = 1_000) => planMigrations(drive.cluster, observed, nowMs).map((one) => one.command),
  };
};
const switched = (): ReturnType<typeof moving> => {
  const all = moving();
  all.drive.must(command("migrationSwitched", { id: ID }));
  return all;
};
const aborted = (reason: string | RegExp): unknown => [
  {
    $case: "migrationAborted",
    value: { id: ID, reason: typeof reason === "string" ? reason : expect.stringMatching(reason) },
  },
];
const SWITCH = [{ $case: "migrationSwitched", value: { id: ID } }];
const FINISH = [{ $case: "migrationFinished", value: expect.objectContaining({ id: ID }) as unknown }];

test("an operator's move whose crowd fails is repeated in the same round, and only once", () => {
  const { drive, observed } = moving();
  const { containers, migrations } = drive.cluster.state;
  Object.assign(migrations[ID] ?? {}, { reason: "operator" });
  for (const [id, next] of [
    [ID, secondTryOf(ID)],
    [secondTryOf(ID), ""],
  ] as const) {
    observed.migration(id, "target", MigrationPhase.FAILED, { error: WITH_CROWD });
    for (const step of planMigrations(drive.cluster, observed, 1_000)) drive.must(step);
    expect(containers[idOf(1)]?.migrationId).toBe(next);
  }
});

describe("before the switch", () => {
  test("waits while both hosts work, and switches when the target has restored the container", () => {
    const { plan, observed } = moving();
    expect(plan()).toEqual([]);
    for (const phase of [MigrationPhase.PREPARING, MigrationPhase.READY, MigrationPhase.RECEIVING]) {
      observed.migration(ID, "target", phase);
      expect(plan()).toEqual([]);
    }
    observed.migration(ID, "source", MigrationPhase.DUMPED);
    expect(plan()).toEqual([]);
    observed.migration(ID, "target", MigrationPhase.RESTORED);
    expect(plan()).toEqual(SWITCH);
  });

  test("allows copying once the target is ready, which a new leader also learns from the source", () => {
    const { observed } = moving();
    const copy = (): boolean | undefined => observed.migrations.get(ID)?.copy;
    observed.migration(ID, "target", MigrationPhase.PREPARING);
    expect(copy()).toBe(false);
    observed.migration(ID, "target", MigrationPhase.READY);
    expect(copy()).toBe(true);
    observed.migration(ID, "target", MigrationPhase.FAILED);
    expect(copy()).toBe(true);
    const later = new FakeObservedCluster();
    later.migration(ID, "source", MigrationPhase.FROZEN);
    expect(later.migrations.get(ID)?.copy).toBe(true);
  });

  test.each<[string, (all: ReturnType<typeof moving>) => void, string | RegExp]>([
    ["cancelled", ({ drive }) => drive.must(command("migrationCancelRequested", { id: ID })), "cancelled"],
    [
      "target lost",
      ({ drive }) =>
        drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "silent" })),
      "node n2 was lost (silent)",
    ],
    [
      "source lost",
      ({ drive }) =>
        drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" })),
      "node n1 was lost (silent)",
    ],
    [
      "target failed",
      ({ observed }) => observed.migration(ID, "target", MigrationPhase.FAILED, { error: "no room" }),
      "the target n2 failed: no room",
    ],
    [
      "source failed",
      ({ observed }) => observed.migration(ID, "source", MigrationPhase.FAILED),
      "the source n1 failed: no reason given",
    ],
    [
      "target gave up",
      ({ observed }) => observed.migration(ID, "target", MigrationPhase.ABORTED),
      /^the target n2 gave up/,
    ],
    [
      "exited",
      ({ observed }) =>
        observed.report("n1", [
          { containerId: idOf(1), epoch: 1, state: AllocationState.EXITED, exitCode: 2 },
        ]),
      "the container exited with code 2 during the move",
    ],
  ])("aborts even at the last moment: %s", (_, happen, reason) => {
    const all = moving();
    all.observed.migration(ID, "target", MigrationPhase.RESTORED);
    happen(all);
    expect(all.plan()).toEqual(aborted(reason));
  });

  test("records a refusal with the forecast and the host that refused", () => {
    const { plan, observed } = moving();
    const forecast = MigrationForecast.fromPartial({ blackoutMs: 900, totalMs: Number.NaN });
    observed.migration(ID, "source", MigrationPhase.COPYING, { forecast });
    const refusal = { error: "the source refused: too slow", errorCode: "refused" };
    observed.migration(ID, "target", MigrationPhase.FAILED, refusal);
    const value = {
      id: ID,
      reason: refusal.error,
      errorCode: "refused",
      predicted: { ...forecast, totalMs: 0 },
    };
    expect(plan()).toEqual([{ $case: "migrationAborted", value }]);
    observed.migration(ID, "source", MigrationPhase.FAILED, { error: "too slow", errorCode: "refused" });
    expect(plan()).toMatchObject([
      { value: { reason: "the source n1 refused: too slow", errorCode: "refused" } },
    ]);
  });

  test("ignores a copy with another epoch", () => {
    const { plan, observed } = moving();
    observed.report("n1", [{ containerId: idOf(1), epoch: 9, state: AllocationState.EXITED }]);
    expect(plan()).toEqual([]);
  });

  test("aborts when the target is not ready in time, which a new leader counts from its own start", () => {
    const { plan, observed } = moving();
    observed.migration(ID, "target", MigrationPhase.PREPARING, { nowMs: 2_000 });
    expect(plan(1_000 + READY_LIMIT_MS)).toEqual([]);
    expect(plan(1_001 + READY_LIMIT_MS)).toEqual(aborted("the target n2 was not ready within 60 s"));
    observed.leaderSinceMs = 50_000;
    expect(plan(1_001 + READY_LIMIT_MS)).toEqual([]);
    expect(plan(50_001 + READY_LIMIT_MS)).toHaveLength(1);
  });

  test("gives the target more time while it still receives the image", () => {
    const { plan, observed } = moving();
    for (const [nowMs, bytesDone] of [
      [2_000, 0],
      [50_000, 10],
      [90_000, 20],
      [120_000, 20],
    ] as const)
      observed.migration(ID, "target", MigrationPhase.PREPARING, { nowMs, bytesDone });
    expect(plan(90_000 + READY_LIMIT_MS)).toEqual([]);
    expect(plan(90_001 + READY_LIMIT_MS)).toEqual(aborted("the target n2 was not ready within 60 s"));
  });

  test("aborts when neither the bytes nor the phase change for too long", () => {
    const { plan, observed } = moving();
    observed.migration(ID, "target", MigrationPhase.READY, { nowMs: 2_000 });
    observed.migration(ID, "source", MigrationPhase.COPYING, { nowMs: 10_000, bytesDone: 10 });
    observed.migration(ID, "source", MigrationPhase.COPYING, { nowMs: 100_000, bytesDone: 11 });
    observed.migration(ID, "source", MigrationPhase.COPYING, { nowMs: 200_000, bytesDone: 11 });
    expect(plan(100_000 + PROGRESS_LIMIT_MS)).toEqual([]);
    expect(plan(100_001 + PROGRESS_LIMIT_MS)).toEqual(aborted("no progress for 120 s"));
    observed.migration(ID, "source", MigrationPhase.FROZEN, { nowMs: 210_000, bytesDone: 11 });
    expect(plan(100_001 + PROGRESS_LIMIT_MS)).toEqual([]);
  });
});

describe("after the switch", () => {
  test("finishes when the target runs and the source is empty, and never aborts", () => {
    const { drive, plan, observed } = switched();
    observed.migration(ID, "target", MigrationPhase.RUNNING);
    expect(plan(10_000_000)).toEqual([]);
    drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
    observed.migration(ID, "source", MigrationPhase.FAILED, { error: "cannot unmount" });
    expect(plan()).toEqual([]);
    observed.migration(ID, "source", MigrationPhase.RELEASED);
    expect(plan()).toEqual(FINISH);
  });

  test("finishes without a source that is lost", () => {
    const { drive, plan, observed } = switched();
    drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" }));
    expect(plan()).toEqual([]);
    observed.migration(ID, "target", MigrationPhase.RUNNING);
    expect(plan()).toEqual(FINISH);
  });

  test("finishes when a source that forgot the migration reports for some time that it has no copy", () => {
    const { plan, observed } = switched();
    observed.migration(ID, "target", MigrationPhase.RUNNING);
    const late = 1_001 + RELEASE_SILENCE_MS;
    observed.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.FROZEN }]);
    expect(plan(late)).toEqual([]);
    observed.report("n1", [], false);
    expect(plan(late)).toEqual([]);
    observed.report("n1", []);
    expect(plan(2_000)).toEqual([]);
    expect(plan(late)).toEqual(FINISH);
  });

  test.each<[string, (observed: FakeObservedCluster) => void, boolean, number?]>([
    ["restored and not running yet", (v) => v.migration(ID, "target", MigrationPhase.RESTORED), false],
    [
      "running, as it reports about the migration",
      (v) => v.migration(ID, "target", MigrationPhase.RUNNING),
      true,
    ],
    [
      "running, with the migration forgotten",
      (v) => v.report("n2", [{ containerId: idOf(1), epoch: 2, state: AllocationState.RUNNING }]),
      true,
    ],
    [
      "running in an old epoch",
      (v) => v.report("n2", [{ containerId: idOf(1), epoch: 1, state: AllocationState.RUNNING }]),
      false,
    ],
    [
      "exited at once",
      (v) => v.report("n2", [{ containerId: idOf(1), epoch: 2, state: AllocationState.EXITED }]),
      true,
    ],
    [
      "failed to resume, and restarted from its image",
      (v) => {
        v.migration(ID, "target", MigrationPhase.FAILED);
        v.report("n2", [{ containerId: idOf(1), epoch: 2, state: AllocationState.RUNNING }]);
      },
      true,
    ],
    [
      "running, although it has long reported an earlier phase",
      (v) => {
        v.migration(ID, "target", MigrationPhase.RESTORED);
        v.report("n2", [{ containerId: idOf(1), epoch: 2, state: AllocationState.RUNNING }]);
      },
      true,
      1_001 + RELEASE_SILENCE_MS,
    ],
  ])("the target is %s", (_, happen, done, nowMs = 1_000) => {
    const { plan, observed } = switched();
    observed.migration(ID, "source", MigrationPhase.RELEASED);
    happen(observed);
    expect(plan(nowMs)).toEqual(done ? FINISH : []);
  });

  test("combines the figures of both hosts, and derives the blackout and the total if they are missing", () => {
    const { drive, plan, observed } = switched();
    const figuresAt = (nowMs: number): Migration["figures"] => {
      const [one] = plan(nowMs);
      return one?.$case === "migrationFinished" ? one.value.figures : undefined;
    };
    observed.migration(ID, "source", MigrationPhase.RELEASED, {
      figures: { freezeMs: 2, dumpMs: 50, memoryBytes: 9, sentBytes: 5, rounds: 1 },
    });
    observed.migration(ID, "target", MigrationPhase.RUNNING, {
      figures: { transferMs: 3, restoreMs: 40, resumeMs: 5, memoryBytes: 8 },
    });
    expect(figuresAt(1_900)).toEqual({
      verified: false,
      verifyMs: 0,
      rounds: 1,
      freezeMs: 2,
      dumpMs: 50,
      transferMs: 3,
      restoreMs: 40,
      resumeMs: 5,
      blackoutMs: 100,
      totalMs: 900,
      memoryBytes: 9,
      sentBytes: 5,
      filesystemBytes: 0,
      reusedBytes: 0,
    });
    observed.migration(ID, "source", MigrationPhase.RELEASED, { figures: { dumpMs: 50, blackoutMs: 60 } });
    observed.migration(ID, "target", MigrationPhase.RUNNING, { figures: { blackoutMs: 17, totalMs: 800 } });
    expect(figuresAt(1_900)).toMatchObject({ blackoutMs: 77, totalMs: 800, dumpMs: 50 });
    observed.migration(ID, "target", MigrationPhase.RUNNING, { figures: { restoreMs: NaN, resumeMs: -1 } });
    expect(figuresAt(1_900)).toMatchObject({ restoreMs: 0, resumeMs: 0, dumpMs: 50 });
    expect(drive.container(1).allocation?.node).toBe("n2");
  });
});

describe("the reason why a move is stalled", () => {
  const told = ({ drive, observed }: ReturnType<typeof moving>): string | undefined => {
    const migration = drive.cluster.state.migrations[ID];
    return migration === undefined ? undefined : stalledReason(drive.cluster, observed, migration);
  };
  const lose = ({ drive }: ReturnType<typeof moving>, node: string): void =>
    drive.must(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "silent" }));

  test("is absent after the switch as long as the target is there", () => {
    const all = switched();
    expect(told(all)).toBeUndefined();
    lose(all, "n1");
    expect(told(all)).toBeUndefined();
  });

  test("names a lost target, who has the frozen copy and what to do", () => {
    const all = switched();
    lose(all, "n2");
    expect(told(all)).toMatch(
      /n2 was lost \(silent\).*n1 keeps its frozen copy.*"godwit node rm --is-off n2"/,
    );
    lose(all, "n1");
    expect(told(all)).toMatch(/node n1 was lost \(silent\) too/);
  });

  test("names a lost target on which the container has run", () => {
    const all = switched();
    all.observed.migration(ID, "target", MigrationPhase.RUNNING);
    lose(all, "n2");
    expect(told(all)).toMatch(/ran there: it continues when n2 is back$/);
  });

  test("names a lost source that has to take the container back", () => {
    const all = switched();
    all.observed.migration(ID, "target", MigrationPhase.GIVEN_UP);
    lose(all, "n1");
    expect(told(all)).toMatch(/n2 could not restore web .* n1 was lost/);
  });

  test("is absent before the switch, when the move is aborted instead", () => {
    const all = moving();
    lose(all, "n2");
    expect(told(all)).toBeUndefined();
  });
});

test("a failure of the source is attributed to it even if the target reports it first", () => {
  const { plan, observed } = moving();
  const error = "the source gave up: the container ended during the move";
  observed.migration(ID, "target", MigrationPhase.FAILED, { error });
  expect(plan()).toEqual(aborted("the source n1 failed: the container ended during the move"));
});

test("the container's exit is given as the reason rather than the failure that follows from it", () => {
  const { plan, observed } = moving();
  observed.migration(ID, "target", MigrationPhase.FAILED, { error: "the source gave up" });
  observed.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.EXITED, exitCode: 7 }]);
  expect(plan()).toEqual(aborted("the container exited with code 7 during the move"));
});

test("the source gets the container back when the target gives up after the switch", () => {
  const { drive, plan, observed } = switched();
  observed.migration(ID, "target", MigrationPhase.GIVEN_UP);
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
  expect(plan()).toEqual([]);
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.READY, reason: "" }));
  expect(plan()).toEqual([
    {
      $case: "migrationReturned",
      value: { id: ID, reason: expect.stringMatching(/n2 could not/) as unknown },
    },
  ]);
});

test("the container is lost when the target gives up after the switch and the source was removed", () => {
  const { drive, plan, observed } = switched();
  observed.migration(ID, "target", MigrationPhase.GIVEN_UP);
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
  drive.must(command("nodeRemoved", { node: "n1" }));
  expect(plan()).toMatchObject([
    {
      $case: "migrationLost",
      value: { id: ID, reason: expect.stringMatching(/node n1 was removed$/) as unknown },
    },
  ]);
});

describe("when the target has another disk after the switch, and no copy any more", () => {
  const gone = (current = true): ReturnType<typeof moving> => {
    const all = switched();
    all.observed.migration(ID, "target", MigrationPhase.RESTORED);
    all.observed.report("n1", [{ containerId: idOf(1), epoch: 1, state: AllocationState.FROZEN }]);
    all.observed.report("n2", [], current);
    return all;
  };
  const RETURN = [{ $case: "migrationReturned", value: { id: ID, reason: "the container is gone from n2" } }];

  test("the source gets the container back once it reports", () => {
    const { drive, plan } = gone();
    drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
    expect(plan()).toEqual([]);
    drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.READY, reason: "" }));
    expect(plan()).toEqual(RETURN);
  });

  test("the source also gets back a container that is to be stopped, so that the move ends", () => {
    const { drive, plan } = gone();
    drive.must(
      command("containerDesiredSet", { id: idOf(1), desired: DesiredState.STOPPED, restartGeneration: 0 }),
    );
    expect(plan()).toEqual(RETURN);
  });

  test("nothing is decided while the target is lost or has not read its orders", () => {
    expect(gone(false).plan()).toEqual([]);
    const { drive, plan } = gone();
    drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "silent" }));
    expect(plan()).toEqual([]);
  });

  test("the container is lost if it has run on the target or the source was removed", () => {
    const lost = [
      {
        $case: "migrationLost",
        value: expect.objectContaining({ id: ID, reason: "the container is gone from n2" }) as unknown,
      },
    ];
    const ran = gone();
    ran.drive.observe(1, AllocationState.RUNNING);
    expect(ran.plan()).toEqual(lost);
    const alone = gone();
    alone.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
    alone.drive.must(command("nodeRemoved", { node: "n1" }));
    expect(alone.plan()).toEqual(lost);
  });

  test("nothing is decided about a container that is being removed", () => {
    const { drive, plan } = gone();
    drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
    expect(plan()).toEqual([]);
  });
});
