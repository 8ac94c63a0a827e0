/** Checks disk quotas and rates, also after a move and a change. `npm run bench -- limits` measures their accuracy. */

import { execFileSync } from "node:child_process";
import { statSync } from "node:fs";

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { mainPathOf } from "../ci/main-path.ts";
import { longTest } from "../ci/test-if.ts";
import { TestCluster, until } from "./cluster.ts";
import { workloadCommand } from "./workload-program.ts";

const MIB = 2 ** 20;
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
const refusal = async (line: string): Promise<string> => (await cluster.cli(line.split(" "))).stderr;

async function run(name: string, flags: string, rest = ["redis", "--", "sleep", "9999"]): Promise<void> {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", name])));
  await cluster.must(...`run --node n1 --stop-signal KILL ${flags} ${name}`.split(" "), ...rest);
}

/** Appends to /fill until the disk is full, and expects it to be within 2 % of the quota then. */
async function expectFullAt(name: string, mebibytes: number): Promise<void> {
  const said = await cluster.sh(name, "dd if=/dev/zero bs=64k count=9999 2>&1 >>/fill; stat -c %s /fill");
  expect(said).toContain("No space left on device");
  const written = Number(said.trim().split("\n").at(-1)) / MIB;
  expect(Math.abs(written / mebibytes - 1), `${written} MiB`).toBeLessThan(0.02);
}

const untilFree = (name: string, mebibytes: number): Promise<unknown> =>
  until(`df to show ${mebibytes} MiB`, async () => {
    const free = Number(await cluster.sh(name, "df -m / | awk 'END {print $4}'"));
    return Math.abs(free - mebibytes) <= 4;
  });

test("a full container moves and restarts, its quota changes while it runs, and the host gets its room back", async () => {
  await run("full", "--disk 100m");
  const { id } = await cluster.container("full");
  await untilFree("full", 100);
  await expectFullAt("full", 100);
  for (const line of ["move full n2", "restart full"]) {
    await godwit(line);
    await expectFullAt("full", 100);
  }
  await until(
    "its use to be known",
    async () => ((await cluster.info("full")).diskUsedBytes ?? 0) > 90 * MIB,
  );
  expect(await refusal("update full --disk 80m")).toContain("delete some first");
  await godwit("update full --disk 150m");
  await untilFree("full", 50);
  await expectFullAt("full", 150);

  await cluster.sh("full", "rm /fill; sync -f /");
  const image = `${cluster.dev.node("n2").dataDir}/containers/${id}/disk/image`;
  await until("the room to be given back", () => statSync(image).blocks * 512 < 30 * MIB);
  await until("the lower quota to be accepted", () => godwit("update full --disk 80m"));
  await untilFree("full", 80);
  await expectFullAt("full", 80);
  await godwit("rm -f full");
  await until("its loop devices to go", () => !execFileSync("losetup").toString().includes(id));
});

test("a container gets its first quota at a restart, and keeps its files", async () => {
  await run("later", "--system");
  await cluster.sh("later", "rm /bin/vi; rm -r /var; mkdir /var; echo kept >/var/file; chown 33 /var/file");
  expect(await refusal("update later --disk 1m")).toContain("--restart");
  await godwit("update later --disk 4m --restart");
  const look = "ls /bin/vi 2>/dev/null; stat -c '%n %u' /var/*; cat /var/file";
  for (const line of ["move later n2", "move later n1 --mode cold"]) {
    await godwit(line);
    expect(await cluster.sh("later", look)).toBe("/var/file 33\nkept\n");
  }
  const inodes = "cd /var; for n in $(seq 99999); do true >$n || break; done 2>&1; rm [0-9]*";
  expect(await cluster.sh("later", inodes)).toContain("No space left on device");
});

test("a checkpoint of a container with a quota is restored, and the replaced files can be brought back", async () => {
  await run("saved", "--disk 20m");
  await cluster.sh("saved", "echo first >/file");
  const { id } = await cluster.json<{ id: string }>("checkpoint", "create", "saved");
  await cluster.sh("saved", "echo second >/file");
  const fileAfter = async (line: string): Promise<string> => {
    await godwit("stop saved");
    await godwit(line);
    return await until("it to run", () => cluster.sh("saved", "cat /file"));
  };
  expect(await fileAfter(`checkpoint restore ${id}`)).toBe("first\n");
  const kept = await until(
    "a kept copy",
    async () => (await cluster.json<{ id: string }[]>("kept", "ls"))[0],
  );
  expect(await fileAfter(`kept restore ${kept.id}`)).toBe("second\n");
  await untilFree("saved", 20);
});

longTest("open, locked, mapped and watched files move with a quota, too", async () => {
  await cluster.importImages("python");
  for (const [group, ...kinds] of [
    ["files", "deleted_but_open", "open_name_removed", "replaced_while_open", "locks", "attributes_of_files"],
    ["channels", "inotify", "unix_stream_named", "fifo"],
    ["memory", "mapped_file_shared"],
  ] as const) {
    // A quota of this size has XFS, which takes no longer symbolic link.
    await run(group, "--disk 1g --env LINK_BYTES=1023", ["python", "--", ...workloadCommand(group, kinds)]);
    const read = (folder: string): Promise<string[]> =>
      until(`its ${folder} files`, async () => [
        await cluster.sh(group, `cd /${folder}; cat ${kinds.join(" ")}`),
      ]);
    await read("ready");
    await godwit(`move ${group} n2`);
    await cluster.sh(group, "touch /finish");
    expect(await read("result")).toEqual(["ok".repeat(kinds.length)]);
  }
});

test("rates, CPUs and swap are limited after a move, and can be lifted", mainPathOf("limits"), async () => {
  await run(
    "slow",
    "--memory 64m --swap 0 --cpuset 0 --cpu-weight 50 --io-write 1m --iops-read 20 --net-rate 8mbit",
  );
  await run("peer", "--init", ["redis", "--", "redis-server", "--protected-mode", "no"]);
  await godwit("move slow n2");
  const client = `redis-cli -h ${(await cluster.container("peer")).address}`;
  await until("the peer to listen", () => cluster.sh("slow", `${client} ping`));
  // Each of these is two seconds' worth. A busy machine can only make them take longer.
  for (const script of [
    "dd if=/dev/zero of=/file bs=64k count=32 oflag=direct",
    "dd if=/file of=/dev/null bs=4k count=40 iflag=direct",
    `${client} -x set key </file`,
    `${client} get key >/dev/null`,
  ]) {
    const said = await cluster.sh("slow", `set -e; cat /proc/uptime; (${script}) >&2; cat /proc/uptime`);
    const [began = 0, ended = 0] = said.split("\n").map(parseFloat);
    expect(ended - began, script).toBeGreaterThan(1.6);
  }
  const look =
    "nproc; cd /sys/fs/cgroup; cat cpu/cpu.shares memory/*memsw.limit* || cat cpu.weight memory.swap.max";
  expect(await cluster.sh("slow", look)).toMatch(/^1\n(512\n67108864|50\n0)\n$/);
  expect(await refusal("update slow --cpuset 9999")).toContain("has no CPU 9999");

  await godwit("update slow --memory 128m --cpuset all --cpu-weight 100 --io-write none --net-rate none");
  await until("the queue to go", async () =>
    (await cluster.sh("slow", "ip link show eth0")).includes("noqueue"),
  );
  expect(await cluster.sh("slow", "nproc")).toBe(await cluster.sh("peer", "nproc"));
  expect(await cluster.sh("slow", look)).toMatch(/\n(1024\n134217728|100\n0)\n$/);
});

test("a project limits the sum of its containers' rates", async () => {
  await godwit("project set team --net-rate 3m");
  onTestFinished(async () => void (await godwit("project rm team")));
  await run("first", "--project team --net-rate 2m");
  expect(await refusal("run --project team second redis -- true")).toContain("add --net-rate");
  expect(await refusal("run --project team --net-rate 2m second redis -- true")).toContain("no room for 2");
  expect(await godwit("project ls")).toMatch(/net-rate 2.* of 3/);
});
