/** Tests what containers are given and what they are denied, before and after moves. */

import { randomBytes } from "node:crypto";
import {
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { readBootId } from "../../shared/linux/proc.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { HIGH_ID, IS_ISOLATED, REDIS_COMMAND, REDIS_IMAGE, TestCluster, until } from "./cluster.ts";
import { bootIdIn, expectSandboxMoves, expectSystemContainerMoves } from "./sandbox-moves.ts";
import { TWO_ROOTS } from "./workload-program.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, { lxcfs: true });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("a container keeps its sandbox in a move", mainPathOf("containers", "security"), async () => {
  await expectSandboxMoves(cluster);
  const bootId = await bootIdIn(cluster, "boxed");
  expect(bootId).toMatch(/^[0-9a-f-]{36}$/);
  expect(bootId).not.toBe(readBootId());
});

test("--args keeps the image's entrypoint, and setuid programs work by default", async () => {
  await cluster.must("image", "import", "--entrypoint", "sleep", "--cmd", "1", "sleeper", REDIS_IMAGE);
  expect((await cluster.cli(["run", "mistaken", "sleeper", "--", "9999"])).stderr).toContain("with --args");
  await cluster.must("rm", "-f", "mistaken");
  await cluster.must("run", "--args", "usual", "sleeper", "--", "9999");
  expect(await cluster.sh("usual", "xargs -0 </proc/1/cmdline")).toBe("sleep 9999\n");
  // Busybox would give the privileges up again, so redis is the setuid program.
  await cluster.sh("usual", "chmod u+s $(which redis-server)");
  const script = "redis-server --port 0 --logfile /made; stat -c %u /made";
  expect(await cluster.must("exec", "-u", "nobody", "usual", "--", "sh", "-c", script)).toBe("0\n");
});

test("update and rename change a running container, and a move keeps the changes", async () => {
  const first = ["--node", "n1", "--memory", "64m", "--pids", "50", "-e", "A=1", "--publish", "7000:6379"];
  await cluster.must("run", ...first, "before", "redis", "--", ...REDIS_COMMAND);
  await cluster.must("update", "before", "--memory", "96m", "--publish", "7001:6379", "--unpublish", "7000");
  await cluster.must("rename", "before", "after");
  const limits = (): Promise<string> =>
    cluster.sh(
      "after",
      "cd /sys/fs/cgroup; cat memory.max pids.max memory/memory.limit_in_bytes pids/pids.max; hostname",
    );
  const isOpen = async (port: number): Promise<boolean> =>
    (
      await cluster.dev.run("n2", [
        "bash",
        "-c",
        `: </dev/tcp/${cluster.dev.node("n1").underlayAddress}/${port}`,
      ])
    ).code === 0;
  await expect.poll(limits).toBe(`${96 * 2 ** 20}\n50\nbefore\n`);
  await expect.poll(async () => [await isOpen(7000), await isOpen(7001)]).toEqual([false, true]);
  await cluster.must("move", "after", "n2");
  await cluster.must("update", "after", "--pids", "none");
  await expect.poll(limits).toBe(`${96 * 2 ** 20}\nmax\nbefore\n`);
  expect(await cluster.container("after")).toMatchObject({ restarts: 0 });

  await cluster.sh("after", "echo kept >/file");
  expect(await cluster.cli(["update", "after", "-e", "B=2"])).toMatchObject({ code: 3 });
  expect(await cluster.must("update", "after", "-e", "B=2", "--restart")).toBe(
    "after updated and restarted\n",
  );
  expect((await cluster.cli(["enter", "after"], "echo $A $B $PWD; cat /file")).stdout).toBe(
    "1 2 /root\nkept\n",
  );
});

longTest(
  "a container moves with more in /dev/shm than its lowered memory limit would give room for",
  async () => {
    await cluster.must(
      "run",
      "--node",
      "n1",
      "--memory",
      "256m",
      "--lxcfs",
      "shrunk",
      "redis",
      "--",
      "sleep",
      "9999",
    );
    await cluster.sh("shrunk", "yes | head -c 70000000 >/dev/shm/large");
    await cluster.must("update", "shrunk", "--memory", "128m");
    await cluster.must("move", "shrunk", "n2");
    expect(await cluster.sh("shrunk", "wc -c </dev/shm/large; head -1 /proc/meminfo | xargs")).toBe(
      "70000000\nMemTotal: 131072 kB\n",
    );
    await cluster.must("update", "shrunk", "--memory", "512m");
    await expect.poll(() => cluster.sh("shrunk", "df -m /dev/shm | awk 'END {print $2}'")).toBe("256\n");
    await cluster.must("rm", "-f", "shrunk");
  },
);

test("a device can be opened only if it was asked for, also after a move", async () => {
  await cluster.must(
    "run",
    "--node",
    "n1",
    "--device",
    "/dev/net/tun",
    "tunnel",
    "redis",
    "--",
    "sleep",
    "9999",
  );
  await cluster.must("move", "tunnel", "n2");
  const script =
    "true <>/dev/net/tun && echo open; (mknod /dev/fuse c 10 229 && true <>/dev/fuse) 2>&1; true";
  expect(await cluster.sh("tunnel", script)).toMatch(/^open\n.*not permitted\n$/);
});

test("a system container with SYS_ADMIN may mount, but gets no further user namespace", async () => {
  const rest = [
    "--system",
    "--cap-add",
    "SYS_ADMIN",
    "--device",
    "/dev/fuse",
    "mounter",
    "redis",
    "--",
    "sleep",
    "9999",
  ];
  await cluster.must("run", ...rest);
  await cluster.sh(
    "mounter",
    "unshare -m mount -t fuse -o fd=9,rootmode=40000,user_id=0,group_id=0 test /root 9<>/dev/fuse",
  );
  for (const script of ["unshare -U true", "umount -l /proc/sys && true >>/proc/sys/kernel/core_pattern"])
    expect((await cluster.cli(["exec", "mounter", "--", "sh", "-c", script])).stderr).toMatch(
      /not permitted|permission denied/i,
    );
  await cluster.must("rm", "-f", "mounter");
});

test("a system container moves with its own mounts and mount namespaces, and names those that cannot", async () => {
  const unit =
    "mount --bind /tmp/own /tmp; mount -t tmpfs own /root; echo kept >/root/file; mount -o remount,ro,bind /; touch /tmp/ready; exec sleep 9999";
  const script = `mkdir /tmp/own; unshare -m sh -ec '${unit}' & echo $! >/pid; wait`;
  const flags = "--node n1 --system --cap-add SYS_ADMIN".split(" ");
  await cluster.must("run", ...flags, "units", "redis", "--", "sh", "-c", script);
  await until("its mounts", () => cluster.sh("units", "ls /tmp/own/ready"));
  const bootId = await bootIdIn(cluster, "units");
  for (const to of ["n2", "n1"]) {
    await cluster.must("move", "units", to);
    const look = "cd /proc/$(cat /pid)/root; ls tmp; cat root/file; touch file 2>&1; ls /root";
    expect(await cluster.sh("units", look)).toBe("ready\nkept\ntouch: file: Read-only file system\n");
    const inUnit = await cluster.sh("units", "cat /proc/$(cat /pid)/root/proc/sys/kernel/random/boot_id");
    expect(inUnit.trim()).toBe(bootId);
  }
  await cluster.sh("units", "mount -t tmpfs other /tmp");
  expect((await cluster.cli(["move", "units", "n2"])).stderr).toContain("something else at /tmp");
  await cluster.sh("units", "umount /tmp; mount -t ramfs other /root");
  await until("the obstacle", async () =>
    (await cluster.cli(["why", "units"])).stdout.includes("ramfs at /root"),
  );
  await cluster.must("rm", "-f", "units");
});

test("a system container moves with a mount of a cgroup's file, as systemd makes for a sandboxed unit", async () => {
  // CRIU reaches this mount long before the target has made so many cgroups, unless it has to wait for them.
  const file = "/sys/fs/cgroup/units/last/cgroup.procs";
  const cgroups = "cd /sys/fs/cgroup; mkdir units; cd units; mkdir $(seq 250) last $(seq 251 500)";
  const script = `${cgroups}; cd /; mount --bind ${file} ${file}; touch /ready; exec sleep 9999`;
  const flags = "--node n1 --system --cap-add SYS_ADMIN".split(" ");
  await cluster.must("run", ...flags, "bound", "redis", "--", "sh", "-ec", script);
  await until("its mount", () => cluster.sh("bound", "ls /ready"));
  await cluster.must("move", "bound", "n2");
  expect(await cluster.sh("bound", "cat /proc/1/mountinfo")).toContain(` /units/last/cgroup.procs ${file} `);
  await cluster.must("rm", "-f", "bound");
});

test.for(["sockets", "owners"])("mount namespaces move while a user's %s are restored", async (kind) => {
  await cluster.importImages("python");
  const flags = "--node n1 --system --cap-add SYS_ADMIN".split(" ");
  await cluster.must("run", ...flags, kind, "python", "--", "python3", "-c", TWO_ROOTS, kind);
  await until("its files", () => cluster.sh(kind, "ls /tmp/mapped /tmp/opened"));
  for (const to of ["n2", "n1"]) await cluster.must("move", kind, to);
  expect(await cluster.sh(kind, "cat /proc/[0-9]*/maps | grep -cE '/tmp/(inner|outer)$'")).toBe("800\n");
  await cluster.must("rm", "-f", kind);
});

test("a tmpfs behind a symbolic link is refused", async () => {
  const { code, stderr } = await cluster.cli([
    "run",
    "--tmpfs",
    "/bin/sh/x",
    "linked",
    "redis",
    "--",
    "true",
  ]);
  expect([code, stderr]).toEqual([1, expect.stringContaining("/bin/sh is a symbolic link")]);
  await cluster.must("rm", "-f", "linked");
});

describe("a system container that has moved there and back", () => {
  beforeAll(() => expectSystemContainerMoves(cluster));

  test("runs as nobody that the host knows", async () => {
    const { id, node } = await cluster.container("server");
    const users = cluster
      .processesOn(node, id)
      .map((pid) => /^Uid:\t(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
    expect([...new Set(users)]).toEqual([IS_ISOLATED ? expect.stringMatching(/^\d{9}$/) : "1000000000"]);
  });

  // Files are only opened, so that nothing would happen if a guard were missing.
  test.each([
    "mknod /device c 1 3",
    "mount -t tmpfs none /root",
    "unshare -U true",
    "ip link set lo mtu 65535",
    "true >>/proc/sys/kernel/core_pattern",
    "true >>/sys/fs/cgroup/cgroup.freeze",
    "true >>/sys/fs/cgroup/cgroup.max.descendants",
    "true >>/sys/fs/cgroup/cgroup.subtree_control",
    "true </proc/kpageflags",
  ])("may not: %s", async (script) => {
    const { stderr } = await cluster.cli(["exec", "server", "--", "sh", "-c", script]);
    expect(stderr).toMatch(/not permitted|permission denied|read-only/i);
  });

  test("takes files from cp as its own root's, and gives them back unchanged", async () => {
    using local = mkdtempDisposableSync(`${tmpdir()}/godwit-cp-`);
    const content = randomBytes(3_000_000);
    mkdirSync(`${local.path}/-out/inner`, { recursive: true });
    writeFileSync(`${local.path}/-out/inner/data`, content, { mode: 0o750 });
    symlinkSync("inner/data", `${local.path}/-out/link`);
    await cluster.must("cp", `${local.path}/-out`, "server:/root/a & b;c");
    await cluster.must("cp", `${local.path}/-out/inner/data`, "server:/root");
    expect(await cluster.sh("server", "stat -c '%u %a' /root/data")).toBe("0 750\n");
    await cluster.must("cp", "server:/root/a & b;c", `${local.path}/back`);
    await cluster.must("cp", "server:/root/data", local.path);
    expect(readlinkSync(`${local.path}/back/link`)).toBe("inner/data");
    for (const name of ["back/link", "data"]) expect(readFileSync(`${local.path}/${name}`)).toEqual(content);
    for (const paths of [
      ["server:/none", local.path],
      [local.path, "server:/none/below"],
    ])
      expect(await cluster.cli(["cp", ...paths])).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("No such file") as unknown,
      });
  });

  test("returns to a checkpoint after a clean shutdown", async () => {
    await cluster.sh("server", "redis-cli flushall; redis-cli set moment then; rm -f /shut-down");
    const { id } = await cluster.json<{ id: string }>("checkpoint", "create", "server");
    const bootId = await bootIdIn(cluster, "server");
    await cluster.must("restart", "server");
    await cluster.untilRedisAnswers("server");
    expect([bootId, readBootId()]).not.toContain(await bootIdIn(cluster, "server"));
    expect(await cluster.sh("server", "ls /shut-down; ls /run")).toBe("/shut-down\nlock\n");
    await cluster.must("stop", "server");
    await cluster.must("checkpoint", "restore", id);
    await cluster.untilRedisAnswers("server");
    expect(await cluster.sh("server", "redis-cli get moment")).toBe("then\n");
    expect(await bootIdIn(cluster, "server")).toBe(bootId);
  });

  test("keeps the owners of its files in a cold move, and leaves no mount behind", async () => {
    const { id, node } = await cluster.container("server");
    // Its cgroups must be removed whatever their names are.
    await cluster.sh("server", String.raw`mkdir -p "$(printf '/sys/fs/cgroup/\377/\376')"`);
    await cluster.must("move", "server", "--mode", "cold");
    await cluster.untilRedisAnswers("server");
    expect(await cluster.sh("server", "stat -c %u:%g /owned /")).toBe(`33:${HIGH_ID}\n0:0\n`);
    const agent = await cluster.dev.node(node).agentPid();
    expect(readFileSync(`/proc/${agent}/mountinfo`, "utf8")).not.toContain(id);
  });

  test("starts again after a reboot from inside, and stays off after a poweroff", async () => {
    const { restarts } = await cluster.container("server");
    await cluster.cli(["exec", "server", "--", "reboot"]);
    await until("the reboot", async () => (await cluster.container("server")).restarts === restarts + 1);
    await cluster.untilRedisAnswers("server");
    await cluster.cli(["exec", "server", "--", "poweroff"]);
    await until("the poweroff", async () => (await cluster.container("server")).state === "exited");
    expect(await cluster.info("server")).toMatchObject({ state: "exited", restartInMs: 0 });
    await cluster.must("start", "server");
    await cluster.untilRedisAnswers("server");
  });
});

test("a system container has its own uptime and name server, also after a move", async () => {
  const beganMs = performance.now();
  await cluster.must(..."run --node n1 --system --dns 10.80.0.9 young redis -- sleep 9999".split(" "));
  const uptime = async (): Promise<number> => parseFloat(await cluster.sh("young", "cat /proc/uptime"));
  const before = await uptime();
  await cluster.must("move", "young", "n2");
  const after = await uptime();
  expect(after).toBeGreaterThan(before);
  expect(after).toBeLessThan((performance.now() - beganMs) / 1000 + 2);
  expect(await cluster.sh("young", "cat /etc/resolv.conf")).toBe("nameserver 10.80.0.9\n");
  await cluster.must("rm", "-f", "young");
});

longTest("a sleeper joins its project's rule of isolation and leaves it again, with its files", async () => {
  await cluster.must("run", "--project", "let", "tenant", "redis", "--", ...REDIS_COMMAND);
  await cluster.sh("tenant", "echo mine >/kept; chown 33:44 /kept");
  const look = () => cluster.sh("tenant", "echo $(cat /kept; stat -c %u:%g /kept; cat /proc/1/uid_map)");
  await cluster.must("sleep", "tenant");
  await cluster.must("project", "set", "let", "--isolated", "--container-disk", "100m");
  await cluster.must("update", "tenant", "--isolated", "--restart");
  expect(await look()).toMatch(/^mine 33:44 0 \d{9} 65536\n$/);
  await cluster.must("project", "set", "let", "--no-isolated");
  await cluster.must("update", "tenant", "--no-isolated", "--restart");
  expect(await look()).toBe("mine 33:44 0 0 4294967295\n");
  await cluster.must("rm", "-f", "tenant");
});
