import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test, vi } from "vitest";

import { RestoreWatch } from "./restore-watch.ts";

const FAILED = "pie: 1: Error (criu/pie/restorer.c:820): BUG at criu/pie/restorer.c:820\n";

test.each([
  ["fails and hangs", FAILED, () => Date.now(), true, "it has failed and does not end"],
  ["stands still", "", () => 7, true, "it has done nothing for 60 s"],
  ["works slowly", "Error (criu/util.c:1): Can't setup RLIMIT_NOFILE\n", () => Date.now(), true, undefined],
  ["may stand still", "", () => undefined, true, undefined],
  ["waits for the agent", "", () => 7, false, undefined],
])("a restore that %s", (_, log, work, isCriusTurn, verdict) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-watch-`);
  writeFileSync(`${folder.path}/log`, log);
  let ends = 0;
  using watch = new RestoreWatch(`${folder.path}/log`, work, () => (ends += 1));
  watch.isCriusTurn = isCriusTurn;
  vi.advanceTimersByTime(600_000);
  expect([watch.verdict, ends]).toEqual([verdict, verdict === undefined ? 0 : 1]);
});
