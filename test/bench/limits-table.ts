/** Measures each limit on n1, and again after a move to n2. */

import { readFileSync } from "node:fs";

import type { ClusterUser } from "../e2e/cluster-user.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";
import { VmCluster } from "../vm/cluster.ts";
import { FAST_DISK, setDiskSpeed } from "../vm/installation.ts";
import { printedAtEnd } from "./table.ts";

const PROGRAM = ["python3", "-c", readFileSync(`${import.meta.dirname}/limits.py`, "utf8")];

type Row = readonly [flags: string, what: string, unit: string];
/** The limits of one group do not disturb each other's measurements, so they share a container and a move. */
const GROUPS: readonly (readonly Row[])[] = [
  [
    ["--disk 400m", "fill", "MiB until it is full, of 500"],
    ["--disk 400m", "throughput", "MiB/s written and synced"],
    ["--disk 400m", "commit", "ms to sync 8 KiB"],
    ["--cpu-weight 50", "cpu_share", "% of a busy CPU"],
    ["--io-weight 50", "disk_share", "% of a busy disk"],
  ],
  [
    ["--io-read 2m", "read", "MiB/s, direct"],
    ["--io-write 2m", "write", "MiB/s, direct"],
    ["--iops-read 100", "reads", "a second"],
    ["--iops-write 100", "writes", "a second"],
    ["--net-rate 1m", "in", "MiB/s received by TCP"],
    ["--net-rate 1m", "out", "MiB/s sent by TCP"],
    ["--pids 50", "tasks", "tasks until it is refused, of 100"],
    ["--cpuset 0", "cpus", "CPUs"],
  ],
  [
    ["--io-write 2m --disk 400m", "write", "MiB/s, direct"],
    ["--cpus 0.3", "cpu_time", "s of CPU time a second"],
  ],
  [["--memory 128m --swap 64m", "memory", "MiB until it is killed, of 300"]],
];
const BUSY_DISK = 8 * 2 ** 20;

export async function printLimits(cluster: ClusterUser): Promise<void> {
  const machines = cluster instanceof VmCluster ? cluster.machines : [];
  // Swap and the sharing of a disk are settings of the whole machine, which only a virtual one has for itself.
  const swap = "umask 077; dd if=/dev/zero of=/swap bs=1M count=256 && mkswap /swap && swapon /swap";
  await Promise.all(machines.map((machine) => machine.sh(swap)));
  const isPossible = ([, what]: Row): boolean => what !== "disk_share" || machines.length > 0;
  const setSpeed = (rate: number): Promise<unknown> =>
    Promise.all(machines.map((machine) => setDiskSpeed(machine, rate)));

  await cluster.must("image", "import", "python", PYTHON_IMAGE);
  const run = (name: string, node: string, ...flags: string[]): Promise<string> =>
    cluster.must("run", "--node", node, "--init", ...flags, name, "python", "--", ...PROGRAM, "serve");
  await Promise.all([run("peer-n1", "n1"), run("peer-n2", "n2"), run("free", "n1")]);

  async function measure(name: string, rows: readonly Row[]): Promise<number[]> {
    const { node } = await cluster.container(name);
    const { address } = await cluster.container(`peer-${node}`);
    const figures: number[] = [];
    for (const [, what] of rows) {
      if (what === "disk_share") await setSpeed(BUSY_DISK);
      const said = await cluster.must("exec", name, "--", ...PROGRAM, what, address);
      process.stderr.write(`${name} on ${node}: ${what} ${said.trim()}\n`);
      if (what === "disk_share") await setSpeed(FAST_DISK);
      figures.push(Number(said));
    }
    return figures;
  }

  using table = printedAtEnd();
  for (const rows of GROUPS.map((group) => group.filter(isPossible))) {
    await run("limited", "n1", ...[...new Set(rows.map(([flags]) => flags))].join(" ").split(" "));
    const [free, limited] = [await measure("free", rows), await measure("limited", rows)];
    await cluster.must("move", "limited", "n2");
    const moved = await measure("limited", rows);
    for (const [at, [asked, , measured]] of rows.entries())
      table.push({ asked, measured, without: free[at], with: limited[at], "after a move": moved[at] });
    await cluster.must("rm", "-f", "limited");
  }
  await cluster.must("rm", "-f", "peer-n1", "peer-n2", "free");
}
