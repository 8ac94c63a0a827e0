/** Moves containers with sandboxes from n1 to n2 and back. These run on hosts with either version of cgroups. */

import { expect } from "vitest";

import { HIGH_ID, IS_ISOLATED } from "./cluster.ts";
import type { ClusterUser } from "./cluster-user.ts";

const linesOf = (text: string): string[] =>
  text
    .trim()
    .split("\n")
    .map((line) => line.trim().replace(/\s+/g, " "));

export const bootIdIn = async (cluster: ClusterUser, name: string): Promise<string> =>
  (await cluster.sh(name, "cat /proc/sys/kernel/random/boot_id")).trim();

/** Expects the same boot id, and the same output of each command, before and after each move. */
async function expectEverywhere(
  cluster: ClusterUser,
  name: string,
  outputs: Readonly<Record<string, string>>,
): Promise<void> {
  const bootId = await bootIdIn(cluster, name);
  for (const to of [undefined, "n2", "n1"]) {
    if (to !== undefined) await cluster.must("move", name, to);
    const said = await cluster.sh(name, Object.keys(outputs).join("\n"));
    expect(linesOf(said), `on ${to ?? "its first host"}`).toEqual(Object.values(outputs));
    expect(await bootIdIn(cluster, name)).toBe(bootId);
  }
  expect(await cluster.container(name)).toMatchObject({ state: "running", restarts: 0 });
}

/** Runs and moves the container "boxed". Redis has threads, and is not its first process. */
export async function expectSandboxMoves(cluster: ClusterUser, patienceMs?: number): Promise<void> {
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "128m", "--init", "--read-only", "--tmpfs", "/var/scratch:8m"],
    ...["--cap-drop", "all", "--cap-add", "ipc_lock", "--security-opt", "no-new-privileges"],
    ...["--ulimit", "nofile=500:600", "--ulimit", "fsize=unlimited"],
    ...["--sysctl", "net.core.somaxconn=77", "--sysctl", "kernel.msgmax=9000"],
    ...["boxed", "redis", "--", "redis-server", "--save", ""],
  );
  await cluster.untilRedisAnswers("boxed", patienceMs);
  await cluster.sh("boxed", "echo kept >/var/scratch/file");
  await expectEverywhere(cluster, "boxed", {
    "cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes": String(
      128 * 2 ** 20,
    ),
    "cut -d: -f3 /proc/1/cgroup | sort -u": "/",
    "grep ' /sys/fs/cgroup' /proc/mounts | grep -vc ' ro,'": "0",
    "readlink /proc/1/exe": "/dev/init",
    "touch /file 2>&1": "touch: /file: Read-only file system",
    "cat /var/scratch/file": "kept",
    "df -k /var/scratch | awk 'END {print $2}'": "8192",
    "grep CapBnd /proc/1/status": "CapBnd: 0000000000004000",
    "grep CapBnd /proc/self/status": "CapBnd: 0000000000004000",
    "grep -h NoNewPrivs /proc/1/status /proc/self/status | sort -u": "NoNewPrivs: 1",
    "grep -h 'open files' /proc/1/limits /proc/self/limits | sort -u": "Max open files 500 600 files",
    "cat /proc/sys/net/core/somaxconn": "77",
    "cat /proc/sys/kernel/msgmax": "9000",
    "redis-cli ping": "PONG",
  });
}

/** Makes busybox's init keep redis in a cgroup of its own, with a file of that cgroup open, as systemd would. */
const BOOT = `
cat >/etc/service <<'END'
mkdir -p /sys/fs/cgroup/services/redis /sys/fs/cgroup/empty
echo $$ >/sys/fs/cgroup/services/redis/cgroup.procs
exec redis-server --save '' 9</sys/fs/cgroup/empty/cgroup.events
END
printf '::respawn:/bin/sh /etc/service\\n::shutdown:/bin/touch /shut-down\\n' >/etc/inittab
exec /bin/init`;

/** Runs and moves the system container "server". It has enough memory to be restored by the pager. */
export async function expectSystemContainerMoves(cluster: ClusterUser, patienceMs?: number): Promise<void> {
  await cluster.must(
    "run",
    "--node",
    "n1",
    "--memory",
    "256m",
    "--system",
    "server",
    "redis",
    "--",
    "sh",
    "-c",
    BOOT,
  );
  await cluster.untilRedisAnswers("server", patienceMs);
  await cluster.sh(
    "server",
    `yes | head -c 70000000 | redis-cli -x set large; touch /owned /run/owned; chown 33:${HIGH_ID} /owned /run/owned`,
  );
  await expectEverywhere(cluster, "server", {
    ...(IS_ISOLATED
      ? { "awk '{ print $1, $3 }' /proc/1/uid_map": "0 65536" }
      : { "cat /proc/1/uid_map": "0 1000000000 1000000000" }),
    "stat -c %u:%g / /bin/busybox /etc/hosts /dev/null /tmp /sys/fs/cgroup/empty | sort -u": "0:0",
    "stat -c %u:%g /owned /run/owned | sort -u": `33:${HIGH_ID}`,
    "grep ^0: /proc/$(pidof redis-server)/cgroup": "0::/services/redis",
    "head -n 1 /proc/meminfo": "MemTotal: 262144 kB",
    "redis-cli bitcount large": "245000000",
  });
}
