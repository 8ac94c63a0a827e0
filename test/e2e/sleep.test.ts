/** Tests what a container keeps when it sleeps on its host, and what commands do with a sleeper. */

import { existsSync, readFileSync } from "node:fs";

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { SHARING_STEP } from "../../agent/migration/steps.ts";
import { IS_LONG_RUN, longTest } from "../ci/test-if.ts";
import { leftovers } from "../faults/host-view.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { TestCluster, until } from "./cluster.ts";
import { loggedOf, QuietRedis, reboot, runSharer, sleepFolderOf } from "./sleepers.ts";
import { kindsOf, paceOf, workloadCommand, writtenBy } from "./workload-program.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

async function redis(name: string, ...flags: string[]): Promise<QuietRedis> {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", name])));
  return await QuietRedis.run(cluster, name, ...flags);
}

const becomes = (name: string, state: string): Promise<unknown> =>
  until(`${name} to be ${state}`, async () => (await cluster.container(name)).state === state);

test(
  "a redis sleeps without processes, and a request on its open connection wakes it",
  mainPathOf("sleep"),
  async () => {
    await using client = await redis("cache", "--no-verify-moves");
    const { container } = client;
    // With this much, the pager reads the memory from the sealed file.
    await client.fill(56);
    await client.say("set secret only-in-its-memory");
    const digest = await client.say("debug digest");

    await cluster.must("sleep", "cache");
    expect(await cluster.container("cache")).toMatchObject({ state: "asleep", address: container.address });
    await until("no process to be left", () => cluster.processesOn("n1", container.id).length === 0);
    const folder = sleepFolderOf(cluster, container);
    expect(readFileSync(`${folder}/pages`).includes("only-in-its-memory")).toBe(false);

    expect(await client.say("get secret")).toBe("only-in-its-memory");
    expect(await client.say("debug digest")).toBe(digest);
    await becomes("cache", "running");
    expect(await cluster.container("cache")).toMatchObject({ restarts: 0 });
    await until("nothing of the sleep to be left", () => {
      expect(leftovers(cluster, "n1", container.id, true)).toEqual([]);
      return true;
    });
  },
);

/** Wakes a program with shared memory once for each of the deeds in workload/late-segment.py. */
async function expectRightAfter(deeds: readonly string[], ...flags: string[]): Promise<void> {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", "sharer"])));
  await using sharer = await runSharer(cluster, "sharer", ...flags);
  for (const deed of deeds) {
    await becomes("sharer", "running");
    await cluster.must("sleep", "sharer");
    expect(await sharer.say(deed), deed).toBe("ok");
  }
  const wakes = loggedOf<{ steps: { name: string }[] }>(cluster, sharer.container, "woke");
  const late = wakes.filter(({ steps }) => steps.some(({ name }) => name === SHARING_STEP));
  expect(late).toHaveLength(deeds.length);
}

test("shared memory is right although the container runs before it has it", () =>
  expectRightAfter(["overwrite", "remove"], "--no-verify-moves"));

longTest("shared memory is right whatever a woken program does with its mapping", () =>
  expectRightAfter(
    ["read", "forget", "duplicate", "pipe", "protect", "move", "regrow", "unmap", "withhold"],
    "--no-verify-moves",
  ),
);

longTest("a system container has its shared memory in a verified wake", () =>
  expectRightAfter(["read", "overwrite"], "--system", "--stop-grace", "1s"),
);

longTest("a wake that lacks disk waits for it, and keeps the memory", async () => {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", "tight"])));
  const program = "exec 3<>/data/t; rm /data/t; yes | head -c 94000000 >&3; echo ready; exec sleep 900";
  await cluster.must(
    ..."run --stop-signal KILL -v tight:/data:size=256m,fs=xfs tight redis -- sh -c".split(" "),
    program,
  );
  await until("its file", async () => (await cluster.must("logs", "tight")) !== "");
  await cluster.must("sleep", "tight");
  await until("the volume to shrink", () => cluster.must("volume", "resize", "tight", "64m"));
  await cluster.must("wake", "--detach", "tight");
  await expect.poll(() => cluster.must("inspect", "tight")).toContain("waits for room");
  await cluster.must("volume", "resize", "tight", "256m");
  await becomes("tight", "running");
  expect(await cluster.must("logs", "tight")).toBe("ready\n");
});

longTest(
  "a sleeper whose last writes a full btrfs has refused keeps its memory through a reboot",
  async () => {
    await using client = await redis("full", "--disk", "64m", "--volume", "full:/full:size=64m,fs=btrfs");
    const fill = "for file in /fill /full/fill; do sync -f /; sync -f /full; ! cat /dev/zero >>$file; done";
    await cluster.sh("full", `${fill}; sleep 0.1; ${fill}; sleep 0.1; ${fill}`);
    await client.say("set kept yes");
    await cluster.must("sleep", "full");
    await reboot(cluster, client.container);
    await cluster.must("wake", "full");
    expect(await cluster.container("full")).toMatchObject({ restarts: 0 });
    expect(await client.say("get kept")).toBe("yes");
  },
);

for (const [kind, flags] of Object.entries({
  "a container with a quota and a volume": ["--disk", "300m", "--volume", "kept:/kept:size=300m"],
  "a system container": ["--system", "--stop-grace", "1s"],
}))
  test(`${kind} wakes after a reboot with its files, tmpfs and log, verified`, async () => {
    await using client = await redis("whole", ...flags);
    await client.fill(56);
    const files = "/in-layer /dev/shm/in-memory /kept/file";
    await cluster.sh("whole", `mkdir -p /kept; echo kept | tee ${files}`);
    await client.say("debug log kept");
    for (const round of [1, 2]) {
      await cluster.must("sleep", "whole");
      expect(await cluster.must("logs", "whole")).toContain("kept\n");
      if (round === 1 && flags.includes("--volume")) {
        await cluster.must("volume", "snapshot", "create", "kept", "asleep");
        const { stderr } = await cluster.cli(["volume", "snapshot", "restore", "kept", "asleep"]);
        expect(stderr).toMatch(/stop .*first/);
      }
      if (round === 2) await reboot(cluster, client.container);
      expect(await client.say("incr wakes")).toBe(String(round));
      expect(await cluster.sh("whole", `cat ${files}`)).toBe("kept\n".repeat(3));
      await client.say(`debug log round-${round}`);
      await until("its new output", async () =>
        (await cluster.must("logs", "whole")).includes(`round-${round}`),
      );
    }
    const wakes = loggedOf<{ steps: { name: string }[] }>(cluster, client.container, "woke");
    expect(wakes.map(({ steps }) => steps.some(({ name }) => name === "verify the memory"))).toEqual([
      true,
      true,
    ]);
  });

test("commands do what users expect with a sleeper", async () => {
  await using client = await redis("asked", "--health-tcp", "6379", "--memory", "64m");
  const sleep = (): Promise<string> => cluster.must("sleep", "asked");
  await client.say("set kept 1");
  await cluster.sh("asked", "echo kept >/file");

  await sleep();
  await cluster.must("commit", "asked", "of-sleeper");
  await cluster.must("update", "asked", "--memory", "96m");
  expect((await cluster.cli(["checkpoint", "create", "asked"])).stderr).toMatch(/sleep/);
  expect(await cluster.container("asked")).toMatchObject({ state: "asleep" });
  const limit = "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null; true";
  await until("the new limit", async () => (await cluster.sh("asked", limit)) === `${96 * 2 ** 20}\n`);

  await cluster.must("pause", "asked");
  expect((await cluster.cli(["sleep", "asked"])).stderr).toMatch(/paused/);
  await cluster.must("unpause", "asked");
  expect(await client.say("get kept")).toBe("1");

  await sleep();
  await cluster.must("restart", "asked");
  expect(await cluster.must("logs", "asked")).toContain("Received SIGTERM");
  expect(await cluster.sh("asked", "cat /file")).toBe("kept\n");

  await sleep();
  await cluster.must("kill", "asked");
  await becomes("asked", "stopped");
  expect(existsSync(sleepFolderOf(cluster, client.container))).toBe(false);

  await cluster.must("start", "asked");
  await sleep();
  await cluster.must("rm", "-f", "asked");
  await until(
    "nothing of it to be left",
    () => leftovers(cluster, "n1", client.container.id, false).length === 0,
  );
});

/** These kinds need a client outside, whose packets would keep the container awake. */
const AWAKE = new Set(["tcp_outside", "short_connections", "udp_outside"]);

const FURTHER_GROUPS = IS_LONG_RUN
  ? ["files", "processes", "settings", "memory", "channels", "sockets", "crowds"]
  : [];

for (const group of ["network", ...FURTHER_GROUPS])
  test(`a container keeps in its sleep what it keeps in a move: ${group}`, async () => {
    const kinds = kindsOf(group).filter((kind) => !AWAKE.has(kind));
    await cluster.importImages("python");
    onTestFinished(async () => void (await cluster.cli(["rm", "-f", group])));
    await cluster.must(
      ...["run", "--node", "n1", "--memory", "1g", ...(group === "sockets" ? ["--cap-add", "NET_RAW"] : [])],
      ...[...paceOf(group), group, "python", "--", ...workloadCommand(group, kinds)],
    );
    const home = await cluster.container(group);
    const all = (folder: "ready" | "result"): Promise<Record<string, string>> =>
      until(`${group} to write to ${folder}`, () => {
        const found = writtenBy(cluster, home, folder);
        return Object.keys(found).length === kinds.length && found;
      });
    await all("ready");
    await cluster.must("sleep", group);
    await cluster.must("wake", group);
    await cluster.sh(group, "touch /finish");
    expect(await cluster.container(group)).toMatchObject({ restarts: 0 });
    expect(Object.entries(await all("result")).filter(([, result]) => result.trim() !== "ok")).toEqual([]);
  });
