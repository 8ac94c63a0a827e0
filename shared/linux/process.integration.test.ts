import { spawn } from "node:child_process";

import { expect, onTestFinished, test } from "vitest";

import { isAlive, processStat, signalExactly } from "./process.ts";

const MAIN_THREAD_ENDS = `import ctypes, threading, time
threading.Thread(target=time.sleep, args=(600,)).start()
ctypes.CDLL(None).syscall(60, 0)`;

test("a process lives, and can be signalled, until its last thread has ended", async () => {
  const child = spawn("python3", ["-c", MAIN_THREAD_ENDS]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const { pid = 0 } = child;
  await expect.poll(() => processStat(pid)?.state).toBe("Z");
  const startTicks = processStat(pid)?.startTicks ?? 0;
  expect([isAlive(pid, startTicks), isAlive(pid, startTicks + 1), isAlive(pid)]).toEqual([true, false, true]);
  expect(signalExactly(pid, startTicks, "SIGKILL")).toBe(true);
  // Node cannot reap the child while this loop runs, so it stays a zombie.
  const untilMs = performance.now() + 30_000;
  while (isAlive(pid, startTicks) && performance.now() < untilMs);
  expect([isAlive(pid, startTicks), isAlive(pid), processStat(pid)?.state]).toEqual([false, false, "Z"]);
});

/** Each thread starts the next and ends, so a list of them is out of date at once. */
const THREADS_TAKE_TURNS = `import _thread, ctypes
def relay(): _thread.start_new_thread(relay, ())
relay()
ctypes.CDLL(None).syscall(60, 0)`;

test("a process is never taken for dead because its threads end while they are listed", async () => {
  const child = spawn("python3", ["-c", THREADS_TAKE_TURNS]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const { pid = 0 } = child;
  await expect.poll(() => processStat(pid)?.state).toBe("Z");
  expect(Array.from({ length: 5000 }, () => isAlive(pid)).filter((alive) => !alive)).toHaveLength(0);
});
