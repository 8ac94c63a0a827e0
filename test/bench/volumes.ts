/**
 * npm run bench -- volumes [--data-gb N]
 *
 * Moves PostgreSQL under pgbench without a volume and with one of 20 GB, of which N (2) are real data and the rest a
 * sparse file. Asserts nothing about time, but fails if a transaction does, or if the balances do not add up.
 */

import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, type MoveRow, REDIS_IMAGE, TestCluster, until } from "../e2e/cluster.ts";
import { printedAtEnd } from "./table.ts";

const { values } = parseArgs({ options: { "data-gb": { type: "string", default: "2" } } });
const HOME = "/var/lib/postgresql";
const POSTGRES = `[ -d $PGDATA ] || { initdb -A trust && echo 'host all all all trust' >>$PGDATA/pg_hba.conf; }
  exec postgres -c listen_addresses='*' -c shared_buffers=32MB`;
const BALLAST = `cd ${HOME}; dd if=/dev/urandom of=real bs=1M count=${Number(values["data-gb"]) * 1024}; truncate -s 18G sparse; sync -f .`;
const SUMS = [
  "abalance) from pgbench_accounts",
  "bbalance) from pgbench_branches",
  "delta) from pgbench_history",
];

await using cluster = await TestCluster.start(3, { ...AS_IN_PRODUCTION, rehearsals: false });
await cluster.must("image", "import", "postgres", REDIS_IMAGE.replace("redis.tar", "postgres.tar"));
const godwit = (line: string, ...rest: string[]): Promise<string> =>
  cluster.must(...line.split(" "), ...rest);
await godwit("run --node n3 --stop-signal KILL -e PGDATABASE=postgres client postgres -- sleep 99999");

const client = async (program: string, ...rest: string[]): Promise<string> =>
  await godwit(
    `exec client -- ${program} -U postgres -h ${(await cluster.container("db")).address}`,
    ...rest,
  );
const sql = async (query: string): Promise<string> => (await client("psql", "-Atc", query)).trim();

async function start(flags: string): Promise<void> {
  await godwit(
    `run --node n1 --memory 1g -u postgres -e PGDATA=${HOME}/data --stop-signal SIGINT ${flags}db postgres -- sh -c`,
    POSTGRES,
  );
  await until("PostgreSQL to answer", () => sql("select 1"));
  await client("pgbench -iq -s 5");
}

async function checkBalances(): Promise<void> {
  const sums = await sql(`select ${SUMS.map((sum) => `(select sum(${sum})`).join()}`);
  assert.equal(new Set(sums.split("|")).size, 1, `the balances differ: ${sums}`);
}

using table = printedAtEnd();
async function moveUnderLoad(what: string, route: readonly string[]): Promise<void> {
  const load = client("pgbench -n -c 4 -R 100 -T 390");
  for (const to of route) {
    await delay(5_000);
    const { blackoutMs, filesystemBytes, from, totalMs } = await cluster.json<MoveRow>("move", "db", to);
    table.push({
      PostgreSQL: what,
      move: `${from} → ${to}`,
      "blackout, ms": blackoutMs,
      "files sent, MiB": filesystemBytes / 2 ** 20,
      "whole move, s": totalMs / 1000,
    });
  }
  // This signal ends pgbench's own time limit.
  await godwit("exec client -- killall -ALRM pgbench");
  assert.match(await load, /number of failed transactions: 0 /);
  await checkBalances();
}

await start("");
await moveUnderLoad("without a volume", ["n2", "n1", "n2"]);
await godwit("rm -f db");
await start(`--volume db:${HOME}:size=20g `);
await cluster.sh("db", BALLAST);
await moveUnderLoad("with 20 GB", ["n2", "n1", "n2"]);
