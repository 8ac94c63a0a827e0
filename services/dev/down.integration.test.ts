import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";

import { longTest } from "../../test/ci/test-if.ts";
import { isAlive, processStat, signalExactly } from "../../shared/linux/process.ts";
import { leftovers } from "./fixture/leftovers.ts";
import { DevCluster, devDown, devUp } from "./mod.ts";
import { readRecord, updateRecord } from "./record.ts";
import { waitFor } from "./wait.ts";

const agentMain = join(import.meta.dirname, "fixture/agent.ts");
const failing = join(import.meta.dirname, "fixture/silent.ts");

let dataDir = "";
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "gwdown-"));
});
afterEach(async () => {
  await devDown(dataDir);
  rmSync(dataDir, { recursive: true, force: true });
});

const up = (options: Partial<Parameters<typeof devUp>[0]> = {}): Promise<DevCluster> =>
  devUp({ dataDir, nodes: 1, announce: false, agentMain, ...options });

/** Starts `up` in a process of its own. */
function startUp(...stopAt: string[]): ChildProcess {
  return spawn(process.execPath, [join(import.meta.dirname, "fixture/up.ts"), dataDir, "2", ...stopAt], {
    stdio: ["ignore", "pipe", "inherit"],
  });
}

/** Starts `up` in a process of its own, which stops itself at this step. Resolves when it has stopped. */
async function startUpTo(step: string): Promise<ChildProcess> {
  const child = startUp(step);
  const stopped = (): true | undefined => (processStat(child.pid ?? 0)?.state === "T" ? true : undefined);
  await waitFor(stopped, 60_000, () => `it did not get to '${step}'`);
  return child;
}

async function kill(child: ChildProcess): Promise<void> {
  const ended = once(child, "exit");
  child.kill("SIGKILL");
  await ended;
}

describe("down", () => {
  test("removes all processes, also frozen ones and those in a session or cgroup of their own", async () => {
    const cluster = await up();
    const script = "for i in 1 2 3; do setsid sleep 1000 & done; echo $!; exec sleep 1000";
    const child = cluster.exec("n1", ["sh", "-c", script], { stdio: ["ignore", "pipe", "inherit"] });
    const pid = Number(String((await once(child.stdout ?? child, "data"))[0]));
    const freezer = cluster.nodes[0]?.cgroupDirs.find(
      (dir) => existsSync(join(dir, "freezer.state")) || existsSync(join(dir, "cgroup.freeze")),
    );
    const held = join(freezer ?? "", "held");
    mkdirSync(held);
    writeFileSync(join(held, "cgroup.procs"), String(pid));
    const file = existsSync(join(held, "freezer.state"))
      ? ["freezer.state", "FROZEN"]
      : ["cgroup.freeze", "1"];
    writeFileSync(join(held, file[0] ?? ""), file[1] ?? "");
    const removed = await cluster.down();
    expect(removed.join(", ")).toMatch(/\d+ processes, 2 network namespaces, \d+ cgroups, /);
    expect(processStat(pid)?.state ?? "Z").toBe("Z");
    expect(leftovers(dataDir)).toEqual([]);
    expect(await devDown(dataDir)).toEqual([]);
  });

  test("works when everything has died already, and so does up", async () => {
    const cluster = await up();
    const processes = Object.values(readRecord(dataDir)?.processes ?? {});
    const agent = (await cluster.nodes[0]?.agentPid()) ?? 0;
    const agentTicks = processStat(agent)?.startTicks ?? 0;
    for (const { pid, startTicks } of processes) signalExactly(pid, startTicks, "SIGKILL");
    signalExactly(agent, agentTicks, "SIGKILL");
    await waitFor(
      () => (processes.some((p) => isAlive(p.pid, p.startTicks)) ? undefined : true),
      10_000,
      () => "they live",
    );
    const steps: string[] = [];
    const again = await up({ onProgress: (step) => steps.push(step) });
    expect(steps[0]).toBe("removing the remains of a cluster that has died");
    await again.down();
    expect(leftovers(dataDir)).toEqual([]);
  });

  test("does not kill processes whose pids were recorded before the machine was rebooted", async () => {
    const cluster = await up();
    const [nats] = cluster.processes();
    // This is the record of a host that had the pid of this process before the machine was restarted.
    updateRecord(dataDir, (record) => ({
      ...record,
      bootId: "another",
      processes: { n1: { pid: process.pid, startTicks: processStat(process.pid)?.startTicks ?? 0 } },
    }));
    await devDown(dataDir);
    expect(processStat(nats?.pid ?? 0)?.state ?? "Z").toBe("Z");
    expect(leftovers(dataDir)).toEqual([]);
  });

  test("removes mounts and loop devices below the folder, and follows no links", async () => {
    const outside = mkdtempSync(join(tmpdir(), "gwoutside-"));
    writeFileSync(join(outside, "keep"), "");
    try {
      const cluster = await up();
      const target = join(dataDir, "hosts/n1/data/mounted");
      mkdirSync(target);
      execFileSync("mount", ["--bind", outside, target]);
      symlinkSync(outside, join(dataDir, "hosts/n1/data/link"));
      const file = join(dataDir, "hosts/n1/data/disk");
      writeFileSync(file, Buffer.alloc(1024 * 1024));
      execFileSync("losetup", ["--find", file]);
      expect((await cluster.down()).join(", ")).toContain("1 mount, 1 loop device");
      expect(leftovers(dataDir)).toEqual([]);
      expect(existsSync(join(outside, "keep"))).toBe(true);
    } finally {
      rmSync(outside, { recursive: true });
    }
  });

  test("empties a folder that is a mount point, and leaves it mounted", async () => {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=200m", "godwit-test", dataDir]);
    try {
      const cluster = await up();
      await cluster.down();
      const own = (left: string): boolean => left === dataDir || left.includes("godwit-test");
      expect(leftovers(dataDir).filter((left) => !own(left))).toEqual([]);
      expect(readdirSync(dataDir)).toEqual([]);
      expect(readFileSync("/proc/self/mounts", "utf8")).toContain(`godwit-test ${dataDir} tmpfs`);
    } finally {
      execFileSync("umount", [dataDir]);
    }
  });

  test("finds a cluster whose folder was removed by hand", async () => {
    await up();
    rmSync(dataDir, { recursive: true });
    expect((await devDown(dataDir)).join(", ")).toMatch(/processes, 2 network namespaces, \d+ cgroups/);
    expect(leftovers(dataDir)).toEqual([]);
  });
});

describe("an up that fails or is interrupted", () => {
  test.each([
    "creating the network",
    "starting nats-server",
    "starting the scheduler",
    "waiting for the nodes",
  ])("killed while %s: down removes everything", async (step) => {
    const child = await startUpTo(step);
    const concurrent = await devDown(dataDir).catch((error: Error) => error.message);
    expect(String(concurrent)).toMatch(/is being started by process/);
    child.kill("SIGKILL");
    await once(child, "exit");
    await devDown(dataDir);
    expect(leftovers(dataDir)).toEqual([]);
  });

  test("killed at any moment: down removes everything", async () => {
    for (const delayMs of [150, 400, 600, 800, 1_000, 1_300]) {
      const child = startUp();
      await sleep(delayMs);
      if (child.exitCode === null) await kill(child);
      await devDown(dataDir);
      // An `up` that was killed before it had written its marker has made a folder at most.
      expect([delayMs, leftovers(dataDir).filter((path) => path !== dataDir)]).toEqual([delayMs, []]);
    }
  });

  longTest("killed: the next up cleans up first", async () => {
    const child = await startUpTo("starting the scheduler");
    await kill(child);
    const steps: string[] = [];
    const cluster = await up({ onProgress: (step) => steps.push(step) });
    expect(steps[0]).toBe("removing the remains of a cluster that was never completed");
    expect(cluster.nodes).toHaveLength(1);
  });

  test("run twice at once: one succeeds, the other changes nothing", async () => {
    const results = await Promise.allSettled([up(), up()]);
    expect(results.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
    const [failed] = results.filter((result) => result.status === "rejected");
    expect(String(failed?.reason)).toMatch(/another 'godwit dev up' has just taken|is being started/);
    expect(
      DevCluster.open(dataDir)
        .processes()
        .every(({ lives }) => lives),
    ).toBe(true);
  });

  test("one that is slow to list namespaces does not take those of another for remains", async () => {
    using slow = mkdtempDisposableSync(join(tmpdir(), "gwslow-"));
    const script = `#!/bin/sh\nuntil [ -e ${slow.path}/go ]; do sleep 0.05; done\nPATH=\${PATH#*:} exec ip "$@"\n`;
    writeFileSync(`${slow.path}/ip`, script, { mode: 0o755 });
    vi.stubEnv("PATH", `${slow.path}:${process.env["PATH"]}`);
    const late = up().catch(String);
    vi.unstubAllEnvs();
    const cluster = await up().finally(() => writeFileSync(`${slow.path}/go`, ""));
    expect(await late).toContain("a cluster is up");
    expect(cluster.processes().every(({ lives }) => lives)).toBe(true);
  });

  test("with an API that exits at once: shows the end of its log, and leaves nothing behind", async () => {
    await expect(up({ apiMain: failing })).rejects.toThrow(
      /the API has ended; end of its log: fatal: the moon/,
    );
    expect(leftovers(dataDir)).toEqual([]);
  });

  longTest("stopped by its caller: leaves nothing behind", async () => {
    const stop = new AbortController();
    const starting = up({
      agentMain: failing,
      signal: stop.signal,
      onProgress: (step) => {
        if (step.startsWith("waiting for the nodes")) setTimeout(() => stop.abort(), 200);
      },
    });
    await expect(starting).rejects.toMatchObject({ code: "cancelled" });
    expect(leftovers(dataDir)).toEqual([]);
  });
});
