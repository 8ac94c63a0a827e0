/**
 * Uses each mechanism that touches the kernel once, on a stock Debian. It changes settings of the whole machine, so it runs
 * only in the virtual one of main.ts. All tests share a cluster, because starting one takes an emulated processor a minute.
 */

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";

import { hiddenState, semaphoresOf } from "../../agent/migration/preflight/hidden-state.ts";
import { SHARING_STEP } from "../../agent/migration/steps.ts";
import { enlargeTables, SIZES_FOR_ISOLATED } from "../../agent/runtime/network/kernel-tables.ts";
import { isLinuxFrom } from "../../shared/linux/kernel-release.ts";
import { holderImage } from "../churn/image.ts";
import { AS_USER, Holder } from "../churn/state/holder.ts";
import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { expectLooseEndsKept } from "../e2e/loose-ends.ts";
import { expectShares } from "../e2e/shares.ts";
import { loggedOf, runSharer } from "../e2e/sleepers.ts";
import { moveWarm } from "../e2e/warm-files.ts";
import { kindsOf, PYTHON_IMAGE, workloadCommand, writtenBy } from "../e2e/workload-program.ts";
import { holdLoad, kernelSetting, TABLES } from "../exhaustion/tables.ts";
import { heldProcess, orderHold } from "../faults/hold.ts";

const read = (path: string): string => readFileSync(path, "utf8").trim();
const shell = (script: string): string => execFileSync("sh", ["-ec", script], { encoding: "utf8" });

let cluster: TestCluster;
beforeAll(async () => {
  if (!read("/proc/cmdline").includes("godwit.address="))
    throw new Error("run this with 'npm run test:hosts'");
  // The hosts' disks are loop devices. Weights need this scheduler on them before the agents start.
  shell("modprobe -a loop bfq; echo bfq | tee /sys/block/loop[01]/queue/scheduler");
  cluster = await TestCluster.start(2, {
    agentMain: `${import.meta.dirname}/../faults/fixture/agent.ts`,
    images: { holder: holderImage(), python: PYTHON_IMAGE },
    lxcfs: true,
    rehearsals: false,
    verifyMoves: false,
  });
});
afterEach(async () => {
  for (const { name } of await cluster.json<{ name: string }[]>("ps", "--all")) await godwit(`rm -f ${name}`);
  cluster.checkRestores();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
const move = (line: string): Promise<MoveRow> => cluster.json<MoveRow>("move", ...line.split(" "));
const run = (line: string, ...command: string[]): Promise<string> =>
  cluster.must(...`run --node n1 --restart never --stop-signal KILL ${line} --`.split(" "), ...command);

async function cgroupFile(name: string, file: string): Promise<string> {
  const { id, node } = await cluster.container(name);
  return read(`${cluster.dev.node(node).cgroupDirs[0]}/godwit/${id}/${file}`);
}

/** Runs kinds of work in a container named after their group, and expects them to notice nothing of `disturb`. */
async function expectUndisturbed(
  group: string,
  kinds: string[],
  disturb: () => Promise<unknown>,
): Promise<void> {
  // Random addresses are Debian's default. They slow the emulation down, so only these tests of memory have them.
  shell("sysctl kernel.randomize_va_space=2");
  onTestFinished(() => void shell("sysctl kernel.randomize_va_space=0"));
  await run(`--memory 512m --env PACE=10 ${group} python`, ...workloadCommand(group, kinds));
  const all = async (folder: "ready" | "result"): Promise<Record<string, string>> => {
    const where = await cluster.container(group);
    return await until(`${group} to write its ${folder} files`, () => {
      const found = writtenBy(cluster, where, folder);
      return Object.keys(found).length === kinds.length && found;
    });
  };
  await all("ready");
  await disturb();
  await cluster.sh(group, "touch /finish");
  expect(await all("result")).toEqual(Object.fromEntries(kinds.map((kind) => [kind, "ok"])));
}

/** Each of these shells is the parent of the next, so they are no crowd, and share one core while they are dumped. */
const CHAIN =
  "deeper() { if [ $1 = 0 ]; then while sleep 1; do echo tick; done; else (deeper $(($1 - 1))); fi; true; }; deeper 6";

async function expectTicks(name: string): Promise<void> {
  const before = await godwit(`logs ${name}`);
  await until(`${name} to go on`, async () => (await godwit(`logs ${name}`)) !== before, 15_000);
  await expect.poll(() => cluster.container(name)).toMatchObject({ state: "running", restarts: 0 });
}

/** Moves a container to n2, and acts while an agent stands still before a point of that move. */
async function moveHeldAt(name: string, node: string, point: string, act: () => unknown) {
  const { stateDir } = cluster.dev.node(node);
  orderHold(stateDir, { point, when: "before" });
  const { id } = await cluster.startMove(name, "n2");
  const pid = await until(`${node} to come to ${point}`, () => heldProcess(stateDir));
  await Promise.try(act).finally(() => process.kill(pid, "SIGCONT"));
  return await cluster.watchMigration(id, () => false);
}

test("the machine has Debian's defaults", () => {
  expect(read("/sys/kernel/mm/transparent_hugepage/enabled")).toContain("[always]");
  expect(read("/proc/sys/fs/inotify/max_user_instances")).toBe("128");
  expect(read("/sys/kernel/security/apparmor/profiles")).toContain(
    isLinuxFrom(6, 12) ? "busybox" : "lsb_release",
  );
  expect(shell("stat -fc %T /sys/fs/cgroup; systemctl is-active systemd-udevd")).toBe("cgroup2fs\nactive\n");
  const tracking = isLinuxFrom(6, 7) ? "write-protect" : "soft-dirty";
  expect(read(cluster.dev.node("n1").logPath)).toContain(`"writeTracking":{"kind":"${tracking}"`);
});

test("sparse memory gets no huge pages in a move", () =>
  expectUndisturbed("sparse", kindsOf("sparse"), async () => {
    const { siblings = 0, threads } = cluster.crowdOf(await move("sparse n2")) ?? {};
    expect([threads, siblings > 0]).toEqual([100, true]);
    await move("sparse n1 --mode checkpoint");
  }));

test("a crowd moves, with every shortcut", () =>
  expectUndisturbed("crowds", kindsOf("crowds"), async () => {
    const moved = await move("crowds n2");
    for (const [kind, least] of Object.entries({ threads: 120, siblings: 20, connections: 400 }))
      expect(cluster.crowdOf(moved)?.[kind], kind).toBeGreaterThan(least);
    const missed = cluster.dev.nodes.flatMap(
      ({ logPath }) => read(logPath).match(/(?<="shortcut":")[\w-]+/g) ?? [],
    );
    // The workload has tasks that a crowd must leave to CRIU, and older kernels cannot search a pagemap.
    expect(new Set(missed)).toEqual(new Set(isLinuxFrom(6, 7) ? ["crowd"] : ["crowd", "scan"]));
  }));

test("state that is read from the kernel's own structures moves, and Landlock is found", async () => {
  await using holder = new Holder(cluster, "holder");
  await holder.start(AS_USER, "holder", ["--all", "--only=calls,attributes,semaphores,folders,connections"]);
  await holder.move("--verify");
  await holder.check("SIGUSR2");
  await using confined = new Holder(cluster, "confined");
  await confined.start(AS_USER, "holder", ["--all", "--only=refused-landlock,refused-counter"]);
  const pids = cluster.processesOn("n1", (await cluster.container("confined")).id);
  expect(pids.flatMap((pid) => hiddenState(pid)?.blocker.kind ?? [])).toEqual(["landlock"]);
  expect(pids.filter((pid) => semaphoresOf(pid).has(3))).toHaveLength(1);
});

test("connections that belong to no process are read from the kernel's memory, and sockets keep their errors", () =>
  expectLooseEndsKept(cluster, ["move loose n2"]));

test("shared memory moves while it is written", () =>
  expectUndisturbed("memory", ["shared_and_watched", "system_v_segments", "mapped_file_shared"], async () => {
    await move("memory n2 --verify");
    // The workload demands more than ten pieces of work, and a move can be over sooner.
    const where = await cluster.container("memory");
    await until(
      "more work",
      () => Math.min(...Object.values(writtenBy(cluster, where, "count")).map(Number)) > 15,
    );
  }));

test("a container runs on all CPUs again after a checkpoint, a move that is aborted in the freeze, and a pause", async () => {
  await run("chain python", "sh", "-c", CHAIN);
  const expectFree = async (): Promise<void> => {
    await expectTicks("chain");
    expect(await cgroupFile("chain", "cpuset.cpus.effective")).toBe(read("/sys/devices/system/cpu/online"));
  };
  await expectFree();
  const { id } = await cluster.json<{ id: string }>("checkpoint", "create", "chain");
  await expectFree();
  const aborted = await moveHeldAt("chain", "n1", "criu post-dump", async () => {
    expect(await cgroupFile("chain", "cpuset.cpus.effective")).toMatch(/^\d+$/);
    shell(`kill -9 $(pgrep -P ${await cluster.dev.node("n1").agentPid()} -x criu)`);
  });
  expect(aborted.state).toBe("aborted");
  await expectFree();
  await godwit("pause chain");
  expect(await cgroupFile("chain", "cgroup.events")).toContain("frozen 1");
  await godwit("unpause chain");
  await expectFree();
  await godwit("stop chain");
  await godwit(`checkpoint restore ${id}`);
  await expectFree();
});

test("a connection wakes a sleeper, which runs before it has its shared memory", async () => {
  await using sharer = await runSharer(cluster, "sharer", "--stop-signal", "KILL", "--env", "MEBIBYTES=52");
  await godwit("sleep sharer");
  expect(await sharer.say("overwrite")).toBe("ok");
  expect(JSON.stringify(loggedOf(cluster, sharer.container, "woke"))).toContain(SHARING_STEP);
});

/** Keeps writing to the last of 64 MiB, which a first round therefore puts off. */
const HOT_PAGES = `import time
memory = bytearray(b"x") * 2 ** 26
while not time.sleep(0.05): memory[-9] ^= 1`;
/** Asks for the container's own name at the address of Docker's resolver, over TCP and UDP. */
const ASK_RESOLVER = String.raw`import _socket as s
for kind, length in (s.SOCK_STREAM, b"\0\30"), (s.SOCK_DGRAM, b""):
    line = s.socket(s.AF_INET, kind); line.settimeout(20); line.connect(("127.0.0.11", 53))
    line.send(length + b"\0\1\1\0\0\1\0\0\0\0\0\0\6writer\0\0\1\0\1"); print(s.inet_ntoa(line.recv(512)[-4:]))`;

test("volumes of both file systems, a mount inside one, the writable layer and hot pages move while they are written", async () => {
  const files = "/var/file /xfs/file /xfs/inner/file /file";
  // The first volume is filled with what the image has there.
  const volumes = "--volume btrfs:/var:size=400m,fs=btrfs --volume xfs:/xfs:size=400m,fs=xfs";
  const write = `yes | head -c 5000000 | tee ${files} >/dev/null; while sleep 0.5; do echo $((n += 1)); done | tee -a ${files}`;
  await run(
    `${volumes} --tmpfs /xfs/inner writer python`,
    "sh",
    "-c",
    `python3 -Sc "$0" & echo >/small; ${write}`,
    HOT_PAGES,
  );
  await expectTicks("writer");
  await godwit("volume snapshot create xfs early");
  await move("writer n2 --verify");
  await expectTicks("writer");
  for (const file of files.split(" ")) {
    const numbers = (await cluster.sh("writer", `tail -c +5000001 ${file}`)).trim().split("\n").map(Number);
    expect(numbers, file).toEqual(numbers.map((_, at) => at + 1));
  }
  expect(await godwit("volume snapshot ls xfs")).toContain("early");
  const { address } = await cluster.container("writer");
  expect(await cluster.must("exec", "writer", "--", "python3", "-Sc", ASK_RESOLVER)).toBe(
    `${address}\n`.repeat(2),
  );
});

test("a default volume with many files moves as an image and arrives warm, beside a quota on XFS", async () => {
  await run("--disk 300m --volume many:/data:size=1g many python", "sleep", "99999");
  // Only an image keeps the numbers of inodes.
  const look = "stat -fc %T /data; stat -c %i /data/1999; md5sum /data/large";
  const before = await cluster.sh(
    "many",
    `cd /data; seq 2000 | xargs touch; yes | head -c 5000000 >large; ${look}`,
  );
  await moveWarm(cluster, "many", "n2", "/data/large");
  expect([before.slice(0, 3), await cluster.sh("many", look)]).toEqual(["xfs", before]);
  expect(await cluster.sh("many", "fallocate -l 310M /fill 2>&1 || true")).toContain("No space left");
});

/** Each row has a flag, its value, the value that lifts it, and the file of the cgroup with what it then says. */
const LIMITS = [
  ["memory", "64m", "none", "memory.max", "67108864"],
  ["swap", "0", "unlimited", "memory.swap.max", "0"],
  ["cpus", "0.5", "0", "cpu.max", "50000 "],
  ["pids", "77", "none", "pids.max", "77"],
  ["cpuset", "0", "all", "cpuset.cpus.effective", "0$"],
  ["cpu-weight", "50", "100", "cpu.weight", "50"],
  ["io-weight", "70", "100", "io.bfq.weight", "default 70"],
  ["io-read", "8m", "none", "io.max", "rbps=8388608"],
  ["io-write", "9m", "none", "io.max", "wbps=9437184"],
  ["iops-read", "500", "none", "io.max", "riops=500"],
  ["iops-write", "600", "none", "io.max", "wiops=600"],
] as const;

test("each limit is set while the container runs, holds after a move, and is lifted", async () => {
  await run("--memory none --pids none --disk 20m limited python", "sleep", "99999");
  const settings = (): Promise<string[]> => Promise.all(LIMITS.map((row) => cgroupFile("limited", row[3])));
  const unlimited = await settings();
  await godwit(
    `update limited --net-rate 1m ${LIMITS.map(([flag, value]) => `--${flag} ${value}`).join(" ")}`,
  );
  const limited = LIMITS.map((row): unknown => expect.stringMatching(row[4]));
  expect(await settings()).toEqual(limited);
  await move("limited n2");
  expect(await settings()).toEqual(limited);
  const fill = "fallocate -l 30M /fill 2>&1 && echo fits; rm /fill; ip link show eth0";
  expect(await cluster.sh("limited", fill)).toMatch(/No space left.*qdisc tbf/s);
  await godwit(
    `update limited --disk 300m --net-rate none ${LIMITS.map(([flag, , none]) => `--${flag} ${none}`).join(" ")}`,
  );
  expect(await settings()).toEqual(unlimited);
  expect(await cluster.sh("limited", fill)).toMatch(/^fits.*qdisc noqueue/s);
});

test("a system container has inotify instances of its own, and keeps them, its users and its cgroups in a post-copy", async () => {
  const take =
    "import ctypes, signal; print(sum(ctypes.CDLL(None).inotify_init() >= 0 for _ in range(100)), flush=True)";
  const unit =
    "mkdir /sys/fs/cgroup/init.scope; echo 1 >/sys/fs/cgroup/init.scope/cgroup.procs; touch /owned; chown 33:70000 /owned";
  for (const name of ["first", "second"]) {
    await run(
      `--system --memory 64m ${name} python`,
      "sh",
      "-ec",
      `${unit}; exec python3 -Sc '${take}; signal.pause()'`,
    );
    expect(await until("its count", async () => (await godwit(`logs ${name}`)) || false)).toBe("100\n");
  }
  expect(Number(shell(`python3 -Sc '${take}'`))).toBe(100);
  await move("first n2 --mode postcopy");
  const look =
    "cat /proc/1/cgroup; stat -c %u:%g /owned; ls -l /proc/1/fd | grep -c inotify; head -n 1 /proc/meminfo";
  expect(await cluster.sh("first", look)).toMatch(/^0::\/init.scope\n33:70000\n100\nMemTotal: +65536 kB/);
});

test("an isolated container keeps its owners, limits and filters through a move and a sleep", async () => {
  await run(
    "--isolated --memory 64m --disk 300m --volume own:/data:size=64m --ulimit nofile=500:600 apart python",
    "sleep",
    "9999",
  );
  await cluster.sh("apart", "touch /owned /data/owned; chown 33:44 /owned /data/owned; rm /bin/vi");
  await move("apart n2 --verify");
  await godwit("sleep apart");
  const look =
    "stat -c %u:%g /owned /data/owned /bin; cat /proc/1/uid_map /sys/fs/cgroup/memory.max; ulimit -Hn; grep _filters /proc/1/status; ! test -e /bin/vi";
  expect(await cluster.sh("apart", look)).toMatch(
    /^33:44\n33:44\n0:0\n +0 +\d{9} +65536\n67108864\n600\nSeccomp_filters:\t2\n$/,
  );
});

test("an isolated container gets only its share of the kernel's tables", async () => {
  // The agents of a test cluster do not own the kernel, so this does it for them.
  shell("modprobe nf_conntrack");
  expect(enlargeTables(SIZES_FOR_ISOLATED)).toEqual([]);
  for (const [name, size] of Object.entries(SIZES_FOR_ISOLATED))
    expect(kernelSetting(name), name).toBeGreaterThanOrEqual(size);
  await expectShares(cluster);

  const take = (name: string, load: string) => cluster.cli(["exec", name, "--", ...TABLES, "once", load]);
  // This is twice Debian's table of AIO events.
  expect(await holdLoad(cluster, "greedy", "aio=128", "--restart never", "64m")).toBe("128 bound");
  const served = { code: 0, stdout: '{"aio": [16, "bound"]}\n' };
  expect(await take("bystander", "aio")).toMatchObject(served);
  // These events would need twice its memory. A full table would give EAGAIN.
  const { code, stderr, stdout } = await take("greedy", "aio=2048");
  expect(`${code} ${stdout}${stderr}`).toMatch(/^137 |ENOMEM/);
  expect(await take("bystander", "aio")).toMatchObject(served);
});

test("a process keeps its AppArmor profile where that is loaded, and no restore hangs where it is not", async () => {
  const FILE = "/run/godwit-test-profile";
  writeFileSync(
    FILE,
    "profile godwit-test /labelled/sh flags=(attach_disconnected) { file, signal, ptrace, unix, network, capability, }",
  );
  const [load, unload] = [`apparmor_parser --replace ${FILE}`, `apparmor_parser --remove ${FILE}`];
  shell(load);
  onTestFinished(() => void shell(`${load}; ${unload}`));
  const copy = "import os, shutil; os.mkdir('/labelled'); shutil.copy('/bin/sh', '/labelled')";
  await run(
    "labelled python",
    "python3",
    "-Sc",
    `${copy}; os.execv('/labelled/sh', ['sh', '-c', 'while sleep 1; do echo tick; done'])`,
  );
  await expectTicks("labelled");
  const label = (): Promise<string> => cluster.sh("labelled", "cat /proc/1/attr/current");
  await godwit("sleep labelled");
  expect(await label()).toContain("godwit-test");

  // The profile goes when the target has checked the dump, so CRIU fails in its last step. The second try does without.
  const moved = await moveHeldAt("labelled", "n2", "criu pre-restore", () => shell(unload));
  expect(moved.state).toBe("finished");
  await expectTicks("labelled");
  expect(await label()).not.toContain("godwit-test");
  expect(read(cluster.dev.node("n2").logPath)).toMatch(
    /refuses a process the label.*"profiles":\["godwit-test"\]/s,
  );
});
