import { spawn } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test } from "vitest";

import { processStat } from "../../shared/linux/process.ts";
import { FILLING_FILE } from "./index-files.ts";
import { hasDied } from "./lazy-pages.ts";

/** Ends its main thread when its input is closed. A killed pager looks like this until its last thread has ended. */
const HALF_DEAD = `import ctypes, sys, threading, time
threading.Thread(target=time.sleep, args=(600,)).start()
sys.stdin.read()
ctypes.CDLL(None).pthread_exit(None)`;

test("a pager has died as soon as its main thread has", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-pager-`);
  const pager = spawn("python3", ["-c", HALF_DEAD], { stdio: ["pipe", "ignore", "inherit"] });
  onTestFinished(() => void pager.kill("SIGKILL"));
  const pid = pager.pid ?? 0;
  const pidFile = `${folder.path}/pids`;
  writeFileSync(pidFile, JSON.stringify([{ pid, startTicks: processStat(pid)?.startTicks }]));
  writeFileSync(`${folder.path}/${FILLING_FILE}`, "");
  expect(hasDied(pidFile, folder.path)).toBe(false);

  pager.stdin.end();
  await expect.poll(() => processStat(pid)).toMatchObject({ state: "Z", threads: 2 });
  expect(hasDied(pidFile, folder.path)).toBe(true);
});
