import { spawn } from "node:child_process";
import { once } from "node:events";

import { expect, test, vi } from "vitest";

import { makeUserfaultfdIn } from "./inject.ts";

const PARENT = `
import os, threading, time
if os.fork() == 0:
    for _ in range(4): threading.Thread(target=time.sleep, args=(60,)).start()
    print(os.getpid(), flush=True)
else: os.wait()`;

test("a process that is killed while its threads are stopped can be reaped by its parent", async () => {
  using parent = spawn("python3", ["-c", PARENT], { stdio: ["ignore", "pipe", "inherit"] });
  const pid = Number(String(await once(parent.stdout, "data")));
  const kill = (): never => {
    process.kill(pid, "SIGKILL");
    throw new Error("killed");
  };
  // On a busy machine, the threads may be too slow to stop.
  await vi.waitFor(() => expect(() => makeUserfaultfdIn(pid, kill)).toThrow("killed"), { timeout: 30_000 });
  await expect.poll(() => parent.exitCode, { timeout: 10_000 }).toBe(0);
});
