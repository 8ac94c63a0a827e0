/**
 * npm run bench:limits
 *
 * Measures each limit before and after a move, beside a container without limits, and what a disk quota costs.
 * Asserts nothing.
 */

import { readFileSync } from "node:fs";

import Table from "cli-table3";

import { TestCluster } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";

const PROGRAM = ["python3", "-c", readFileSync(`${import.meta.dirname}/limits.py`, "utf8")];
const ROWS = [
  ["--disk 1000m", "fill", "MiB until it is full, of 2000"],
  ["--disk 1000m", "throughput", "MiB/s written and synced"],
  ["--disk 1000m", "commit", "ms to sync 8 KiB"],
  ["--io-read 10m", "read", "MiB/s, direct"],
  ["--io-write 10m", "write", "MiB/s, direct"],
  ["--io-write 10m --disk 1000m", "write", "MiB/s, direct"],
  ["--iops-read 200", "reads", "a second"],
  ["--iops-write 200", "writes", "a second"],
  ["--net-rate 10m", "in", "MiB/s received by TCP"],
  ["--net-rate 10m", "out", "MiB/s sent by TCP"],
] as const;

await using cluster = await TestCluster.start(2);
await cluster.must("image", "import", "python", PYTHON_IMAGE);
const run = (name: string, ...flags: string[]): Promise<string> =>
  cluster.must("run", "--node", "n1", "--init", ...flags, name, "python", "--", ...PROGRAM, "serve");
await Promise.all([run("peer"), run("free")]);
const { address } = await cluster.container("peer");

const table = new Table({ head: ["asked", "measured", "without it", "with it", "after a move"] });
for (const [flags, what, unit] of ROWS) {
  const measure = async (name: string): Promise<number> =>
    Number(Number(await cluster.must("exec", name, "--", ...PROGRAM, what, address)).toPrecision(3));
  await run("limited", ...flags.split(" "));
  const before = [await measure("free"), await measure("limited")];
  await cluster.must("move", "limited", "n2");
  table.push([flags, unit, ...before, await measure("limited")]);
  await cluster.must("rm", "-f", "limited");
}
process.stdout.write(`${table.toString()}\n`);
