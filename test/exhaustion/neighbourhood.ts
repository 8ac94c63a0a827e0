/** A host with a redis, and beside it one container after another that runs out of something and keeps trying. */

import { readFileSync } from "node:fs";

import { TestCluster, until } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";

const PROGRAM = ["python3", "-c", readFileSync(`${import.meta.dirname}/neighbours.py`, "utf8")];

export const HOGS = [
  { what: "idle", flags: "--pids 200", outcome: /none/ },
  { what: "forks", flags: "--pids 200", outcome: /Resource temporarily unavailable/ },
  { what: "disk", flags: "--disk 500m", outcome: /No space left/ },
  { what: "log", flags: "--log-size 16m", outcome: /dropped/ },
  { what: "inodes", flags: "--disk 500m", outcome: /^1000000: still going|No space left/ },
  { what: "sockets", flags: "--files 10000", outcome: /^100000: held/ },
] as const;

export async function startNeighbourhood(): Promise<TestCluster> {
  await using undo = new AsyncDisposableStack();
  const cluster = undo.use(await TestCluster.start(1, { rehearsals: false }));
  await cluster.must("image", "import", "python", PYTHON_IMAGE);
  await cluster.must(
    ..."run neighbour redis -- redis-server --protected-mode no --appendonly yes".split(" "),
  );
  await cluster.must(..."run --init client python -- python3 -c".split(" "), "import signal; signal.pause()");
  undo.move();
  return cluster;
}

/** Starts the container "hog", and returns what it says when it has reached its limit. */
export async function startHog(
  cluster: TestCluster,
  { flags, what }: (typeof HOGS)[number],
): Promise<string> {
  const words = `run --stop-signal KILL --memory 1g --cpus 1 ${flags} hog python --`.split(" ");
  await cluster.must(...words, ...PROGRAM, what);
  return await until(
    `${what} to reach the limit`,
    async () => /\[(.+?)\]/.exec(await cluster.must("logs", "--tail", "9", "hog"))?.[1],
    180_000,
  );
}

/** Returns the median, the 99th percentile and the longest of 2,000 answer times, in ms. Throws if one is missing. */
export async function answerTimes(cluster: TestCluster): Promise<string[]> {
  const { address } = await cluster.container("neighbour");
  return (await cluster.must("exec", "client", "--", ...PROGRAM, "client", address)).trim().split(" ");
}
