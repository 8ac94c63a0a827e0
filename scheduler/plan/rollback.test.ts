/** Tests that no container goes back in time by itself, and that failovers say what they have lost. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { LeavingNotice, ShutdownKind } from "../../proto/gen/godwit/v1/leaving.ts";
import { AllocationState, type Command, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import {
  type ContainerSpec,
  FailoverPolicy,
  HealthState,
  RestartPolicy,
} from "../../proto/gen/godwit/v1/spec.ts";
import { eventsOf } from "../operations/events.ts";
import { lossWarnings } from "../state/rules/losses.ts";
import { checkpointDueAtMs } from "../state/checkpoint-schedule.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { checkpointWarnings } from "./checkpoint-warnings.ts";
import { command } from "../state/command.ts";
import { whyOf } from "./movable.ts";
import { PlannedUse } from "./placement/choose-node.ts";
import { planPlacements } from "./placement/unplaced.ts";
import { WaitingRoom } from "./placement/waiting-room.ts";
import { strandingOf } from "./stranded.ts";
import { commandDuringUpgrade } from "../state/upgrade.ts";

const WEB = idOf(1);
const MINUTE_MS = 60_000;
const DAY_MS = 1_440 * MINUTE_MS;
const PERIODIC = { checkpointEverySeconds: 60 };
const AUTO = { failover: FailoverPolicy.AUTO, failoverSaid: true };

/** The container web runs on n1. */
class Scene {
  readonly drive = new Drive("n1", "n2", "n3", "n4");
  readonly seen = new FakeObservedCluster();
  readonly events: string[] = [];
  readonly #room = new WaitingRoom();
  readonly #isUpgrading: boolean;
  #ids = 50;

  constructor(spec: Partial<ContainerSpec> = {}, isUpgrading = false) {
    this.#isUpgrading = isUpgrading;
    this.drive.run(1, "web", "n1", spec);
  }

  get web() {
    return this.drive.container(1);
  }
  get losses(): string[] {
    return lossWarnings(this.drive.cluster).map(({ text }) => text);
  }
  get overdue(): string[] {
    return checkpointWarnings(this.drive.cluster, this.seen, this.drive.atMs).map(({ text }) => text);
  }

  must(given: Command): void {
    const one = this.#isUpgrading ? commandDuringUpgrade(given) : given;
    this.events.push(...eventsOf(this.drive.cluster, one).map(({ message }) => message));
    this.drive.must(one);
  }
  pass(ms: number): void {
    this.drive.atMs += ms;
  }
  begin(reason = "periodic"): string {
    const id = idOf((this.#ids += 1));
    const { epoch = 0, node } = this.web.allocation ?? {};
    const keepers = ["n2", "n3"].filter((one) => one !== node);
    this.must(
      command("checkpointStarted", {
        id,
        containerId: WEB,
        epoch,
        keepers,
        key: Buffer.alloc(32),
        reason,
        baseId: "",
        restartGeneration: this.web.restartGeneration,
      }),
    );
    return id;
  }
  checkpoint(reason = "periodic"): string {
    const id = this.begin(reason);
    this.must(
      command("checkpointStored", {
        id,
        baseId: "",
        sizeBytes: 1,
        memoryBytes: 1,
        blackoutMs: 1,
        wholeBytes: 1,
      }),
    );
    return id;
  }
  /** Loses the container's node, which has been silent for this long. */
  lose(silentMs = 0): void {
    const node = this.web.allocation?.node ?? "";
    this.must(command("nodeFenceSet", { node, fenceMs: 6_000, fault: "" }));
    this.pass(silentMs);
    this.must(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "", silentMs }));
    this.must(command("nodeFenced", { node }));
  }
  /** Plans a round, and returns "waits", "image" or the id of the checkpoint with which the container goes on. */
  fate(): string {
    const { atMs: nowMs, cluster } = this.drive;
    const { epoch } = this.web.allocation ?? {};
    const planning = { planned: new PlannedUse(cluster), room: this.#room, nowMs };
    for (const one of planPlacements(cluster, this.seen, planning)) this.must(one);
    return this.web.allocation?.epoch === epoch ? "waits" : (this.web.allocation?.restoreFrom ?? "image");
  }
}

describe("a failover", () => {
  test("restores a checkpoint only if that was on schedule when the node fell silent", () => {
    const span = fc.integer({ min: 0, max: 100 * DAY_MS });
    fc.assert(
      fc.property(
        fc.record({
          every: fc.constantFrom(0, 5, 60, 86_400),
          reason: fc.constantFrom("periodic", "operator"),
          // By how much the next checkpoint is overdue; the limit lies between the two ranges.
          lateMs: fc.oneof(
            fc.integer({ min: -4_000, max: 20_000 }),
            span.map((ms) => ms + MINUTE_MS),
          ),
          ...{ silentMs: span, waitMs: span, isAuto: fc.boolean(), isRemoved: fc.boolean() },
        }),
        ({ every, isAuto, isRemoved, lateMs, reason, silentMs, waitMs }) => {
          const scene = new Scene({ checkpointEverySeconds: every, ...(isAuto && AUTO) });
          const id = scene.checkpoint(reason);
          scene.pass(Math.max(0, every * 1_000 + lateMs));
          const isOnSchedule = every > 0 && lateMs < MINUTE_MS;
          expect(scene.overdue).toHaveLength(every > 0 && !isOnSchedule ? 1 : 0);
          scene.lose(silentMs);
          scene.pass(waitMs);
          if (isRemoved) scene.must(command("nodeRemoved", { node: "n1" }));
          expect(scene.fate()).toBe(isOnSchedule ? id : isAuto ? "image" : "waits");
        },
      ),
    );
  });

  test("never brings back the settings from before a restart", () => {
    const scene = new Scene(PERIODIC);
    scene.checkpoint();
    scene.must(
      command("containerDesiredSet", { id: WEB, desired: DesiredState.RUNNING, restartGeneration: 1 }),
    );
    expect(checkpointDueAtMs(scene.drive.cluster, scene.web)).toBeLessThanOrEqual(scene.drive.atMs);
    scene.lose();
    expect(scene.fate()).toBe("waits");
  });

  test.each([{}, PERIODIC, AUTO])(
    "never runs a paused container with %j when its node is removed",
    (spec) => {
      const scene = new Scene(spec);
      scene.checkpoint();
      scene.must(command("containerPauseSet", { id: WEB, paused: true }));
      scene.lose();
      scene.must(command("nodeRemoved", { node: "n1", stopsOneShots: true }));
      scene.fate();
      expect(scene.web.desired).toBe(DesiredState.STOPPED);
    },
  );

  test.each([
    [0, true],
    [DAY_MS, false],
  ])("goes by the present time during an upgrade: %i ms", (ageMs, isRestored) => {
    const scene = new Scene(PERIODIC, true);
    const id = scene.checkpoint();
    scene.pass(ageMs);
    scene.lose();
    expect([scene.fate(), scene.drive.cluster.state.losses[WEB]]).toEqual([
      isRestored ? id : "waits",
      undefined,
    ]);
  });

  test("restores a checkpoint from before a move, but none from before the files were replaced", () => {
    const moved = new Scene(PERIODIC);
    const id = moved.checkpoint();
    moved.drive.startMove(7, 1, "n4");
    moved.must(command("migrationSwitched", { id: idOf(7) }));
    moved.must(command("migrationFinished", { id: idOf(7), figures: undefined }));
    moved.lose();
    expect(moved.fate()).toBe(id);

    const replaced = new Scene(PERIODIC);
    replaced.checkpoint();
    replaced.lose();
    replaced.must(command("dataGivenUp", { containerId: WEB, epoch: 1 }));
    expect([replaced.fate(), replaced.losses]).toEqual(["image", []]);
    replaced.drive.observe(1, AllocationState.RUNNING);
    expect(checkpointDueAtMs(replaced.drive.cluster, replaced.web)).toBeLessThanOrEqual(replaced.drive.atMs);
    replaced.lose();
    expect(replaced.fate()).toBe("waits");
  });

  test("says why a stopped container with a checkpoint has no node after its own was removed", () => {
    const scene = new Scene();
    const id = scene.checkpoint("operator");
    scene.must(
      command("containerDesiredSet", { id: WEB, desired: DesiredState.STOPPED, restartGeneration: 0 }),
    );
    scene.lose();
    scene.must(command("nodeRemoved", { node: "n1" }));
    expect([scene.fate(), scene.web.placementFailure]).toEqual(["waits", expect.stringContaining(id)]);
    scene.must(command("checkpointRemoved", { id }));
    expect(scene.fate()).toBe("image");
  });

  test.each([true, false])("restores a notice's checkpoint only while the notice holds: %s", (holds) => {
    const scene = new Scene();
    const leaving = { node: "n1", id: idOf(9) };
    scene.must(
      command("leavingStarted", {
        ...leaving,
        goneAtMs: scene.drive.atMs + MINUTE_MS,
        shutdown: ShutdownKind.UNSPECIFIED,
        notice: LeavingNotice.create(),
      }),
    );
    const id = scene.checkpoint("leaving");
    if (!holds) scene.must(command("leavingEnded", { ...leaving, cancelled: true }));
    scene.pass(MINUTE_MS);
    scene.lose();
    expect(scene.fate()).toBe(holds ? id : "waits");
  });

  test.each([{}, { restart: RestartPolicy.NEVER }])(
    "leaves any other checkpoint to an operator: %o",
    (spec) => {
      const scene = new Scene(spec);
      const checkpointId = scene.checkpoint("operator");
      scene.lose();
      expect(scene.fate()).toBe("waits");
      if (!("restart" in spec))
        expect(strandingOf(scene.drive.cluster, scene.web)?.reason).toContain(
          `"godwit checkpoint restore ${checkpointId}"`,
        );
      scene.must(
        command("containerRestored", {
          containerId: WEB,
          checkpointId,
          node: "n2",
          epoch: 2,
          leavesLostNode: true,
        }),
      );
      // The request holds when that node is lost before the restore.
      scene.lose();
      expect(scene.fate()).toBe("restart" in spec ? "waits" : checkpointId);
    },
  );
});

test("checkpoints that keep failing are tried again ever less often, and are a warning", () => {
  const scene = new Scene({ checkpointEverySeconds: 3_600 });
  scene.checkpoint();
  const waits = Array.from({ length: 11 }, () => {
    const waitMs = checkpointDueAtMs(scene.drive.cluster, scene.web) - scene.drive.atMs;
    scene.pass(waitMs);
    scene.must(command("checkpointFailed", { id: scene.begin(), error: "a session of exec is open" }));
    return Math.round(waitMs / 15_000);
  });
  expect(waits).toEqual([240, 1, 1, 2, 4, 8, 16, 32, 64, 128, 240]);
  expect(scene.overdue.join()).toMatch(
    /^container web gets no checkpoints.*waits if n1 is lost: a session of exec/,
  );
  scene.checkpoint();
  expect(scene.overdue).toEqual([]);
});

test("the event, status and why say what each failover has lost, until that is acknowledged", () => {
  const scene = new Scene({ ...PERIODIC, ...AUTO });
  const said = (): string[] => {
    const { history } = whyOf(scene.drive.cluster, scene.seen, scene.web);
    return [scene.losses.join(), history.map(({ text }) => text).join()];
  };
  scene.checkpoint();
  scene.pass(20_000);
  scene.lose(6_000);
  scene.fate();
  const first = /lost its connections and all that it did after \S+ \(20 s before n1 fell silent\)/;
  for (const text of [...said(), scene.events.at(-1)]) expect(text).toMatch(first);
  const untilMs = scene.drive.cluster.state.losses[WEB]?.list[0]?.atMs ?? 0;

  const { epoch = 0, node = "" } = scene.web.allocation ?? {};
  const message = "restarted from its image: checkpoint c could not be restored: damaged";
  scene.must(
    command("allocationObserved", {
      containerId: WEB,
      node,
      epoch,
      state: AllocationState.FAILED,
      exitCode: 127,
      restarts: 0,
      message,
      health: HealthState.UNSPECIFIED,
    }),
  );
  for (const text of said()) expect(text).toContain(`; then it was ${message}`);

  scene.drive.observe(1, AllocationState.RUNNING);
  scene.pass(DAY_MS);
  scene.lose();
  expect(scene.fate()).toBe("image");
  expect(scene.losses).toHaveLength(2);
  scene.must(command("lossesAcknowledged", { containers: [{ id: WEB, untilMs }] }));
  for (const text of said()) {
    expect(text).not.toMatch(first);
    expect(text).toContain("lost its memory and its own files");
  }
  scene.must(command("lossesAcknowledged", { containers: [{ id: WEB, untilMs: scene.drive.atMs }] }));
  expect(scene.losses).toEqual([]);
});
