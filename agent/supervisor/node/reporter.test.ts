import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { reportSubject } from "../../../proto/contract/subjects.ts";
import { MigrationPhase, MigrationReport, ReportReply } from "../../../proto/gen/godwit/v1/agent.ts";
import { NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";
import type { AgentContext } from "../agent-context.ts";
import { Blackouts } from "../../migration/blackouts.ts";
import { Distances } from "../../migration/forecast/distances.ts";
import type { Node } from "./node.ts";
import { Reporter } from "./reporter.ts";

const accepted = (reportEveryMs: number): ReportReply =>
  ReportReply.fromPartial({ accepted: true, leaseMs: 15_000, reportEveryMs });

/** The parts of a host from which a report is made. */
const hostThat = (answers: () => Promise<ReportReply>): AgentContext =>
  ({
    config: { node: "n1", dataDir: "/" },
    blackouts: new Blackouts(),
    costs: { distances: new Distances() },
    cgroups: { v2Root: undefined, container: () => ({ residentBytes: () => 0 }) },
    connection: {
      request: async (subject: string) => {
        if (subject !== reportSubject("n1")) throw new Error("no responders");
        return { data: ReportReply.encode(await answers()).finish() };
      },
    },
    images: { list: () => Promise.resolve([]) },
    kept: { load: {}, follow: () => undefined },
    volumes: { report: () => ({}), kept: { count: 0 }, hear: () => undefined },
    network: { fault: "", report: () => ({}) },
    fence: {
      armedMs: undefined,
      fault: "",
      isClosed: false,
      port: 0,
      standstills: [],
      granted: () => Promise.resolve(true),
    },
    logger: { info: () => undefined, warn: () => undefined },
  }) as unknown as AgentContext;

const node = {
  sights: () => [],
  checkpointReports: () => [],
  migrationReports: () => [],
  silentStorages: () => [],
  containers: [],
  revision: 0,
  leaderEpoch: 0,
  followAnswer: () => Promise.resolve(),
} as unknown as Node;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** Returns the time from each report to the next one, in milliseconds. */
async function gaps(answers: readonly (() => Promise<ReportReply>)[]): Promise<number[]> {
  let reports = 0;
  const host = hostThat(() => {
    reports += 1;
    return answers[reports - 1]?.() ?? Promise.resolve(accepted(0));
  });
  await using reporter = new Reporter(host, NodeInfo.fromPartial({ name: "n1" }), "i");
  reporter.start(node);
  await vi.advanceTimersByTimeAsync(0);
  const found: number[] = [];
  for (let sinceMs = 100; found.length < answers.length; sinceMs += 100) {
    const before = reports;
    await vi.advanceTimersByTimeAsync(100);
    if (reports === before) continue;
    found.push(sinceMs);
    sinceMs = 0;
  }
  return found;
}

test("a host reports as often as the leader asks, at most every second and at least thrice per lease", async () => {
  const answer = (reportEveryMs: number) => () => Promise.resolve(accepted(reportEveryMs));
  const silent = (): Promise<ReportReply> => Promise.reject(new Error("no responders"));
  expect(await gaps([answer(0), answer(4_000), answer(3_600_000), silent, answer(200)])).toEqual([
    1_000, 4_000, 5_000, 1_000, 1_000,
  ]);
});

test("a host reports a change at once", async () => {
  let reports = 0;
  const host = hostThat(() => {
    reports += 1;
    return Promise.resolve(accepted(5_000));
  });
  await using reporter = new Reporter(host, NodeInfo.fromPartial({ name: "n1" }), "i");
  reporter.start(node);
  await vi.advanceTimersByTimeAsync(100);
  expect(reports).toBe(1);
  reporter.wake();
  await vi.advanceTimersByTimeAsync(0);
  expect(reports).toBe(2);
});

test("a host that fails to make one report sends the next one as usual", async () => {
  let reports = 0;
  const host = hostThat(() => Promise.resolve(accepted((reports += 1))));
  let isBroken = true;
  const brokenOnce = Object.create(node, {
    sights: {
      value: () => {
        if (isBroken) throw new Error("EIO: i/o error, read");
        return [];
      },
    },
  }) as Node;
  await using reporter = new Reporter(host, NodeInfo.fromPartial({ name: "n1" }), "i");
  reporter.start(brokenOnce);
  await vi.advanceTimersByTimeAsync(500);
  expect(reports).toBe(0);
  isBroken = false;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(reports).toBe(1);
});

test.each([
  ["a freeze", { phase: MigrationPhase.FROZEN }, 200],
  ["progress", { bytesDone: 1 }, 200],
  ["a prepared target", { phase: MigrationPhase.READY }, 0],
  ["a complete dump", { phase: MigrationPhase.DUMPED }, 0],
  ["a restored container", { phase: MigrationPhase.RESTORED }, 0],
  ["a failure", { phase: MigrationPhase.FAILED }, 0],
  ["a request for pages", { pageSession: 1 }, 0],
])("during a move, %s (%o) is reported after %i ms", async (_, change, afterMs) => {
  const reportedAt: number[] = [];
  const host = hostThat(() => {
    reportedAt.push(performance.now());
    return Promise.resolve(accepted(0));
  });
  let migration = MigrationReport.fromPartial({ id: "m", phase: MigrationPhase.COPYING });
  await using reporter = new Reporter(host, NodeInfo.fromPartial({ name: "n1" }), "i");
  reporter.start(Object.create(node, { migrationReports: { value: () => [migration] } }) as Node);
  await vi.advanceTimersByTimeAsync(0);
  reporter.wake();
  await vi.advanceTimersByTimeAsync(0);
  migration = { ...migration, ...change };
  const changedAt = performance.now();
  reporter.wake();
  await vi.advanceTimersByTimeAsync(500);
  expect(reportedAt.slice(1)).toEqual([changedAt + afterMs]);
});

test.each([
  ["a restored container", MigrationPhase.RESTORED, 50],
  ["anything else", MigrationPhase.FAILED, 200],
])("while a report takes 200 ms, %s (%s) is reported after %i ms", async (_, phase, afterMs) => {
  const reportedAt: number[] = [];
  const host = hostThat(() => {
    reportedAt.push(performance.now());
    return new Promise((resolve) => setTimeout(resolve, 200, accepted(0)));
  });
  let migration = MigrationReport.fromPartial({ id: "m", phase: MigrationPhase.RECEIVING });
  await using reporter = new Reporter(host, NodeInfo.fromPartial({ name: "n1" }), "i");
  const beganAt = performance.now();
  reporter.start(Object.create(node, { migrationReports: { value: () => [migration] } }) as Node);
  await vi.advanceTimersByTimeAsync(50);
  migration = { ...migration, phase };
  reporter.wake();
  await vi.advanceTimersByTimeAsync(900);
  expect(reportedAt.map((at) => at - beganAt)).toEqual([0, afterMs]);
  expect(host.costs.distances.leaderMs).toBe(200);
});

test("a reporter that holds a report back closes without waiting", async () => {
  const host = hostThat(() => Promise.resolve(accepted(0)));
  host.blackouts.begin();
  const reporter = new Reporter(host, NodeInfo.fromPartial({ name: "n1" }), "i");
  reporter.start(node);
  await vi.advanceTimersByTimeAsync(0);
  reporter.wake();
  await vi.advanceTimersByTimeAsync(0);
  const closed = reporter[Symbol.asyncDispose]();
  await vi.advanceTimersByTimeAsync(0);
  expect(vi.getTimerCount()).toBe(0);
  await closed;
});
