/**
 * npm run bench:databases [-- --only REGEXP] [--moves N] [--trace] [--verify]
 *
 * Moves warm databases under load, and prints the medians of what their clients feel, beside an empty redis. Asserts
 * nothing about time, but fails if a request does. `--only` chooses the rows by their names.
 */

import { parseArgs } from "node:util";

import Table from "cli-table3";

import { type MoveRow, REDIS_IMAGE, TestCluster } from "../e2e/cluster.ts";
import { measureCommits } from "./commits.ts";
import { mariadb, postgres, redis, type Subject } from "./database-subjects.ts";
import { type Felt, feltIn } from "./requests.ts";
import { median } from "./statistics.ts";
import { printWholeMoves } from "./whole-move.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    moves: { type: "string", default: "5" },
    trace: { type: "boolean", default: false },
    verify: { type: "boolean", default: false },
  },
});

await using cluster = await TestCluster.start(3, { rehearsals: false, verifyMoves: values.verify });
for (const image of ["postgres", "mariadb"])
  await cluster.must("image", "import", image, REDIS_IMAGE.replace("redis.tar", `${image}.tar`));
await cluster.must(..."run --node n3 --stop-signal KILL client postgres -- sleep 99999".split(" "));

const UNIT = "redis, empty";
const ROWS: Readonly<Record<string, () => Promise<Subject>>> = {
  [UNIT]: () => redis(cluster, {}),
  "PostgreSQL, 128 MB, on a volume": () => postgres(cluster, 128),
  "PostgreSQL, 1 GB, on a volume": () => postgres(cluster, 1024),
  "PostgreSQL, 1 GB, on a volume with XFS": () => postgres(cluster, 1024, { fileSystem: "xfs" }),
  "PostgreSQL, 1 GB, without a volume": () => postgres(cluster, 1024, { hasVolume: false }),
  "PostgreSQL, 4 GB, on a volume": () => postgres(cluster, 4096),
  "PostgreSQL, 128 MB, a process for each transaction": () => postgres(cluster, 128, { flags: "-C" }),
  "MariaDB, 1 GB, on a volume": () => mariadb(cluster, 1024),
  "redis, 2 GB, 10 MB/s written": () => redis(cluster, { megabytes: 2048, writtenPerSecond: 10 }),
  "redis, 100,000 written files": () => redis(cluster, { files: 100_000 }),
};

type Move = MoveRow & { readonly predicted: { readonly blackoutMs: number } | null };

async function measure(subject: Subject): Promise<(Move & Felt)[]> {
  const moves = [];
  for (let at = 0; at < Number(values.moves); at += 1) {
    const done: (Move & { readonly askedAtMs: number })[] = [];
    const requests = await subject.during(async () => {
      const askedAtMs = Date.now();
      done.push({ ...(await cluster.json<Move>("move", "db", at % 2 === 0 ? "n2" : "n1")), askedAtMs });
    });
    for (const move of done) {
      const felt = feltIn(requests, move.askedAtMs);
      moves.push({ ...move, ...felt });
      const figures = [
        felt.waitMs,
        move.blackoutMs,
        move.predicted?.blackoutMs ?? NaN,
        move.totalMs,
        felt.waitEndedMs,
      ].map(Math.round);
      process.stdout.write(
        `  wait, blackout, forecast, whole move, end of the wait: ${figures.join(", ")} ms\n`,
      );
    }
  }
  return moves;
}

async function printTrace(moves: readonly Move[]): Promise<void> {
  const steps = new Map<string, number[]>();
  for (const { id } of moves)
    for (const { ms, name } of await cluster.json<{ ms: number; name: string }[]>(
      "migrations",
      id,
      "--trace",
    ))
      steps.set(name, [...(steps.get(name) ?? []), ms]);
  for (const [name, times] of steps)
    process.stdout.write(`${median(times).toFixed(1).padStart(9)} ms  ${name}\n`);
}

const table = new Table({
  head: [
    "",
    "client's wait, ms",
    "in U",
    "forecast, ms",
    "memory, MiB",
    "whole move, s",
    "request during\nthe copy, times",
    "full speed\nafter, ms",
  ],
});
const wanted = new RegExp(values.only);
// An agent's first moves are slow, which would make U longer and all other rows look better.
await cluster.must(..."run --node n1 --stop-signal KILL warming redis -- sleep 99999".split(" "));
for (const node of ["n2", "n1", "n2", "n1"]) await cluster.must("move", "warming", node);
await cluster.must("rm", "-f", "warming");
let unitMs = 0;
for (const [name, start] of Object.entries(ROWS)) {
  if (name !== UNIT && !wanted.test(name)) continue;
  process.stdout.write(`${name} …\n`);
  {
    await using subject = await start();
    const moves = await measure(subject);
    const middle = (of: (move: (typeof moves)[number]) => number): number => median(moves.map(of));
    const waitMs = middle((move) => move.waitMs);
    unitMs ||= waitMs;
    table.push([
      name,
      Math.round(waitMs),
      (waitMs / unitMs).toFixed(1),
      Math.round(middle(({ predicted }) => predicted?.blackoutMs ?? NaN)),
      Math.round(middle(({ memoryBytes }) => memoryBytes / 2 ** 20)),
      middle(({ totalMs }) => totalMs / 1000).toFixed(1),
      middle(({ slowdown }) => slowdown).toFixed(1),
      Math.round(middle(({ recoveryMs }) => recoveryMs)),
    ]);
    if (values.trace) await printTrace(moves);
  }
  await cluster.must("rm", "-f", "db");
  await cluster.cli(["volume", "rm", "--now", "db"]);
}
process.stdout.write(`${table.toString()}\n`);
// These two compare with baselines of their own, and do not verify.
if (!values.verify && wanted.test("whole move")) await printWholeMoves(cluster);
if (!values.verify && wanted.test("commits")) await measureCommits(cluster);
