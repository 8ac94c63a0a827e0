import { describe, expect, test } from "vitest";

import { DesiredAllocation, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { SleepCause } from "../../proto/gen/godwit/v1/sleep.ts";
import { ContainerSpec, Image } from "../../proto/gen/godwit/v1/spec.ts";
import type { ErrorCode } from "../../shared/error.ts";
import { interruption, nextStep } from "./next-step.ts";
import type { ContainerRecord, RecordStatus, Sleep } from "./record.ts";
import { afterFailedWake, type SleeperObservation, type WakeFailures, whyNoSleep } from "./sleep-step.ts";

type Orders = Parameters<typeof DesiredAllocation.fromPartial>[0];

const NOW_MS = 1_000;
const SLEEP: Sleep = {
  id: "s",
  cause: SleepCause.IDLE,
  sinceMs: 0,
  memoryBytes: 1,
  diskBytes: 1,
  needs: [],
  description: "",
};
const ASLEEP: RecordStatus = { kind: "asleep", sleep: SLEEP, sent: "no" };
const RUNNING: RecordStatus = { kind: "running", init: { pid: 1, startTicks: 1 }, startedAtMs: 0 };
const STOP: Orders = { desired: DesiredState.STOPPED };

const ordersOf = (given: Orders): DesiredAllocation =>
  DesiredAllocation.fromPartial({
    epoch: 1,
    role: Role.OWNER,
    desired: DesiredState.RUNNING,
    sleep: {},
    ...given,
  });

const recordOf = (status: RecordStatus, given: Partial<ContainerRecord> = {}): ContainerRecord => ({
  ...{ containerId: "c", epoch: 1, address: "", mac: "", restartGeneration: 0, restarts: 0, status },
  ...{ spec: ContainerSpec.fromPartial({}), image: Image.fromPartial({}), ...given },
});

function stepOf(orders: Orders, seen: Partial<SleeperObservation>, status: RecordStatus = ASLEEP): string {
  const sleeper = {
    isCalled: false,
    calledForMs: 0,
    isListening: true,
    hasRoom: () => true,
    againAtMs: undefined,
    ...seen,
  };
  return nextStep(ordersOf(orders), {
    record: recordOf(status),
    failedMigrations: new Set(),
    sleeper,
    nowMs: NOW_MS,
  }).kind;
}

test("a paused container neither wakes nor starts again by itself", () => {
  const ended: RecordStatus = { kind: "stopped", exitCode: 137, failed: true, message: "", startAtMs: 0 };
  const steps = (paused: boolean) =>
    [ASLEEP, ended].map((one) => stepOf({ paused }, { isCalled: true }, one));
  expect([steps(true), steps(false)]).toEqual([
    ["none", "none"],
    ["wake", "start"],
  ]);
});

describe("the next step of a sleeper on its own host", () => {
  const CALLED = { isCalled: true };
  const FULL = { hasRoom: () => false };

  test.each<[string, Orders, Partial<SleeperObservation>, string]>([
    ["nobody wants it", {}, {}, "none"],
    ["it is off the network", {}, { isListening: false }, "listen"],
    ["it is called", {}, CALLED, "wake"],
    ["it is called, and the host is full", {}, { ...CALLED, ...FULL }, "none"],
    ["it is called, and the log may still give it back", { sleep: { held: true } }, CALLED, "none"],
    ["it is called, and there is no key", { sleep: undefined }, CALLED, "none"],
    ["a wake has just failed", {}, { ...CALLED, againAtMs: NOW_MS + 1 }, "wait"],
    [
      "a wake has just failed, and removed its link",
      {},
      { ...CALLED, againAtMs: NOW_MS + 1, isListening: false },
      "listen",
    ],
    ["a wake has failed a while ago", {}, { ...CALLED, againAtMs: NOW_MS }, "wake"],
    ["it is to get its stop signal", STOP, {}, "wake"],
    ["it is to be restarted", { restartGeneration: 1 }, {}, "wake"],
    ["it is to be killed", { ...STOP, kill: true }, {}, "stop"],
    ["it is to stop, and the host is full", STOP, FULL, "stop"],
    ["it is to stop, and could not be woken", STOP, { againAtMs: 0 }, "stop"],
    ["the cluster has gone on without it", { epoch: 2 }, CALLED, "remove"],
  ])("%s", (_, orders, seen, expected) => {
    expect(stepOf(orders, seen)).toBe(expected);
  });

  test("a target may have its files, so it wakes only after the log has called that move off", () => {
    const sent: RecordStatus = { ...ASLEEP, migrationId: "m", sent: "maybe" };
    const moving: Orders = { role: Role.SOURCE, migration: { id: "m", asleep: true, copy: true } };
    expect(stepOf(moving, { ...CALLED, calledForMs: 60_000 }, sent)).toBe("none");
    expect(stepOf({}, CALLED, sent)).toBe("listen");
  });

  test("an interrupted wake is looked into before the container is stopped or moved", () => {
    for (const orders of [{}, STOP, { role: Role.SOURCE }])
      expect(stepOf(orders, {}, { kind: "waking", sleep: SLEEP })).toBe("wake");
  });

  test("only a kill or the loss of the container ends a wake", () => {
    const changes = [{}, STOP, { ...STOP, kill: true }, { role: Role.RELEASED }];
    const effects = changes.map((orders) => interruption({ kind: "wake" }, ordersOf(orders)));
    expect(effects).toEqual(["none", "none", "abort", "abort"]);
  });
});

const SHARING = { spec: ContainerSpec.fromPartial({ volumes: [{ name: "v", path: "/v", shared: true }] }) };

test.each<[Orders, Partial<ContainerRecord>, onRequest: RegExp, atShutdown: RegExp]>([
  [{}, {}, /^$/, /^$/],
  [{ sleep: undefined }, {}, /not sent the key/, /not sent the key/],
  [{ epoch: 2 }, {}, /not on this host/, /not on this host/],
  [{ role: Role.SOURCE, migration: {} }, {}, /moved/, /^$/],
  [{ role: Role.SOURCE, migration: { switched: true } }, {}, /moved/, /moved/],
  [STOP, {}, /stopped/, /stopped/],
  [{ paused: true }, {}, /paused/, /^$/],
  [{}, SHARING, /^$/, /shared volume/],
])("what keeps a container awake: %j", (orders, record, onRequest, atShutdown) => {
  const why = (cause: SleepCause): string =>
    whyNoSleep(ordersOf(orders), recordOf(RUNNING, record), cause) ?? "";
  expect(why(SleepCause.REQUEST)).toMatch(onRequest);
  expect(why(SleepCause.SHUTDOWN)).toMatch(atShutdown);
});

test.each<[ErrorCode, number[]]>([
  ["corrupt", []],
  ["internal", [250, 1_000, 4_000, 10_000]],
  ["refused", [250, 1_000, 4_000, 10_000]],
  ["exhausted", [250, 1_000, 4_000, 10_000, 10_000, 10_000, 10_000]],
  ["unavailable", [250, 1_000, 4_000, 10_000, 10_000, 10_000, 10_000]],
])("the delays of the first seven retries of a wake that fails as %s", (code, expected) => {
  const delays: number[] = [];
  let failures: WakeFailures = { all: 0, counted: 0 };
  for (
    let next = afterFailedWake(failures, code);
    next !== undefined && delays.length < 7;
    next = afterFailedWake(failures, code)
  ) {
    delays.push(next.delayMs);
    failures = next;
  }
  expect(delays).toEqual(expected);
});
