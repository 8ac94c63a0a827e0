/** Checks that volumes keep their files through everything that happens to their containers. */

import { execFileSync } from "node:child_process";
import { linkSync, mkdirSync, readFileSync, readdirSync, unlinkSync, writeFileSync } from "node:fs";

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { type MoveRow, TestCluster, until } from "./cluster.ts";
import { expectGroupToFollowInMove, expectHolesAndFullVolume, expectTakeOver } from "./replicas.ts";
import { moveWarm } from "./warm-files.ts";
import { paceOf, workloadCommand } from "./workload-program.ts";
import { FS } from "./volume-kind.ts";

interface VolumeRow {
  readonly name: string;
  readonly id: string;
  readonly node: string | null;
  readonly replica: { readonly node: string; readonly copiedAt: string | null } | null;
  readonly snapshots: readonly { readonly name: string }[];
}

const MIB = 2 ** 20;
let cluster: TestCluster;
let scratch: string;
beforeAll(async () => {
  cluster = await TestCluster.start(3, { leaseMs: 5_000, rehearsals: false });
  scratch = `${cluster.dev.dataDir}/shared`;
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});
afterEach(async () => {
  for (const [list, remove] of [
    ["service ls", "service rm"],
    ["ps", "rm -f"],
    ["volume ls", "volume rm --now"],
  ] as const) {
    const names = (await cluster.json<{ name: string }[]>(...list.split(" "))).map(({ name }) => name);
    if (names.length > 0) await godwit(`${remove} ${names.join(" ")}`);
  }
});

const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
const refusal = async (line: string): Promise<string> => (await cluster.cli(line.split(" "))).stderr;
const run = (name: string, flags: string): Promise<string> =>
  godwit(`run --stop-signal KILL ${flags} ${name} redis -- sleep 9999`);
const volume = (name: string): Promise<VolumeRow> => cluster.json("volume", "inspect", name);
const move = (line: string): Promise<MoveRow> => cluster.json("move", ...line.split(" "));
const copies = (): string[] => ["n1", "n2", "n3"].flatMap((node) => cluster.volumeFoldersOn(node));
const kept = (): Promise<{ id: string }[]> => cluster.json("kept", "ls");

test("a volume moves with its container, sends only differences on the way back, and outlives it", async () => {
  await godwit("volume create data --size 200m");
  await run("first", "--node n1 --volume data:/data");
  await cluster.sh(
    "first",
    "mkdir /data/below; dd if=/dev/urandom of=/data/big bs=1M count=20; sync -f /data",
  );
  expect(await refusal("run --volume data:/data second redis -- true")).toContain("is used by first");
  expect(await refusal("volume rm data")).toContain("is used by first");
  expect(await refusal("checkpoint create first")).toContain("cannot have checkpoints");
  const { predicted } = await cluster.json<{ predicted: MoveRow }>("move", "first", "n2", "--dry-run");
  expect(predicted.filesystemBytes).toBeGreaterThan(20 * MIB);
  expect((await move("first n2")).filesystemBytes).toBeGreaterThan(20 * MIB);

  await cluster.sh("first", "dd if=/dev/urandom of=/data/big bs=1M count=4 seek=5 conv=notrunc");
  // `btrfs receive` makes this file in the top folder, whose time the verification compares.
  await cluster.sh("first", "touch /data/below/new");
  const sum = await cluster.sh("first", "md5sum /data/big");
  const { filesystemBytes } = await move("first n1");
  expect(filesystemBytes / (4 * MIB)).toBeGreaterThan(1);
  expect(filesystemBytes / (4 * MIB)).toBeLessThan(1.02);
  expect((await moveWarm(cluster, "first", "n2", "/data/big")).filesystemBytes).toBeLessThan(MIB);
  await move("first n3 --mode cold");
  expect(await cluster.sh("first", "md5sum /data/big")).toBe(sum);

  await godwit("rm -f first");
  await run("second", "--system --volume data:/data:ro");
  expect(await cluster.container("second")).toMatchObject({ node: "n3" });
  await move("second n1");
  expect(await cluster.sh("second", "md5sum /data/big; stat -c %u /data/big")).toBe(`${sum}0\n`);
  expect(await refusal("exec second -- touch /data/new")).toContain("Read-only");

  const { id } = await volume("data");
  await godwit("rm -f second");
  await godwit("volume rm data");
  expect([copies(), await cluster.json("volume", "ls")]).toEqual([[id], []]);
  expect(await godwit("kept ls")).toMatch(new RegExp(`^${id} +volume/data +n1 .*was removed`, "m"));
  await until("its loop devices to go", () => !execFileSync("losetup").toString().includes(id));

  expect(await refusal(`kept rm ${id}`)).toContain("add --now");
  expect([copies(), await kept()]).toMatchObject([[id], [{ id }]]);
  await godwit(`kept restore ${id}`);
  await run("third", "--volume data:/data");
  expect(await cluster.sh("third", "md5sum /data/big")).toBe(sum);
  await move("third n2");
  const restored = await volume("data");
  await godwit("rm -f third");
  await godwit("volume rm --now data");
  expect([copies(), await kept()]).toEqual([[], []]);
  await until("its loop devices to go", () => !execFileSync("losetup").toString().includes(restored.id));
});

test("a volume is converted to XFS, and is copied, moved and replicated while its container writes", async () => {
  await run("first", `--node n1 --volume data:/data:size=200m,copies=2`);
  await cluster.sh("first", "dd if=/dev/urandom of=/data/big bs=1M count=20; echo old >/data/file");
  await godwit("volume snapshot create data old");
  const sum = await cluster.sh("first", "md5sum /data/big");
  expect(await refusal("volume convert data zfs")).toContain("use btrfs or xfs");
  expect(await refusal("volume convert data xfs")).toContain('run "godwit stop first" first');
  await godwit("rm -f first");
  expect(await godwit("volume convert data xfs")).toBe("data has 200 MiB of xfs and a replica\n");

  // In a copy of one moment, the first file has as many lines as the second, or one more.
  const writer = "cd /data; echo new >file; while :; do echo >>a; echo >>z; sleep 0.01; done";
  await cluster.must(
    ..."run --stop-signal KILL --volume data:/data second redis -- sh -c".split(" "),
    writer,
  );
  const mounted = "grep -o ' /data [a-z]*' /proc/mounts";
  // The replica's copy from before the conversion is no base for a move.
  const startedAtMs = Date.now();
  const replica = await until("a new copy on its replica", async () => {
    const { copiedAt, node } = (await volume("data")).replica ?? {};
    return copiedAt && Date.parse(copiedAt) > startedAtMs ? node : undefined;
  });
  for (const node of [replica, replica === "n2" ? "n3" : "n2"]) {
    const { filesystemBytes } = await move(`second ${node}`);
    expect(filesystemBytes < MIB).toBe(node === replica);
    expect(await cluster.sh("second", `${mounted}; md5sum /data/big`)).toBe(` /data xfs\n${sum}`);
  }
  await godwit("volume snapshot create data busy");
  await godwit(`volume export data ${scratch}/busy.tar`);
  await godwit(`volume create copy --size 100m --fs xfs --from ${scratch}/busy.tar`);
  await run("reader", "--volume copy:/data");
  const lead = "echo $(($(wc -l </data/a) - $(wc -l </data/z))); cat /data/file";
  expect(await cluster.sh("reader", lead)).toMatch(/^[01]\nnew\n$/);

  await godwit("rm -f second");
  await godwit("volume snapshot restore data old");
  await godwit("volume convert data btrfs");
  await run("third", "--volume data:/data");
  expect(await cluster.sh("third", `${mounted}; cat /data/file`)).toBe(" /data btrfs\nold\n");
  expect(await volume("data")).toMatchObject({
    fileSystem: "btrfs",
    snapshots: [{ name: "old" }, { name: "busy" }, { name: "before-restore" }],
  });
});

test("an XFS volume with many files moves as an image, with a removed name that is still open", async () => {
  const writer =
    "cd /data; seq 2000 | xargs touch; ln 1 gone; exec 3>>gone; rm gone; while :; do echo >&3; sleep 0.01; done";
  await cluster.must(
    ..."run --node n1 --stop-signal KILL --disk 300m --volume data:/data:size=300m many redis -- sh -c".split(
      " ",
    ),
    writer,
  );
  const look = "test -s /data/1 && ls -i /data | md5sum";
  const inodes = await until("its files", () => cluster.sh("many", look));
  for (const line of ["many n2", "many n1"]) {
    await move(line);
    expect(await cluster.sh("many", look)).toBe(inodes);
  }
  // This is the smallest size of an XFS.
  expect(await cluster.sh("many", "df -m / | awk 'END {print $2}'")).toBe("576\n");
});

longTest("a full volume without a container moves with its snapshots, and back", async () => {
  await run("first", `--node n1 --volume data:/data:size=100m${FS}`);
  await cluster.sh("first", "echo old >/data/file");
  await godwit("volume snapshot create data old");
  expect(await refusal("volume move data n2")).toContain("moves with first");
  await cluster.sh("first", "echo new >/data/file; dd if=/dev/zero of=/data/fill bs=64k count=9999; true");
  await godwit("rm -f first");
  for (const node of ["n2", "n1", "n3"])
    expect(await godwit(`volume move data ${node}`)).toBe(`data moved to ${node}\n`);
  expect(await volume("data")).toMatchObject({ node: "n3", replica: null, snapshots: [{ name: "old" }] });
  await run("second", "--volume data:/data");
  expect(await cluster.sh("second", "rm /data/fill; cat /data/file")).toBe("new\n");
});

longTest("open, locked, mapped and watched files in a volume move", async () => {
  await cluster.importImages("python");
  for (const [flags, group, ...kinds] of [
    ["--init", "files", "deleted_but_open", "open_name_removed", "replaced_while_open", "locks"],
    ["--system", "channels", "inotify", "unix_stream_named", "fifo"],
    ["--init", "memory", "mapped_file_shared", "mapped_in_passing"],
  ] as const) {
    const words = `--node n1 ${flags} --stop-signal KILL --volume ${group}:/data:size=100m${FS} ${group} python --`;
    await cluster.must("run", ...paceOf(group), ...words.split(" "), ...workloadCommand(group, kinds));
    const read = (folder: string): Promise<string[]> =>
      until(`its ${folder} files`, async () => [
        await cluster.sh(group, `cd /${folder}; cat ${kinds.join(" ")}`),
      ]);
    await read("ready");
    await move(`${group} n2`);
    await cluster.sh(group, "touch /finish");
    expect(await read("result")).toEqual(["ok".repeat(kinds.length)]);
  }
});

test("a new volume gets the image's files, holds its size, moves when it is full, and grows while it is used", async () => {
  await run("full", `--node n1 --system --volume full:/etc:size=100m${FS}`);
  expect(await cluster.sh("full", "stat -c %u /etc/passwd")).toBe("0\n");
  const fill = async (): Promise<number> =>
    Number(
      await cluster.sh(
        "full",
        "dd if=/dev/zero bs=64k count=9999 2>/dev/null >>/etc/fill; stat -c %s /etc/fill",
      ),
    ) / MIB;
  expect(await fill()).toBeCloseTo(100, -0.6);
  await move("full n2");
  const freeMib = async (): Promise<number> =>
    Number(await cluster.sh("full", "df -m /etc | awk 'END {print $4}'"));
  await until("the move's slack to be taken back", async () => (await freeMib()) < 4);
  expect(await refusal("volume resize full 80m")).toContain("delete files");
  await godwit("volume resize full 300m");
  await until("the volume to grow", async () => (await freeMib()) < 204 && (await fill()) > 290);
  expect(await fill()).toBeLessThan(306);
});

longTest(
  "a host without room refuses a volume that is moved, imported or cloned to it, and keeps none of it",
  async () => {
    const folder = `${cluster.dev.node("n2").dataDir}/volumes`;
    const onHost = async (...argv: string[]): Promise<string> => {
      const { code, stderr, stdout } = await cluster.dev.run("n2", argv);
      if (code !== 0) throw new Error(stderr);
      return stdout;
    };
    // A btrfs of this size keeps all of the file in its cache, where the host's disk does not count it.
    await run("large", `--node n1 --volume large:/data:size=2g${FS || ",fs=btrfs"}`);
    const sum = await cluster.sh("large", "dd if=/dev/urandom of=/data/big bs=1M count=60; md5sum /data/big");
    await godwit(`volume export large ${scratch}/large.tar`);
    // This leaves 24 MiB beside the agent's reserve.
    await onHost("mount", "-t", "tmpfs", "-o", "size=280m", "small", folder);
    try {
      for (const line of [
        `volume create copy --size 2g --fs btrfs --node n2 --from ${scratch}/large.tar`,
        "clone large twin --node n2",
        "move large n2",
      ]) {
        expect(await refusal(line)).toContain("no room");
        await until(`n2 to be empty after ${line}`, async () => (await onHost("ls", folder)) === "", 30_000);
      }
      await godwit("rm -f large");
      expect(await refusal("volume move large n2")).toMatch(/large stays on n1: .*no room/);
      await until("n2 to be empty", async () => (await onHost("ls", folder)) === "", 30_000);
    } finally {
      await onHost("umount", "--lazy", folder);
    }
    await run("large", "--volume large:/data");
    expect(await cluster.json("volume", "ls")).toMatchObject([{ name: "large", node: "n1", snapshots: [] }]);
    expect(await cluster.sh("large", "md5sum /data/big")).toBe(sum);
  },
);

test("snapshots move with a volume, are restored and exported, and a tar or a folder is imported", async () => {
  mkdirSync(`${scratch}/old/sub`, { recursive: true });
  writeFileSync(`${scratch}/old/sub/file`, "one\n", { mode: 0o640 });
  execFileSync("chown", ["33:44", `${scratch}/old/sub/file`]);
  await godwit(`volume create data --size 100m --node n1 --from ${scratch}/old`);
  await run("user", "--volume data:/data");
  await godwit("volume snapshot create data one");
  await cluster.sh("user", "echo two >/data/sub/file");
  await move("user n2");
  expect(await refusal("volume snapshot create data one")).toContain("already");
  expect(await refusal("volume snapshot restore data one")).toContain("not stopped");
  for (const [snapshot, content] of [
    ["one", "one\n"],
    ["before-restore", "two\n"],
  ]) {
    await godwit("stop user");
    await godwit(`volume snapshot restore data ${snapshot}`);
    await godwit("start user");
    expect(await cluster.sh("user", "cat /data/sub/file")).toBe(content);
  }

  await godwit(`volume export data ${scratch}/one.tar --snapshot one`);
  execFileSync("gzip", [`${scratch}/one.tar`]);
  await godwit(`volume create twin --size 100m --from ${scratch}/one.tar.gz`);
  await run("twin", "--volume twin:/data");
  expect(await cluster.sh("twin", "cat /data/sub/file; stat -c '%u:%g %a' /data/sub/file")).toBe(
    "one\n33:44 640\n",
  );
  await godwit("volume snapshot rm data one");
  expect((await volume("data")).snapshots.map(({ name }) => name)).toEqual([
    expect.stringMatching(/^before-restore-\d+$/),
    "before-restore",
  ]);

  // The second restore has kept what the first one replaced.
  const replaced = await kept();
  expect(replaced).toMatchObject([{ volume: "data" }, { volume: "data", stays: true }]);
  await cluster.sh("user", "echo three >/data/sub/file");
  await godwit("stop user");
  await godwit(`kept restore ${replaced[0]?.id}`);
  await godwit("start user");
  expect(await cluster.sh("user", "cat /data/sub/file")).toBe("two\n");

  writeFileSync(`${scratch}/broken.tar`, "x".repeat(2048));
  expect(await refusal(`volume create broken --size 100m --from ${scratch}/broken.tar`)).toContain(
    "cannot import",
  );
  expect(await refusal("volume inspect broken")).toContain("no volume");
});

test("each replica of a service has a volume of its own, which its successor gets", async () => {
  const apply = async (version: number): Promise<void> => {
    const container = `image: redis, command: [sleep, "9999"], stopSignal: KILL, env: {V: "${version}"}, volumes: ["data:/data:size=64m"]`;
    const yaml = `name: store\nreplicas: 2\nupdate: {monitor: 0s}\ncontainer: {${container}}\n`;
    writeFileSync(`${scratch}/store.yaml`, yaml);
    await godwit(`apply ${scratch}/store.yaml`);
  };
  await apply(1);
  for (const name of ["store-1", "store-2"]) await cluster.sh(name, `echo ${name} >/data/name`);
  await apply(2);
  for (const name of ["store-1", "store-2"])
    expect(await cluster.sh(name, "echo $V $(cat /data/name)")).toBe(`2 ${name}\n`);
});

test("shared storage is not copied, has one writer, and a lock on it prevents a live move", async () => {
  mkdirSync(`${scratch}/db`);
  await run("writer", "--node n1 --volume shared:/db:/data");
  expect(await refusal("run --volume shared:/:/data other redis -- true")).toContain(
    "writer writes to shared:/db",
  );
  expect(await refusal("run --volume shared:/none:/data:ro typo redis -- true")).toContain(
    "there is no folder /none",
  );
  await cluster.sh("writer", "dd if=/dev/urandom of=/data/big bs=1M count=2");
  expect((await move("writer n2")).filesystemBytes).toBeLessThan(MIB);
  await cluster.sh("writer", "echo moved >/data/file");
  expect(readFileSync(`${scratch}/db/file`, "utf8")).toBe("moved\n");
  await cluster.importImages("python");
  await godwit("rm -f writer");
  const program =
    "import fcntl, time; f = open('/data/file'); fcntl.flock(f, fcntl.LOCK_EX); open('/locked', 'w'); time.sleep(9999)";
  await cluster.must(
    ..."run --node n1 --stop-signal KILL --volume shared:/db:/data locker python -- python3 -c".split(" "),
    program,
  );
  await until("the lock", () => cluster.sh("locker", "ls /locked"));
  expect(await refusal("move locker n2")).toContain("holds a lock on /data/file");
  await move("locker n2 --mode cold");
});

longTest("removed files on shared storage move, unless their only other name is out of reach", async () => {
  mkdirSync(`${scratch}/spool/new`, { recursive: true });
  const program = `
import mmap, os, time
os.chdir("/data")
def removed(name, other=None):
    file = os.open(name, os.O_RDWR | os.O_CREAT)
    os.write(file, b"old")
    if other: os.link(name, other)
    os.unlink(name)
    return file
opened, alone, behind = removed("a", "b"), removed("c"), removed("d", "new/e")
mapped = mmap.mmap(behind, 3)
os.mkdir("gone"); os.chdir("gone"); os.rmdir("/data/gone")
open("/ready", "w")
while not os.path.exists("/finish"): time.sleep(0.05)
os.write(opened, os.pread(alone, 3, 0)); mapped[:] = b"new"
open("/done", "w"); time.sleep(9999)`;
  await cluster.importImages("python");
  await cluster.must(
    ..."run --node n1 --stop-signal KILL --volume shared:/spool:/data spooler python -- python3 -c".split(
      " ",
    ),
    program,
  );
  await until("its files", () => cluster.sh("spooler", "ls /ready"));
  for (const node of ["n2", "n1"]) await move(`spooler ${node}`);
  await cluster.sh("spooler", "touch /finish");
  await until("its writes", () => cluster.sh("spooler", "ls /done"));
  expect(readdirSync(`${scratch}/spool`, { recursive: true, encoding: "utf8" }).sort()).toEqual([
    "b",
    "new",
    "new/e",
  ]);
  expect(["b", "new/e"].map((name) => readFileSync(`${scratch}/spool/${name}`, "utf8"))).toEqual([
    "oldold",
    "new",
  ]);
  linkSync(`${scratch}/spool/b`, `${scratch}/outside`);
  unlinkSync(`${scratch}/spool/b`);
  expect(await refusal("move spooler n2")).toContain("removed file on shared storage open (/data/b)");
});

test("file systems below a storage's root are mounted, and one that hangs holds up only its own container", async () => {
  const onHost = (script: string): Promise<string> =>
    cluster.must("dev", "exec", "--data", cluster.dev.dataDir, "n1", "--", "sh", "-ec", script);
  await onHost(`cd ${scratch}; mkdir -p dead pool; mount -t tmpfs pool pool
    mkdir pool/set; mount -t tmpfs set pool/set; echo inner >pool/set/file`);
  await run("guest", "--system --node n1 --volume shared:/pool:/data:ro");
  expect(await cluster.sh("guest", "cat /data/set/file; touch /data/set/new 2>&1 || true")).toMatch(
    /inner\n.*Read-only/,
  );
  expect(await refusal("move guest n2")).toContain("/data/set is another file system");

  // Nobody reads this FUSE connection, so every call waits until the sleep is killed.
  const holder = await onHost(`exec 3<>/dev/fuse
    mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead ${scratch}/dead
    sleep 120 >/dev/null 2>&1 & echo $!`);
  try {
    await run("stuck", "--detach --node n1 --volume shared:/dead/db:/data");
    await until("the warning", async () => (await godwit("status")).includes("shared does not answer on n1"));
    await expect.poll(() => godwit("why stuck")).toContain("it waits for the storage shared");
    expect(await cluster.sh("guest", "cat /data/set/file")).toBe("inner\n");
    await godwit("rm -f stuck guest");
    expect(await onHost(`cat ${scratch}/pool/set/file`)).toBe("inner\n");
  } finally {
    await onHost(`kill ${holder.trim()}; umount -lc ${scratch}/dead ${scratch}/pool`);
  }
});

test("a drain with --all takes stopped containers and unused volumes along, and runs nothing", async () => {
  const script = "echo ran >>/runs; echo ran >>/data/runs; cat /runs /data/runs; exit 3";
  await cluster.cli([
    ...`run --node n1 --restart never --volume job:/data:size=64m${FS} job redis -- sh -c`.split(" "),
    script,
  ]);
  await run("user", `--node n1 --volume spare:/data:size=64m${FS}`);
  await cluster.sh("user", "echo kept >/data/file");
  await godwit("rm -f user");
  await godwit("volume create empty --size 64m --node n1");
  try {
    expect(await refusal("node drain n1")).toContain("stay on n1: job, volume empty, volume spare");
    await godwit("node drain --all n1");
  } finally {
    await godwit("node uncordon n1");
  }
  for (const name of ["job", "empty", "spare"]) expect((await volume(name)).node).not.toBe("n1");
  await move("--stopped job n1");
  expect(await cluster.json("inspect", "job")).toMatchObject({ node: "n1", state: "exited", exitCode: 3 });
  expect(await godwit("logs job")).toBe("ran\n".repeat(2));
  await cluster.cli(["start", "job"]);
  await until("its second run", async () => (await godwit("logs job")) === "ran\n".repeat(6));
  await run("user", "--volume spare:/data");
  expect(await cluster.sh("user", "cat /data/file")).toBe("kept\n");
});

test("a replica changes places with its volume in a move, and takes over when the host is lost", () =>
  expectTakeOver(cluster));

test("the replicas of two volumes follow during a slow move, and take over with files of one moment", () =>
  expectGroupToFollowInMove(cluster));

longTest("a punched hole stays a hole in the replica, and a full volume is replicated", () =>
  expectHolesAndFullVolume(cluster),
);
