/** Dumps two stopped processes with all shortcuts, and without each, and compares the dumps. */

import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test } from "vitest";

import { readText } from "../../shared/linux/proc.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { ARCHIVE, beginArchive, dumpReader } from "./dump-files/archive.ts";
import { edited } from "./dump-files/edited-message.ts";
import { imageEntries } from "./dump-files/image-entries.ts";
import { changesIn, type Shortcut, SHORTCUTS } from "./changes.ts";
import { environmentOf } from "./criu-session.ts";
import { beginPlan, type Plan } from "./plan.ts";

const CRIU_SHORTCUTS = SHORTCUTS.filter((name) => name === "archive" || changesIn("dump").includes(name));

/** These describe the run of CRIU, or have memory in which the kernel notes a thread's CPU. */
const OF_THE_RUN = /\.log$|^(inventory|stats|timens|pages)\b/;
const TCP_STREAM = { magic: 0x5146_5506, clock: 9 };

function dumpWithout(without: readonly Shortcut[], pid: number, folder: string): Map<string, string> {
  mkdirSync(folder);
  if (!without.includes("archive")) beginArchive(folder);
  const options =
    "dump --leave-stopped --tcp-established --network-lock skip --manage-cgroups=ignore -o dump.log";
  const criu = [findProgram("criu"), ...options.split(" "), "-t", String(pid), "-D", folder];
  const plan: Plan = {
    imagesDir: folder,
    without: [...without, "tracking"],
    entries: [{ kind: "dump", text: "/" }],
  };
  beginPlan(plan);
  execFileSync("nsenter", [`--net=/proc/${pid}/ns/net`, ...criu], {
    env: environmentOf(plan),
    timeout: 60_000,
  });
  const { archived, read } = dumpReader(folder);
  expect(archived).toHaveLength(without.includes("archive") ? 0 : 120);
  const names = [...readdirSync(folder), ...archived].filter(
    (name) => name !== ARCHIVE && !OF_THE_RUN.test(name),
  );
  return new Map(names.toSorted().map((name) => [name, withoutClock(read(name)).toString("hex")]));
}

/** A connection's first message has the clock of its timestamps. Its queues follow. */
function withoutClock(file: Buffer): Buffer {
  const [first] = imageEntries(file, TCP_STREAM.magic);
  if (first === undefined) return file;
  const queuesAt = first.byteOffset - file.byteOffset + first.byteLength;
  return Buffer.concat([edited(first, [TCP_STREAM.clock], 0), file.subarray(queuesAt)]);
}

test("no shortcut changes what a dump says", async () => {
  const folder = mkdtempSync(`${tmpdir()}/godwit-shortcut-dumps-`);
  const script = `ip link set lo up && exec python3 ${import.meta.dirname}/testing/crowd.py`;
  const child = spawn("unshare", ["--net", "sh", "-c", script], {
    cwd: "/",
    detached: true,
    stdio: "ignore",
  });
  onTestFinished(() => {
    if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
    rmSync(folder, { recursive: true });
  });
  const { pid = 0 } = child;
  await expect.poll(() => readText(`/proc/${pid}/status`), { timeout: 30_000 }).toContain("T (stopped)");
  // The first dump interrupts the threads' system calls, which changes their registers.
  dumpWithout([], pid, `${folder}/first`);
  const plain = dumpWithout(CRIU_SHORTCUTS, pid, `${folder}/plain`);
  expect(dumpWithout([], pid, `${folder}/all`)).toEqual(plain);
  for (const shortcut of CRIU_SHORTCUTS) {
    const others = CRIU_SHORTCUTS.filter((one) => one !== shortcut);
    expect(dumpWithout(others, pid, `${folder}/${shortcut}`), shortcut).toEqual(plain);
  }
});
