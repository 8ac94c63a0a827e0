/**
 * npm run bench:neighbours
 *
 * Times the answers of a redis while another container on its host is out of one thing. Asserts nothing about time,
 * but fails if an answer is missing or a host is lost.
 */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import Table from "cli-table3";

import { TestCluster, until } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";

const PROGRAM = ["python3", "-c", readFileSync(`${import.meta.dirname}/neighbours.py`, "utf8")];
const ROWS = [
  ["idle", "--pids 200"],
  ["forks", "--pids 200"],
  ["disk", "--disk 500m"],
  ["log", "--log-size 16m"],
  ["inodes", "--disk 500m"],
  ["sockets", "--files 100000"],
] as const;

await using cluster = await TestCluster.start(1, { rehearsals: false });
const godwit = (line: string, ...rest: string[]): Promise<string> =>
  cluster.must(...line.split(" "), ...rest);
await godwit("image import python", PYTHON_IMAGE);
await godwit("run neighbour redis -- redis-server --protected-mode no --appendonly yes");
await godwit("run --init client python -- python3 -c", "import signal; signal.pause()");
const { address } = await cluster.container("neighbour");

const table = new Table({ head: ["program", "limit", "outcome", "median, ms", "99 %, ms", "longest, ms"] });
for (const [what, flags] of ROWS) {
  await godwit(`run --stop-signal KILL --memory 1g --cpus 1 ${flags} hog python --`, ...PROGRAM, what);
  const outcome = await until(
    `${what} to reach the limit`,
    async () => /\[(.+?)\]/.exec(await godwit("logs --tail 9 hog"))?.[1],
    180_000,
  );
  const times = await godwit("exec client --", ...PROGRAM, "client", address);
  table.push([what, flags, outcome, ...times.trim().split(" ")]);
  await godwit("rm -f hog");
}
assert.doesNotMatch(await godwit("events"), /node\.lost|node\.stood-still/);
process.stdout.write(`${table.toString()}\n`);
