import { readdirSync, readFileSync, statSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { RedisClient } from "../demo/client-process.ts";
import { type MoveRow, REDIS_COMMAND, redisClientArgv, TestCluster, until } from "./cluster.ts";

/**
 * An agent streams a container's memory, so it may grow by only this part of it. Its absolute size depends on
 * the machine and on the garbage collector, and is only printed.
 */
const MAX_GROWTH = 0.1;

/**
 * Largest amount of memory that the target may use while a container arrives, as a multiple of the
 * container's memory.
 */
const MAX_TIMES = 1.2;

describe("an agent that moves 1 GB", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.borrow();
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  longTest(
    "holds little of it on either host, and frees the dump while the container is restored",
    async () => {
      await cluster.must("run", "--node", "n1", "--memory", "2g", "big", "redis", "--", ...REDIS_COMMAND);
      const { address, id } = await cluster.container("big");
      await using client = new RedisClient(redisClientArgv(cluster, "n2", address));
      await client.fill(1024);
      await client.mark();
      const pids = await Promise.all(["n1", "n2"].map((node) => cluster.dev.node(node).agentPid()));
      const agents = pids.map((pid) => ({ pid, before: residentBytes(pid), highest: 0 }));
      let most = 0;
      let moving = true;
      const watching = (async () => {
        while (moving) {
          for (const agent of agents) agent.highest = Math.max(agent.highest, residentBytes(agent.pid));
          most = Math.max(
            most,
            imageBytes(cluster, "n2", id, pids[1] ?? 0) + containerBytes(cluster, "n2", id),
          );
          await delay(10);
        }
      })();
      let move: MoveRow;
      try {
        move = await cluster.json<MoveRow>("move", "big", "n2", "--no-verify");
        await until("its memory to be all in place", () => imageBytes(cluster, "n2", id, pids[1] ?? 0) === 0);
      } finally {
        moving = false;
        await watching;
      }
      expect(move.state).toBe("finished");
      expect(move.memoryBytes).toBeGreaterThan(1024 * 1024 * 1024);
      expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0 });
      const sizes = agents
        .map(({ before, highest }) => `${before >> 20} to ${highest >> 20} MiB`)
        .join(" and ");
      process.stdout.write(
        `resident memory of the agents: ${sizes}, of container and image: ${(most / 1048576).toFixed(0)} MiB, blackout ${move.blackoutMs.toFixed(0)} ms\n`,
      );
      for (const { before, highest } of agents) {
        expect(before).toBeGreaterThan(0);
        expect(highest - before).toBeLessThan(move.memoryBytes * MAX_GROWTH);
      }
      expect(most).toBeGreaterThan(move.memoryBytes);
      expect(most).toBeLessThan(move.memoryBytes * MAX_TIMES);
    },
  );
});

/** Three children share 64 MB with their parent, and have 32 MB each of their own. They check both for ever. */
const FAMILY = `
import mmap, os, time, zlib
def filled(size):
    memory = mmap.mmap(-1, size, mmap.MAP_PRIVATE)
    for _ in range(size >> 20): memory.write(os.urandom(1 << 20))
    return memory, zlib.crc32(memory)
shared = filled(64 << 20)
# The advice keeps the kernel from joining mappings. CRIU does not share the one above a child's own.
shared[0].madvise(mmap.MADV_RANDOM)
between = filled(8 << 20)
between[0].madvise(mmap.MADV_SEQUENTIAL)
for child in range(3):
    if os.fork() == 0:
        own = filled(32 << 20)
        while True:
            is_right = all(zlib.crc32(memory) == sum for memory, sum in (shared, own))
            os.write(1, f"{child} {'right' if is_right else 'WRONG'}\\n".encode())
            time.sleep(0.5)
time.sleep(3600)
`;

test("forked processes go on sharing their memory, while the rest of it is filled on demand", async () => {
  await using cluster = await TestCluster.borrow("python");
  const program = ["python", "--", "python3", "-c", FAMILY];
  await cluster.must("run", "--node", "n1", "--memory", "320m", "family", ...program);
  const { id } = await cluster.container("family");
  const output = async (): Promise<string> => await cluster.must("logs", "family");
  const eachHasChecked = async (from: number): Promise<boolean> =>
    new Set((await output()).slice(from).match(/^\d/gm)).size === 3;
  await until("each child to check its memory", () => eachHasChecked(0));
  const before = containerBytes(cluster, "n1", id);

  const move = await cluster.json<MoveRow>("move", "family", "n2", "--no-verify");
  const { length } = await output();
  await until("each child to check it again", () => eachHasChecked(length));
  expect(await output()).not.toContain("WRONG");
  const log = readFileSync(`${cluster.dev.dataDir}/logs/n2.log`, "utf8").split("\n");
  expect(log.find((line) => line.includes(move.id) && line.includes('"lazy"'))).toContain('"lazy":true');
  expect(move.memoryBytes).toBeGreaterThan(2 * before);
  expect(containerBytes(cluster, "n2", id)).toBeLessThan(before * MAX_TIMES);
});

/**
 * Five children share 48 MB with their parent. Each splits the mapping, so that CRIU does not recognize it, and has its own umask,
 * so that they are no siblings.
 */
const SPLIT_FAMILY = `
import mmap, os, time
memory = mmap.mmap(-1, 48 << 20, mmap.MAP_PRIVATE)
for _ in range(48): memory.write(os.urandom(1 << 20))
for n in range(5):
    if os.fork() == 0:
        os.umask(n)
        memory.madvise(mmap.MADV_RANDOM, 0, 24 << 20)
        os.write(1, b"ready\\n")
        break
time.sleep(3600)
`;

test("a container that would outgrow its memory limit by a move stays, and moves with a higher limit", async () => {
  await using cluster = await TestCluster.borrow("python");
  const program = ["python", "--", "python3", "-c", SPLIT_FAMILY];
  await cluster.must("run", "--node", "n1", "--memory", "200m", "--swap", "0", "family", ...program);
  const { id } = await cluster.container("family");
  await until(
    "all children",
    async () => (await cluster.must("logs", "family")).match(/ready/g)?.length === 5,
  );

  const { code, stderr } = await cluster.cli(["move", "family", "n2"]);
  const needed = Number(/at least (\d+) MiB after the move, and its limit is 200 MiB/.exec(stderr)?.[1]);
  expect(needed / (6 * 48), stderr).toBeGreaterThan(0.9);
  expect(needed / (6 * 48)).toBeLessThan(MAX_TIMES);
  expect(code).toBe(3);
  await until("it to run on its source alone", () => cluster.runningOn(id).join() === "n1");

  cluster.mayUnshare.add("family");
  await cluster.must("update", "family", "--memory", "400m");
  await cluster.must("move", "family", "n2");
  await until("each process to have its copy", () => containerBytes(cluster, "n2", id) > 6 * 48 * 2 ** 20);
  expect(await cluster.container("family")).toMatchObject({ node: "n2", state: "running", restarts: 0 });
});

/** Returns the resident memory of a process, anonymous and mapped. */
function residentBytes(pid: number): number {
  return Number(/^VmRSS:\s*(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0) * 1024;
}

/** Returns the size of an arriving container's dump on its tmpfs, which only the agent sees. */
function imageBytes(cluster: TestCluster, node: string, id: string, agentPid: number): number {
  const folder = `/proc/${agentPid}/root${cluster.dev.node(node).stateDir}/containers/${id}/images`;
  return bytesBelow(folder);
}

/**
 * Returns the size of all files below a folder. Links to folders are not followed, because a dump refers to
 * its earlier rounds with them.
 */
function bytesBelow(folder: string): number {
  try {
    return readdirSync(folder, { withFileTypes: true }).reduce((sum, entry) => {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory()) return sum + bytesBelow(path);
      return entry.isFile() ? sum + statSync(path).blocks * 512 : sum;
    }, 0);
  } catch {
    return 0; // not here yet, or removed meanwhile
  }
}

/** Returns the memory that the kernel counts as the container's own, without files. */
function containerBytes(cluster: TestCluster, node: string, id: string): number {
  for (const folder of cluster.dev.node(node).cgroupDirs) {
    try {
      const stat = readFileSync(`${folder}/godwit/${id}/memory.stat`, "utf8");
      return Number(/^(?:rss|anon) (\d+)$/m.exec(stat)?.[1] ?? 0);
    } catch {
      // The folder belongs to another controller's hierarchy, or the container is not here.
    }
  }
  return 0;
}
