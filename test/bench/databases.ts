/**
 * npm run bench:databases [-- --only WORDS] [--moves N] [--trace] [--verify]
 *
 * Moves warm databases under load, and prints the medians of what their clients feel, beside an empty redis. Asserts
 * nothing about time, but fails if a request does. `--only` chooses the rows whose names have these words.
 */

import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import Table from "cli-table3";

import { type MoveRow, REDIS_IMAGE, TestCluster, until } from "../e2e/cluster.ts";
import { LoadClient } from "./load-client.ts";
import { loadArgv } from "./place.ts";
import { median } from "./statistics.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    moves: { type: "string", default: "5" },
    trace: { type: "boolean", default: false },
    verify: { type: "boolean", default: false },
  },
});
const HOME = "/var/lib/postgresql";
/** One unit of pgbench's scale takes this much of the buffers. */
const SCALE_MB = 15.5;
const SETTLE_MS = 3_000;

/** A database and its clients. */
interface Subject extends AsyncDisposable {
  /** Runs the move under load, and returns the longest time for which a client has waited. */
  during(move: () => Promise<void>): Promise<number>;
}

await using cluster = await TestCluster.start(3, { rehearsals: false, verifyMoves: values.verify });
await cluster.must("image", "import", "postgres", REDIS_IMAGE.replace("redis.tar", "postgres.tar"));
const godwit = (line: string, ...rest: string[]): Promise<string> =>
  cluster.must(...line.split(" "), ...rest);
await godwit("run --node n3 --stop-signal KILL client postgres -- sleep 99999");

async function redis(megabytes: number, writtenPerSecond: number): Promise<Subject> {
  const limit = `${2 * megabytes + 256}m`;
  await godwit(`run --node n1 --memory ${limit} db redis -- redis-server --protected-mode no --save`, "");
  const client = new LoadClient(loadArgv(cluster.dev.dataDir, "n3", (await cluster.container("db")).address));
  await client.fill(megabytes);
  await client.rate(writtenPerSecond);
  return {
    during: async (move) => {
      await delay(SETTLE_MS);
      await client.mark();
      await move();
      const { error, intact, longestMs } = await client.mark();
      assert(intact, error);
      return longestMs;
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

/** Eight clients make 200 transactions a second, on tables that fill the buffers. */
async function postgres(buffersMb: number, { hasVolume = true, flags = "" } = {}): Promise<Subject> {
  const volume = hasVolume ? `--volume db:${HOME}:size=20g ` : "";
  await godwit(
    `run --node n1 --memory ${2 * buffersMb + 1024}m -u postgres -e PGDATA=${HOME}/data ${volume}db postgres -- sh -c`,
    `initdb -A trust && echo 'host all all all trust' >>$PGDATA/pg_hba.conf &&
     exec postgres -c listen_addresses='*' -c shared_buffers=${buffersMb}MB`,
  );
  const place = `export PGHOST=${(await cluster.container("db")).address} PGUSER=postgres PGDATABASE=postgres`;
  const client = (script: string): Promise<string> => cluster.sh("client", `${place}; cd /tmp; ${script}`);
  await until("PostgreSQL to answer", () => client("psql -c 'select 1'"));
  await client(`pgbench -iq -I dtGvp -s ${Math.floor(buffersMb / SCALE_MB)} && psql -c checkpoint -c 'create extension pg_prewarm' \
    -c "select pg_prewarm('pgbench_accounts'), pg_prewarm('pgbench_accounts_pkey')"`);
  return {
    during: async (move) => {
      const load = client(`rm -f pgbench_log.*; pgbench -n -c 8 -R 200 -T 390 --log ${flags}`);
      load.catch(() => undefined); // awaited below, unless the move fails
      await delay(SETTLE_MS);
      await move();
      await delay(SETTLE_MS);
      // This signal ends pgbench's own time limit.
      await client("killall -ALRM pgbench");
      assert.match(await load, /number of failed transactions: 0 /);
      // The last column is the time for which a transaction was overdue before it was sent.
      return Number(
        await client("awk '$3 - $NF > most { most = $3 - $NF } END { print most / 1000 }' pgbench_log.*"),
      );
    },
    [Symbol.asyncDispose]: async () => {
      const sums = [
        "abalance) from pgbench_accounts",
        "bbalance) from pgbench_branches",
        "delta) from pgbench_history",
      ];
      const found = await client(`psql -Atc 'select ${sums.map((sum) => `(select sum(${sum})`).join()}'`);
      assert.equal(new Set(found.trim().split("|")).size, 1, `the balances differ: ${found}`);
    },
  };
}

const UNIT = "redis, empty";
const ROWS: Readonly<Record<string, () => Promise<Subject>>> = {
  [UNIT]: () => redis(0, 0),
  "PostgreSQL, 128 MB, on a volume": () => postgres(128),
  "PostgreSQL, 1 GB, on a volume": () => postgres(1024),
  "PostgreSQL, 1 GB, without a volume": () => postgres(1024, { hasVolume: false }),
  "PostgreSQL, 4 GB, on a volume": () => postgres(4096),
  "PostgreSQL, 128 MB, a process for each transaction": () => postgres(128, { flags: "-C" }),
  "redis, 2 GB, 10 MB/s written": () => redis(2048, 10),
};

type Move = MoveRow & { readonly predicted: { readonly blackoutMs: number } | null };

async function measure(subject: Subject): Promise<(Move & { readonly waitMs: number })[]> {
  const moves = [];
  for (let at = 0; at < Number(values.moves); at += 1) {
    const done: Move[] = [];
    const waitMs = await subject.during(async () => {
      done.push(await cluster.json<Move>("move", "db", at % 2 === 0 ? "n2" : "n1"));
    });
    moves.push(...done.map((move) => ({ ...move, waitMs })));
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
  head: ["", "client's wait, ms", "in U", "blackout, ms", "forecast, ms", "memory, MiB", "whole move, s"],
});
let unitMs = 0;
for (const [name, start] of Object.entries(ROWS)) {
  if (name !== UNIT && !name.includes(values.only)) continue;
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
      Math.round(middle(({ blackoutMs }) => blackoutMs)),
      Math.round(middle(({ predicted }) => predicted?.blackoutMs ?? NaN)),
      Math.round(middle(({ memoryBytes }) => memoryBytes / 2 ** 20)),
      middle(({ totalMs }) => totalMs / 1000).toFixed(1),
    ]);
    if (values.trace) await printTrace(moves);
  }
  await godwit("rm -f db");
  await cluster.cli(["volume", "rm", "--now", "db"]);
}
process.stdout.write(`${table.toString()}\n`);
