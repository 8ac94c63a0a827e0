import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { BOOT_GRACE_MS } from "../../proto/contract/leaving.ts";
import { ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import { LeavingStage, type LeavingTerms, ShutdownKind } from "../../proto/gen/godwit/v1/leaving.ts";
import { HostLeaving, type LeavingMemo } from "./host-leaving.ts";

const REBOOT = { kind: ShutdownKind.REBOOT, isControl: false };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

class Host {
  memo: LeavingMemo | undefined;
  memoryBytes = 0;
  stopping = {};
  isGoingDown = false;
  isEmpty = false;
  leaving = this.startAgent();

  startAgent(incarnation = "boot-1"): HostLeaving {
    this.isGoingDown = false;
    return (this.leaving = new HostLeaving({
      incarnation,
      memo: { read: () => this.memo, write: (memo) => void (this.memo = memo) },
      changed: () => undefined,
      logger: { info: () => undefined },
      containers: {
        running: () => ({ containers: 2, memoryBytes: this.memoryBytes, ...this.stopping }),
        goDown: () => {
          this.isGoingDown = true;
          return this.isEmpty;
        },
        stayUp: () => void (this.isGoingDown = false),
      },
    }));
  }
  hear(terms?: Partial<LeavingTerms>, shutdownDeadlineSeconds = 100): void {
    const leaving = terms && { leftMs: this.leaving.leftMs, totalMs: 100_000, ...terms };
    this.leaving.hear(ReportReply.create({ leaving, shutdownDeadlineSeconds }), performance.now());
  }
  secondsUntilSaving(hasLeader: boolean): number {
    let seconds = 0;
    for (; !this.isGoingDown; seconds += 1) {
      if (hasLeader) this.hear({});
      vi.advanceTimersByTime(1_000);
    }
    return seconds;
  }
}

test.each([
  [true, 0, 96],
  [true, 2e9, 76],
  [true, 1e12, 50],
  [false, 0, 12],
])(
  "with a leader (%s) and %d bytes, a shutdown of 100 s begins to save after %d s",
  (hasLeader, bytes, seconds) => {
    const host = new Host();
    host.memoryBytes = bytes;
    host.hear();
    host.leaving.shutDown(REBOOT);
    expect(host.secondsUntilSaving(hasLeader)).toBe(seconds);
  },
);

test.each([
  [20_000, false, 75],
  [70_000, false, 50],
  [70_000, true, 25],
])(
  "with a grace period of %d ms, and nothing to move (%s), it begins to stop after %d s",
  (graceMs, areFixed, seconds) => {
    const host = new Host();
    host.stopping = { graceMs, areFixed };
    host.hear();
    host.leaving.shutDown(REBOOT);
    expect(host.secondsUntilSaving(true)).toBe(seconds);
  },
);

test("a shutdown goes on when all is saved and the leader agrees or is gone, and at the deadline in any case", () => {
  const host = new Host();
  host.hear();
  host.leaving.shutDown(REBOOT);
  host.hear({ isDrained: true, mayGo: true });
  expect([host.isGoingDown, host.leaving.mayGo]).toEqual([true, false]);
  host.isEmpty = true;
  host.hear({ isDrained: true });
  expect(host.leaving.mayGo).toBe(false);
  vi.advanceTimersByTime(5_000);
  expect(host.leaving.mayGo).toBe(true);
  host.isEmpty = false;
  vi.advanceTimersByTime(95_000);
  expect([host.leaving.isSaved, host.leaving.mayGo]).toEqual([false, true]);
});

test("a shutdown does nothing while the setting is off", () => {
  const host = new Host();
  host.hear(undefined, 0);
  expect([host.leaving.shutDown(REBOOT), host.leaving.report()]).toEqual([false, {}]);
});

test("the next agent continues a shutdown after a crash, and not after a stop", () => {
  const host = new Host();
  host.leaving.shutDown(REBOOT);
  host.hear({ isDrained: true });
  vi.clearAllTimers();
  expect(host.startAgent().report().leaving).toMatchObject({
    stage: LeavingStage.SAVING,
    shutdown: REBOOT.kind,
  });
  expect(host.isGoingDown).toBe(true);
  host.leaving[Symbol.dispose]();
  expect(host.startAgent().report()).toEqual({ hasJustBooted: true });
  vi.advanceTimersByTime(BOOT_GRACE_MS);
  expect([host.leaving.report(), host.memo]).toEqual([{}, undefined]);
});

test("a notice that no leader hears lets containers work until the time for saving, and its end wakes them", () => {
  const host = new Host();
  host.leaving.notice(60_000);
  host.hear();
  expect(host.secondsUntilSaving(false)).toBe(56);
  host.leaving.noticeAccepted();
  host.hear({ leftMs: 4_000 });
  expect(host.isGoingDown).toBe(true);
  host.hear();
  expect([host.isGoingDown, host.leaving.report(), host.memo]).toEqual([false, {}, undefined]);
});
