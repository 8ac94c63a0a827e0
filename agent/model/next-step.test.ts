import fc from "fast-check";
import { describe, expect, test } from "vitest";

import { DesiredAllocation, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import {
  ContainerSpec,
  HealthState,
  Image,
  MigrationMode,
  RestartPolicy,
} from "../../proto/gen/godwit/v1/spec.ts";
import { SleepCause } from "../../proto/gen/godwit/v1/sleep.ts";
import { interruption, isLeftAlone, nextStep, type Step } from "./next-step.ts";
import type { ContainerRecord, RecordStatus, Sleep } from "./record.ts";
import type { SleeperObservation } from "./sleep-step.ts";

const init = { pid: 100, startTicks: 7 };
const running: RecordStatus = { kind: "running", init, startedAtMs: 0 };
const frozen = (sent: "no" | "maybe" | "yes", migrationId = "m1"): RecordStatus => ({
  kind: "frozen",
  init,
  startedAtMs: 0,
  migrationId,
  sent,
});
const halted = (sent: "no" | "maybe" | "yes", migrationId = "m1"): RecordStatus => ({
  kind: "halted",
  init,
  startedAtMs: 0,
  migrationId,
  sent,
});
const restoring = (stage: "receiving" | "received" | "ran" | "given-up"): RecordStatus => ({
  kind: "restoring",
  migrationId: "m1",
  stage,
});
const stopped = (exitCode: number, more: Partial<RecordStatus & { kind: "stopped" }> = {}): RecordStatus => ({
  kind: "stopped",
  exitCode,
  failed: false,
  message: "",
  startAtMs: 0,
  ...more,
});

const sleep: Sleep = {
  id: "s",
  cause: SleepCause.IDLE,
  sinceMs: 0,
  memoryBytes: 1,
  diskBytes: 1,
  needs: [],
  description: "",
};
const asleep = (sent: "no" | "maybe" | "yes", migrationId = "m1"): RecordStatus => ({
  kind: "asleep",
  sleep,
  migrationId,
  sent,
});

const record = (status: RecordStatus, more: Partial<ContainerRecord> = {}): ContainerRecord => ({
  containerId: "00000000000000aa",
  epoch: 1,
  spec: ContainerSpec.fromPartial({ name: "a", restart: RestartPolicy.ALWAYS }),
  image: Image.fromPartial({}),
  address: "10.88.0.2/16",
  mac: "02:00:00:00:00:01",
  restartGeneration: 0,
  restarts: 0,
  status,
  ...more,
});

const order = (
  role: Role,
  more: Parameters<typeof DesiredAllocation.fromPartial>[0] = {},
): DesiredAllocation =>
  DesiredAllocation.fromPartial({
    containerId: "00000000000000aa",
    epoch: 1,
    role,
    desired: DesiredState.RUNNING,
    ...more,
  });

const step = (
  desired: DesiredAllocation | undefined,
  status: RecordStatus | undefined,
  more: { record?: Partial<ContainerRecord>; failed?: string[]; nowMs?: number } = {},
): Step["kind"] =>
  nextStep(desired, {
    record: status === undefined ? undefined : record(status, more.record),
    failedMigrations: new Set(more.failed),
    nowMs: more.nowMs ?? 1_000,
  }).kind;

describe("nextStep", () => {
  const unhealthy = { health: HealthState.UNHEALTHY };
  const m1 = { migration: { id: "m1" } };
  const switched = { migration: { id: "m1", switched: true } };
  const copy = { migration: { id: "m1", copy: true } };
  const cold = { migration: { id: "m1", switched: true, mode: MigrationMode.COLD } };
  test.each<[string, Step["kind"], Step["kind"]]>([
    ["unhealthy", step(order(Role.OWNER), running, { record: unhealthy }), "give-up"],
    [
      "unhealthy, and to be kept",
      step(order(Role.OWNER), running, {
        record: { ...unhealthy, spec: ContainerSpec.create({ keepUnhealthy: true }) },
      }),
      "none",
    ],
    // A migration that was returned: the target does nothing more, and the source takes over its copy under a
    // new epoch.
    ["given up after the switch", step(order(Role.OWNER, switched), restoring("given-up")), "none"],
    ["given up, and released", step(undefined, restoring("given-up")), "remove"],
    [
      "source whose move was returned",
      step(order(Role.OWNER, { epoch: 3, inheritsEpoch: 1 }), frozen("yes")),
      "inherit",
    ],
    [
      "source whose move was returned, under its new epoch",
      step(order(Role.OWNER, { epoch: 3, inheritsEpoch: 1 }), frozen("yes"), { record: { epoch: 3 } }),
      "thaw",
    ],
    [
      "source with a copy of another epoch than the returned one",
      step(order(Role.OWNER, { epoch: 5, inheritsEpoch: 3 }), frozen("yes")),
      "remove",
    ],
    // The owner starts, stops and restarts the container.
    ["absent and wanted", step(order(Role.OWNER), undefined), "start"],
    [
      "absent after the switch that gave it to this host",
      step(order(Role.OWNER, switched), undefined),
      "none",
    ],
    [
      "absent and to be stopped",
      step(order(Role.OWNER, { desired: DesiredState.STOPPED }), undefined),
      "none",
    ],
    ["running and wanted", step(order(Role.OWNER), running), "none"],
    [
      "running and to be stopped",
      step(order(Role.OWNER, { desired: DesiredState.STOPPED }), running),
      "stop",
    ],
    ["running and to be restarted", step(order(Role.OWNER, { restartGeneration: 1 }), running), "stop"],
    ["a start that was cut off", step(order(Role.OWNER), { kind: "starting" }), "start"],
    [
      "a start that was cut off since it is to be stopped",
      step(order(Role.OWNER, { desired: DesiredState.STOPPED }), { kind: "starting" }),
      "stop",
    ],
    [
      "without the files of its checkpoint",
      step(order(Role.OWNER), stopped(127, { failed: true, isHeld: true })),
      "none",
    ],
    [
      "without them, and restarted by hand",
      step(order(Role.OWNER, { restartGeneration: 1 }), stopped(127, { failed: true, isHeld: true })),
      "start",
    ],
    ["ended and always restarted", step(order(Role.OWNER), stopped(0)), "start"],
    ["ended, but too early to restart", step(order(Role.OWNER), stopped(0, { startAtMs: 2_000 })), "wait"],
    [
      "ended, and to wait for as long as its own delay says",
      step(order(Role.OWNER), stopped(0, { startAtMs: 90_000 }), {
        record: {
          spec: ContainerSpec.fromPartial({
            restart: RestartPolicy.ALWAYS,
            backoff: { initialMs: 90_000 },
          }),
        },
      }),
      "wait",
    ],
    [
      "ended, and the clock was set back",
      step(order(Role.OWNER), stopped(0, { startAtMs: 86_400_000 })),
      "start",
    ],
    [
      "ended well and restarted on failure only",
      step(order(Role.OWNER), stopped(0), {
        record: { spec: ContainerSpec.fromPartial({ restart: RestartPolicy.ON_FAILURE }) },
      }),
      "none",
    ],
    [
      "ended and never restarted, but started by hand",
      step(order(Role.OWNER, { restartGeneration: 1 }), stopped(1), {
        record: { spec: ContainerSpec.fromPartial({ restart: RestartPolicy.NEVER }) },
      }),
      "start",
    ],
    ["not wanted here at all", step(undefined, running), "remove"],
    ["not wanted and not here", step(undefined, undefined), "none"],
    ["left over from an older epoch", step(order(Role.OWNER, { epoch: 3 }), frozen("yes")), "remove"],
    ["an order older than what runs", step(order(Role.OWNER, { epoch: 0 }), running), "none"],
    // The source of a migration.
    ["source before the target is ready", step(order(Role.SOURCE, m1), running), "none"],
    ["source told to copy", step(order(Role.SOURCE, copy), running), "copy"],
    ["source that failed to copy", step(order(Role.SOURCE, copy), running, { failed: ["m1"] }), "none"],
    ["source that has sent everything", step(order(Role.SOURCE, copy), frozen("yes")), "none"],
    ["source that may have sent everything", step(order(Role.SOURCE, copy), frozen("maybe")), "none"],
    ["source whose agent died while dumping", step(order(Role.SOURCE, copy), frozen("no")), "thaw"],
    ["source frozen for another migration", step(order(Role.SOURCE, copy), frozen("yes", "m0")), "thaw"],
    [
      "source after the switch, until the target runs",
      step(order(Role.SOURCE, switched), frozen("no")),
      "none",
    ],
    ["source after an abort", step(order(Role.OWNER), frozen("yes")), "thaw"],
    ["source after the switch", step(order(Role.RELEASED, m1), frozen("yes")), "remove"],
    ["source with nothing left", step(order(Role.RELEASED, m1), undefined), "none"],
    // The target of a migration.
    ["target", step(order(Role.TARGET, m1), undefined), "receive"],
    ["target with an older copy", step(order(Role.TARGET, { ...m1, epoch: 4 }), frozen("yes")), "remove"],
    ["target that failed", step(order(Role.TARGET, m1), restoring("received"), { failed: ["m1"] }), "none"],
    ["target after an abort", step(undefined, restoring("received")), "remove"],
    [
      "target after the switch, restarted",
      step(order(Role.OWNER, switched), restoring("received")),
      "resume",
    ],
    // A cold move: the container is stopped on the source, and only files go to the target.
    [
      "source that was stopped and cut off before it sent anything",
      step(order(Role.SOURCE, copy), halted("no")),
      "start",
    ],
    ["source stopped for another migration", step(order(Role.SOURCE, copy), halted("yes", "m0")), "start"],
    ["source stopped, all may be sent", step(order(Role.SOURCE, copy), halted("maybe")), "none"],
    ["source stopped, after the switch", step(order(Role.SOURCE, switched), halted("yes")), "none"],
    ["source stopped, after an abort", step(order(Role.OWNER), halted("yes")), "start"],
    [
      "source stopped, after an abort, and not wanted",
      step(order(Role.OWNER, { desired: DesiredState.STOPPED }), halted("yes")),
      "stop",
    ],
    ["source stopped, and released", step(order(Role.RELEASED, m1), halted("yes")), "remove"],
    ["cold target after the switch", step(order(Role.OWNER, cold), restoring("received")), "start"],
    [
      "cold target after the switch, not wanted",
      step(order(Role.OWNER, { ...cold, desired: DesiredState.STOPPED }), restoring("received")),
      "stop",
    ],
    ["cold target without its files", step(order(Role.OWNER, cold), restoring("receiving")), "remove"],
    ["restored here, but never recorded as running", step(order(Role.OWNER), restoring("ran")), "start"],
    [
      "restored here, and its host was off meanwhile",
      step(order(Role.OWNER), restoring("received")),
      "start",
    ],
    [
      "restored here, and to be stopped",
      step(order(Role.OWNER, { desired: DesiredState.STOPPED }), restoring("ran")),
      "stop",
    ],
    [
      "half restored from a checkpoint",
      step(order(Role.OWNER, { restore: { checkpointId: "c1" } }), restoring("ran")),
      "remove",
    ],
    ["target that never got the image", step(order(Role.OWNER, switched), restoring("receiving")), "remove"],
  ])("%s: %s", (_, actual, expected) => {
    expect(actual).toBe(expected);
  });

  test("thaws a frozen copy that may have been sent completely only if this host is the owner", () => {
    fc.assert(
      fc.property(
        fc.constantFrom(Role.SOURCE, Role.TARGET, Role.RELEASED, Role.OWNER),
        fc.constantFrom("maybe" as const, "yes" as const),
        fc.boolean(),
        fc.boolean(),
        fc.integer({ min: 1, max: 3 }),
        (role, sent, copying, failed, epoch) => {
          const kind = step(order(role, { epoch, migration: { id: "m1", copy: copying } }), frozen(sent), {
            failed: failed ? ["m1"] : [],
          });
          if (kind === "thaw") expect([role, epoch]).toEqual([Role.OWNER, 1]);
          expect(kind).not.toBe("start");
        },
      ),
    );
  });
});

describe("interruption", () => {
  const receive: Step = { kind: "receive", migrationId: "m1" };
  test.each<[string, DesiredAllocation | undefined, string]>([
    ["still the target", order(Role.TARGET, { migration: { id: "m1" } }), "none"],
    ["the switch", order(Role.OWNER, { migration: { id: "m1", switched: true } }), "commit"],
    ["an abort", undefined, "abort"],
    ["another migration", order(Role.TARGET, { migration: { id: "m2" } }), "abort"],
  ])("of receiving: %s", (_, desired, expected) => {
    expect(interruption(receive, desired)).toBe(expected);
  });

  test.each<[string, DesiredAllocation | undefined, string]>([
    ["the end of its migration", order(Role.OWNER), "none"],
    ["the next migration", order(Role.SOURCE, { migration: { id: "m2" } }), "none"],
    ["its removal", undefined, "abort"],
    [
      "its return from the source that it went back to",
      order(Role.TARGET, { migration: { id: "m2" } }),
      "abort",
    ],
  ])("of restoring after the switch: %s", (_, desired, expected) => {
    expect(interruption({ kind: "resume", migrationId: "m1" }, desired)).toBe(expected);
  });
});

describe("a container is left alone", () => {
  const look = (desired: DesiredAllocation | undefined, status: RecordStatus = running): boolean =>
    isLeftAlone(desired, { record: record(status), failedMigrations: new Set(), nowMs: 0 });
  const owner = (more = {}) => order(Role.OWNER, { desired: DesiredState.RUNNING, ...more });

  test("when it runs as ordered, even while it is frozen for a rehearsal", () => {
    expect(look(owner())).toBe(true);
    expect(look(owner(), frozen("no", "rehearsal"))).toBe(true);
  });

  test.each<[string, DesiredAllocation | undefined]>([
    ["not wanted here", undefined],
    ["to be stopped", order(Role.OWNER, { desired: DesiredState.STOPPED })],
    ["to be restarted", owner({ restartGeneration: 1 })],
    ["about to move", owner({ migration: { id: "m1" } })],
    ["about to be checkpointed", owner({ checkpoint: { id: "c1" } })],
    ["only the source of a move", order(Role.SOURCE, { migration: { id: "m1" } })],
  ])("but not when it is %s", (_, desired) => {
    expect(look(desired)).toBe(false);
  });

  test("but not when some of its memory is still on its source host", () => {
    expect(look(owner(), { ...running, following: { migrationId: "m1", from: "n1" } })).toBe(false);
  });
});

test("a paused container is neither checkpointed, rehearsed nor given up, and a kill cuts a stop short", () => {
  const paused = order(Role.OWNER, { paused: true, checkpoint: { id: "c1" } });
  const held = { record: { paused: true, health: HealthState.UNHEALTHY } };
  expect(step(paused, running)).toBe("pause");
  expect(step(paused, running, held)).toBe("none");
  expect(step(order(Role.OWNER), running, held)).toBe("unpause");
  expect(step(order(Role.SOURCE, { migration: { id: "m1", copy: true } }), running, held)).toBe("unpause");
  const observed = {
    record: record(running, { paused: true }),
    failedMigrations: new Set<string>(),
    nowMs: 0,
  };
  expect(isLeftAlone(order(Role.OWNER, { paused: true }), observed)).toBe(false);
  const stop = order(Role.OWNER, { desired: DesiredState.STOPPED });
  expect(step(stop, running, held)).toBe("stop");
  expect([stop, { ...stop, kill: true }].map((one) => interruption({ kind: "stop" }, one))).toEqual([
    "none",
    "abort",
  ]);
});

describe("a sleeper that moves", () => {
  const waitedLong = { isCalled: true, calledForMs: 2_000 };
  const stepOf = (
    status: RecordStatus,
    sleeper: Partial<SleeperObservation> = {},
    {
      copy = true,
      hasFailed = false,
      switched = false,
      role = Role.SOURCE,
    }: Partial<Record<"copy" | "hasFailed" | "switched", boolean> & { role: Role }> = {},
  ): Step["kind"] =>
    nextStep(
      order(role, {
        sleep: {},
        migration: { id: "m1", mode: MigrationMode.COLD, asleep: true, copy, switched },
      }),
      {
        record: record(status),
        failedMigrations: new Set(hasFailed ? ["m1"] : []),
        sleeper: {
          isCalled: false,
          calledForMs: 0,
          isListening: true,
          hasRoom: () => true,
          againAtMs: undefined,
          ...sleeper,
        },
        nowMs: 0,
      },
    ).kind;

  test("is copied once, when the target is ready", () => {
    expect(stepOf(asleep("no"), {}, { copy: false })).toBe("none");
    expect(stepOf(asleep("no"))).toBe("copy");
    expect(stepOf(asleep("no"), {}, { hasFailed: true })).toBe("none");
    expect(stepOf(asleep("yes"))).toBe("none");
  });

  test("wakes on its source only if that has room, and the caller has waited or the move has failed", () => {
    expect(stepOf(asleep("no"), { isCalled: true })).toBe("copy");
    expect(stepOf(asleep("no"), { isCalled: true }, { hasFailed: true })).toBe("wake");
    expect(stepOf(asleep("no"), waitedLong)).toBe("wake");
    expect(stepOf(asleep("no"), { ...waitedLong, hasRoom: () => false })).toBe("copy");
  });

  test.each(["maybe", "yes"] as const)(
    "neither wakes nor listens on its source when `sent` is %s",
    (sent) => {
      for (const hasFailed of [false, true])
        expect(stepOf(asleep(sent), { ...waitedLong, isListening: false }, { hasFailed })).toBe("none");
    },
  );

  test("listens again if it was sent in an earlier move", () => {
    expect(stepOf(asleep("yes", "m0"), waitedLong)).toBe("listen");
  });

  test("is never started from its files or removed on a target that owns it", () => {
    const received: RecordStatus = { kind: "restoring", migrationId: "m1", stage: "received", sleep };
    expect(stepOf(received, {}, { role: Role.OWNER, switched: true })).toBe("settle-asleep");
    expect(step(order(Role.OWNER), received)).toBe("settle-asleep");
  });
});
