/** Tests that a container which never finishes leaves the others their share of the agent. */

import { setTimeout as delay } from "node:timers/promises";
import { pino } from "pino";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { ContainerSpec } from "../proto/gen/godwit/v1/spec.ts";
import { WatchedPaths } from "./criu/watches.ts";
import { ForecastTurns } from "./migration/sampling/forecast-turns.ts";
import { Inspector } from "./migration/preflight/inspector.ts";
import { type RehearsableContainer, Rehearser } from "./migration/rehearsal/rehearser.ts";
import { StreamHost } from "./stream/stream-host.ts";
import { GoingDown } from "./supervisor/node/going-down.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const logger = pino({ level: "silent" });

test("streams give way to endless and overlapping blackouts for ten seconds, and then to the next one again", () => {
  using host = new StreamHost({ address: "127.0.0.1", directPort: 0, logger, nats: undefined as never });
  const told: boolean[] = [];
  host.watchBlackouts(() => told.push(host.hasBlackout));
  {
    using _first = host.beginBlackout();
    vi.advanceTimersByTime(9_000);
    using _second = host.beginBlackout();
    expect(told).toEqual([true]);
    vi.advanceTimersByTime(1_000);
    expect(told).toEqual([true, false]);
  }
  host.beginBlackout()[Symbol.dispose]();
  expect(told).toEqual([true, false, true, false]);
});

test("a tenant uses up only its own forecasts", () => {
  const turns = new ForecastTurns();
  const taken = ["a", undefined].flatMap((tenant) => Array.from({ length: 8 }, () => turns.take(tenant)));
  expect(() => turns.take("a")).toThrow(/too many/);
  vi.advanceTimersByTime(40_000);
  for (const turn of taken) turn[Symbol.dispose]();
  expect(() => turns.take("a")).toThrow(/used up/);
  for (const tenant of ["b", undefined]) expect(() => turns.take(tenant)).not.toThrow();
  vi.advanceTimersByTime(81_000);
  expect(() => turns.take("a")).not.toThrow();
});

test.each(["restarts", "is replaced"])(
  "a container that %s all the time does not get all inspections",
  async (how) => {
    vi.useRealTimers().useFakeTimers({ toFake: ["performance"] });
    const slowly = (): never => {
      vi.advanceTimersByTime(30_000);
      throw new Error("it has taken long");
    };
    const [pids, watchedPaths] = [vi.fn<() => never>(slowly), new WatchedPaths()];
    let starts = 0;
    const containers = () => [
      {
        id: how === "restarts" ? "restless" : String(starts),
        initPid: (starts += 1),
        pids: slowly,
        watchedPaths,
      },
      { id: "quiet", initPid: 1, pids, watchedPaths },
    ];
    await using inspector = new Inspector({ containers, changed: () => undefined, logger });
    inspector.start();
    while (pids.mock.calls.length < 2 && starts < 10) await delay(50);
    expect(pids).toHaveBeenCalledTimes(2);
  },
);

test("a host that is never calm still rehearses now and then", async () => {
  vi.useRealTimers().useFakeTimers({ toFake: ["performance"] });
  const rehearse = vi.fn<RehearsableContainer["rehearse"]>(() =>
    Promise.resolve({ kind: "passed", standstillMs: 1 }),
  );
  const containers = () => [{ dueAtMs: 0, isPromising: true, cpuUsageUsec: () => 0, rehearse }];
  await using rehearser = new Rehearser({ containers, isCalm: () => false, logger });
  rehearser.start();
  vi.advanceTimersByTime(121_000);
  await expect.poll(() => rehearse, { timeout: 15_000 }).toHaveBeenCalledOnce();
});

test("a tenant's endless saves leave the others time for theirs when the host goes down", () => {
  const containers = ["a", "a", "a", "b"].map((project) => {
    const lastSteps = {
      isOpen: true,
      isSaving: false,
      interrupt: () => undefined,
      save: (): void => void Object.assign(lastSteps, { isOpen: false, isSaving: true }),
    };
    return {
      lastSteps,
      record: {
        spec: ContainerSpec.create({ project, sandbox: { isolated: true } }),
        status: { kind: "running", init: {} },
      },
    };
  });
  const down = new GoingDown({ fence: {} } as never, { containers, findingsOf: () => undefined } as never);
  const savingAfter = (ms: number): boolean[] => {
    vi.advanceTimersByTime(ms);
    down.goDown({ goneAtMs: Infinity, totalMs: 300_000 });
    return containers.map(({ lastSteps }) => lastSteps.isSaving);
  };
  expect(savingAfter(0)).toEqual([true, true, false, false]);
  expect(savingAfter(15_001)).toEqual([true, true, false, true]);
});
