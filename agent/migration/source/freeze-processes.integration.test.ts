import { spawn } from "node:child_process";
import { once } from "node:events";

import { expect, onTestFinished, test } from "vitest";

import { freezeAtRest } from "./freeze-processes.ts";

/** The first process of a pid namespace cannot finish its exit until all others in there have been reaped. */
const SLOW_EXIT = `
import ctypes, os, signal
input("ready")
assert ctypes.CDLL(None).unshare(0x20000000) == 0  # CLONE_NEWPID
first, other = [os.fork() or signal.pause() for _ in range(2)]
os.kill(first, signal.SIGKILL)
os.waitid(os.P_PID, other, os.WEXITED | os.WNOWAIT)
input("exiting")
os.wait(), os.wait()
input("gone")`;

test("the freeze waits for a process that is exiting, also when other reasons have used up its attempts", async () => {
  const child = spawn("unshare", ["--pid", "--kill-child", "--mount-proc", "python3", "-c", SLOW_EXIT]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  let freezes = 0;
  const freeze = async (): Promise<void> => {
    freezes += 1;
    if (freezes !== 39 && freezes !== 42) return;
    child.stdin.write("\n");
    await once(child.stdout, "data");
  };
  const plug = {
    waitingConnections: () => 1,
    unreadDatagramBytes: () => 0,
    localSockets: () => [],
    unfinishedConnections: () => [],
  };
  await freezeAtRest(
    { cgroup: { freeze, thaw: () => {}, processes: () => [] } } as never,
    child.pid ?? 0,
    { plug, stragglers: { containerFrozen: () => {}, containerThawed: () => {} } } as never,
    undefined,
    new AbortController().signal,
  );
  expect(freezes).toBe(42);
});
