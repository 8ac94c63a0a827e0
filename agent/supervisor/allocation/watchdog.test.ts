import { pino } from "pino";
import { expect, onTestFinished, test, vi } from "vitest";

import { DesiredAllocation, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Step } from "../../model/next-step.ts";
import type { RecordedContainer } from "./container.ts";
import { CurrentStep } from "./current-step.ts";
import { Watchdog } from "./watchdog.ts";

function watched(status: string, kind: Step["kind"], { isClosed = false, paused = false } = {}) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const kill = vi.fn<() => void>();
  const step = new CurrentStep();
  step.begin({ kind } as Step);
  const container = {
    host: { fence: { isClosed } },
    logger: pino({ level: "silent" }),
    record: {
      epoch: 1,
      restartGeneration: 0,
      spec: ContainerSpec.create(),
      paused,
      status: { kind: status },
    },
    runtime: {
      kill,
      startStage: "fetching its image",
      cgroup: { isFreezingOrFrozen: () => true, ownMemoryBytes: () => 0 },
    },
  };
  const watchdog = new Watchdog(container as unknown as RecordedContainer, step);
  const after = (
    seconds: number,
    orders: Parameters<typeof DesiredAllocation.create>[0] = {},
  ): string | undefined => {
    const desired = DesiredAllocation.create({
      epoch: 1,
      role: Role.OWNER,
      desired: DesiredState.RUNNING,
      ...orders,
    });
    watchdog.look(desired);
    vi.advanceTimersByTime(seconds * 1_000);
    watchdog.look(desired);
    return watchdog.overdue;
  };
  return { after, kill, step };
}

const STOP = { desired: DesiredState.STOPPED };

test.each([
  ["running", "none", /frozen .* has not frozen its cgroup/],
  ["frozen", "checkpoint", /frozen .* checkpoint/],
  ["starting", "start", /starting .* fetching its image/],
  ["waking", "wake", /waking .* CRIU/],
] as const)(
  "a container that stays %s in the step %s gets a warning, and is not killed",
  (status, kind, warning) => {
    const { after, kill } = watched(status, kind);
    expect(after(20)).toBeUndefined();
    expect(after(100)).toMatch(warning);
    expect(kill).not.toHaveBeenCalled();
  },
);

test("a pause, the fence and the source of a switched move are frozen on purpose", () => {
  expect(watched("running", "none", { paused: true }).after(999)).toBeUndefined();
  expect(watched("running", "none", { isClosed: true }).after(999)).toBeUndefined();
  expect(
    watched("frozen", "none").after(999, { role: Role.SOURCE, migration: { switched: true } }),
  ).toBeUndefined();
});

test.each([
  ["frozen", "thaw"],
  ["starting", "start"],
  ["waking", "wake"],
] as const)("a stop of a container that stays %s aborts the step %s, and then kills", (status, kind) => {
  const { after, kill, step } = watched(status, kind);
  after(29, STOP);
  expect(step.signal.aborted).toBe(false);
  after(1, STOP);
  expect([step.signal.aborted, kill.mock.calls.length]).toEqual([true, 0]);
  after(5, STOP);
  expect(kill).toHaveBeenCalled();
});

test.each([
  ["running", "stop", Role.OWNER],
  ["frozen", "copy", Role.SOURCE],
] as const)("a container that is %s in the step %s is not cut short", (status, kind, role) => {
  const { after, step } = watched(status, kind);
  after(999, { ...STOP, role });
  expect(step.signal.aborted).toBe(false);
});
