/**
 * npm run bench -- neighbours [LOAD…]
 *
 * While an isolated container is at one limit after another, an isolated redis of another project starts, is resolved,
 * connected to and written to, and moves. With --ordinary, it times only the answers of a redis, without isolation.
 * Asserts nothing about time, but fails if an answer is missing or a host is lost.
 */

import assert from "node:assert/strict";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, type MoveRow, REDIS_COMMAND, TestCluster } from "../e2e/cluster.ts";
import { answerTimes, HOGS, startHog, startNeighbourhood } from "../exhaustion/neighbourhood.ts";
import { hasRoomForNeighbours, HOG_FLAGS, holdLoad, TABLES } from "../exhaustion/tables.ts";
import { median } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { ordinary: { type: "boolean" } },
});
const ENTRY = "10.77.0.50";
const PLAIN_LOADS =
  "computing neighbours resolver log inotify fanotify keys pipes locked terminals aio signals queues forks";

await using cluster = await (values.ordinary
  ? startNeighbourhood()
  : TestCluster.start(2, { ...AS_IN_PRODUCTION, rehearsals: false }));
const godwit = (line: string, ...rest: string[]): Promise<string> =>
  cluster.must(...line.split(" "), ...rest);
const { underlayAddress: address } = cluster.dev.node("n1");
using table = printedAtEnd();

async function ordinary(): Promise<void> {
  for (const hog of HOGS) {
    const outcome = await startHog(cluster, hog);
    const [middle, high, longest] = await answerTimes(cluster);
    table.push({
      program: hog.what,
      limit: hog.flags,
      outcome,
      "median, ms": middle,
      "99 %, ms": high,
      "longest, ms": longest,
    });
    await godwit("rm -f hog");
  }
}

/** Returns the times of the neighbour's start, of its client, and of its pause, in ms. */
async function neighbourTimes(): Promise<Record<string, number>> {
  const beganMs = performance.now();
  const flags = "--isolated --project calm --node n1 --stop-signal KILL --publish 6379:6379";
  await godwit(`run ${flags} neighbour redis --`, ...REDIS_COMMAND, "--appendonly", "yes");
  const startMs = performance.now() - beganMs;
  // A few slow requests decide a percentile, and one chore of the machine causes as many. So it is the median of three.
  const runs: number[][] = [];
  while (runs.length < 3)
    runs.push(
      JSON.parse(await godwit("exec client --", ...TABLES, "client", "neighbour", address)) as number[],
    );
  const percentile = (at: number): number => median(runs.map((run) => run[at] ?? NaN));
  const { blackoutMs } = await cluster.json<MoveRow>("move", "neighbour", "n2");
  await godwit("rm -f neighbour");
  return {
    "start, ms": startMs,
    "resolve, 99 %, ms": percentile(0),
    "connect, 99 %, ms": percentile(1),
    "write, 99 %, ms": percentile(2),
    "blackout, ms": blackoutMs,
  };
}

/** Each volume takes a loop device. */
async function useUpVolumes(flags: string): Promise<string> {
  await godwit("project set greedy --volumes 2");
  await holdLoad(cluster, "hog", "idle", `${flags} --volume a:/a:size=64m --volume b:/b:size=64m`);
  await assert.rejects(godwit("volume create --project greedy --size 64m c"), /at most 2 volumes/);
  return "2 refused";
}

async function isolated(): Promise<void> {
  await cluster.importImages("python");
  await godwit(`network create lan --external eth0 --range ${ENTRY}-10.77.0.99`);
  await godwit(`network set --entry lan:${ENTRY}`);
  await holdLoad(cluster, "client", "idle", "--project calm");
  // The first start and move unpack the image.
  await neighbourTimes();
  const quiet = await neighbourTimes();
  table.push({ load: "quiet", outcome: "", ...quiet });
  const flags = `--project greedy --cpus 0.5 ${HOG_FLAGS}`;
  const hold = (load: string) => () => holdLoad(cluster, "hog", load, flags);
  const loads = new Map(PLAIN_LOADS.split(" ").map((load) => [load, hold(load)]))
    .set("volumes", () => useUpVolumes(flags))
    // These come last, because their flows outlast the container.
    .set("entry", hold(`connections=${ENTRY}`))
    .set("connections", hold(`connections=${address}`));
  for (const [name, begin] of loads) {
    if (positionals.length > 0 && !positionals.includes(name)) continue;
    if (name === "neighbours" && !hasRoomForNeighbours()) {
      table.push({ load: name, outcome: "skipped: gc_thresh3 is too low" });
      continue;
    }
    const outcome = await begin();
    const cells = Object.entries(await neighbourTimes()).map(
      ([what, ms]) => [what, `${ms.toFixed(2)} (${(ms / (quiet[what] ?? NaN)).toFixed(1)}×)`] as const,
    );
    table.push({ load: name, outcome, ...Object.fromEntries(cells) });
    await godwit("rm -f hog");
  }
}

await (values.ordinary ? ordinary() : isolated());
assert.doesNotMatch(await godwit("events"), /node\.lost|node\.stood-still/);
