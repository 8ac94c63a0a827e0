/**
 * Kills CRIU at many moments of a dump, and checks that the processes continue with everything that they had.
 */

import { type ChildProcessByStdio, execFileSync, spawn } from "node:child_process";
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
} from "node:fs";
import { rmdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";

import { afterAll, beforeAll, expect, test } from "vitest";

import { NetworkLock, Options, RequestType } from "../../proto/gen/criu/rpc.ts";
import { findCriuLibrary, findProgram } from "../config.ts";
import { CgroupTree } from "../runtime/container/cgroup.ts";
import { endSocketRepair } from "../native/socket-repair.ts";
import { CriuSession } from "./criu-session.ts";

const PROCESSES = 2;
/** `GODWIT_DEATHS=1` kills CRIU at each of its steps, of which there are some 600. */
const EACH = Number(process.env["GODWIT_DEATHS"] ?? 19);
const MOST_STEPS = 5_000;
const PATIENCE_MS = 20_000;

const cgroup = CgroupTree.detect().container(`godwit-test-guardian-${process.pid}`);
const folder = mkdtempSync(join(tmpdir(), "godwit-guardian-"));
const mortal = join(folder, "dies.so");
const errors = join(folder, "errors");
let steady: ChildProcessByStdio<Writable, Readable, null>;
let lines: AsyncIterator<string>;

beforeAll(() => {
  const source = (name: string): string => join(import.meta.dirname, "../../deploy/criu/guardian/test", name);
  execFileSync("gcc", ["-shared", "-fPIC", "-O2", "-o", mortal, source("dies.c")]);
  execFileSync("gcc", ["-O1", "-pthread", "-o", join(folder, "steady"), source("steady.c")]);
  cgroup.createFreezer();
  // The process is placed between pipes of the shell. Node's own pipes are sockets, and CRIU would need their
  // other ends too.
  const script = `cat | sh -c 'echo $$ >"$0" && exec "$1" "$2" 2>"$3"' "$@" | cat`;
  const argv = [`${cgroup.freezerPath}/cgroup.procs`, join(folder, "steady"), `${PROCESSES}`, errors];
  steady = spawn("sh", ["-c", script, "sh", ...argv], { stdio: ["pipe", "pipe", "ignore"] });
  lines = createInterface(steady.stdout)[Symbol.asyncIterator]();
});

afterAll(async () => {
  await cgroup.killAll();
  await rmdir(cgroup.freezerPath);
  rmSync(folder, { recursive: true });
});

test("processes continue unharmed whenever CRIU dies in a dump", { timeout: 1_200_000 }, async () => {
  await goesOn(await progress());
  let deaths = 0;
  for (let step = 1; step < MOST_STEPS; step += EACH) {
    const before = await progress();
    const hasDied = await dump(step);
    expect(cgroup.isFrozen(), `frozen after step ${step}`).toBe(true);
    endSocketRepair(cgroup.processes());
    cgroup.thaw();
    await goesOn(before, `CRIU died at step ${step}`);
    expect(leftIn(cgroup.processes()), `left after step ${step}`).toEqual([]);
    if (!hasDied) break;
    deaths += 1;
  }
  expect(deaths).toBeGreaterThan(300 / EACH);
});

/** Returns whether CRIU died. */
async function dump(step: number): Promise<boolean> {
  const guardian = findCriuLibrary("guardian");
  if (guardian === undefined) throw new Error("deploy/criu/guardian is not built: run deploy/setup.sh");
  const images = join(folder, "images");
  rmSync(images, { recursive: true, force: true });
  mkdirSync(images);
  await cgroup.freeze(AbortSignal.timeout(PATIENCE_MS));
  process.env["DIES_AT"] = `${step}`;
  await using session = await CriuSession.start({
    criuPath: findProgram("criu"),
    correctionsLibrary: [findCriuLibrary("corrections"), mortal].filter((one) => one !== undefined).join(":"),
    guardian: { library: guardian, freezerPath: cgroup.freezerPath },
  });
  const imagesDirFd = openSync(images, "r");
  try {
    const options = Options.fromPartial({
      imagesDirFd,
      pid: Math.min(...cgroup.processes()),
      leaveRunning: true,
      freezeCgroup: cgroup.freezerPath,
      tcpEstablished: true,
      networkLock: NetworkLock.SKIP,
      logLevel: 1,
      logFile: "dump.log",
    });
    const response = await session.run(RequestType.DUMP, options, () => Promise.resolve());
    expect(response.success, readFileSync(join(images, "dump.log"), "utf8")).toBe(true);
    return false;
  } catch (error) {
    if (error instanceof Error && error.message.startsWith("CRIU died")) return true;
    throw error;
  } finally {
    closeSync(imagesDirFd);
  }
}

/** Asks each thread how far it is. */
async function progress(): Promise<number[]> {
  steady.stdin.write("\n");
  const line = await lines.next();
  return line.done === true ? [] : line.value.trim().split(" ").map(Number);
}

async function goesOn(before: readonly number[], when = "at first"): Promise<void> {
  const deadlineMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const now = await progress();
    expect(now, `${when}: ${readFileSync(errors, "utf8")}`).toHaveLength(PROCESSES * 4);
    if (now.every((count, thread) => count > (before[thread] ?? 0) + 1)) return;
    expect(performance.now(), `${when}: from ${before.join()} to ${now.join()}`).toBeLessThan(deadlineMs);
    await delay(2);
  }
}

/** Lists what CRIU has left mapped or open in the processes. */
function leftIn(pids: readonly number[]): string[] {
  return pids.flatMap((pid) => [
    ...readFileSync(`/proc/${pid}/maps`, "utf8")
      .split("\n")
      .filter((line) => line.includes("CRIU")),
    ...readdirSync(`/proc/${pid}/fd`)
      .map((descriptor) => readlinkSync(`/proc/${pid}/fd/${descriptor}`))
      .filter((target) => target.includes("CRIU")),
  ]);
}
