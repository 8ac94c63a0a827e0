import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { mustRun } from "../../shared/programs/command.ts";
import { readText } from "../../shared/linux/proc.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { completeVdsos, describeVdso, functionsIn } from "./vdso.ts";

/** Writes the resolution of the clock to a file whenever that is missing. */
const PROGRAM = `
import os, sys, time
while True:
    if not os.path.exists(sys.argv[1]):
        with open(sys.argv[1], "w") as file: file.write(str(time.clock_getres(time.CLOCK_MONOTONIC)))
    time.sleep(0.01)`;
/** With this, CRIU treats the vDSO as that of another kernel (FI_VDSO_TRAMPOLINES). */
const OTHER_KERNEL = "CRIU_FAULT=127";

test("clock_getres answers as before in a process whose vDSO CRIU has redirected", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-vdso-`);
  const file = `${folder.path}/resolution`;
  const resolution = async (): Promise<number> => {
    rmSync(file, { force: true });
    await expect.poll(() => readText(file), { timeout: 20_000 }).not.toBe("");
    return Number(readText(file));
  };
  const child = spawn("python3", ["-S", "-c", PROGRAM, file], { stdio: "ignore", detached: true, cwd: "/" });
  const [ended, pid] = [once(child, "exit"), Number(child.pid)];
  using _ = { [Symbol.dispose]: () => void process.kill(pid, "SIGKILL") };
  const before = await resolution();
  completeVdsos(pid, [pid], false);
  expect(await resolution()).toBe(before);

  const criu = [findProgram("criu"), "--images-dir", folder.path, "--manage-cgroups=ignore"];
  await mustRun("env", [...criu, "dump", "--tree", String(pid)]);
  await ended;
  await mustRun("env", [OTHER_KERNEL, ...criu, "restore", "--restore-detached"]);
  expect(await resolution()).toBe(0);
  completeVdsos(pid, [pid], true);
  expect(await resolution()).toBe(before);
});

test("this kernel's vDSO has a description, and other bytes have no functions", () => {
  const digest = expect.stringMatching(/^[0-9a-f]{16}$/) as unknown;
  expect(describeVdso()).toEqual({ vdsoOutline: digest, vdsoFunctions: digest });
  for (const filling of [0, 11, 0xff])
    expect(functionsIn(Buffer.concat([Buffer.from("\x7fELF\x02"), Buffer.alloc(999, filling)])).size).toBe(0);
});
