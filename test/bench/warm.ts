/**
 * npm run bench -- warm [--fs btrfs] [--buffers 32] [--iops 500] [--seconds 15] [--json FILE]
 *
 * Counts the queries of a PostgreSQL that reads ten times its buffers (in MB) from a slow disk, before a move and in each
 * second after it. For the cold baseline, its files are dropped from the source's cache first. Asserts nothing.
 */

import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { dropCached } from "../support/cached-pages.ts";
import { median } from "./statistics.ts";
import { printTable } from "./table.ts";

const { values } = parseArgs({
  options: {
    fs: { type: "string" },
    buffers: { type: "string", default: "32" },
    iops: { type: "string", default: "500" },
    seconds: { type: "string", default: "15" },
    json: { type: "string" },
  },
});
const dataMb = 10 * Number(values.buffers);
/** One unit of pgbench's scale takes this much. */
const SCALE_MB = 15;
const HOME = "/var/lib/postgresql";

await using cluster = await TestCluster.start(2, { ...AS_IN_PRODUCTION, rehearsals: false });
await cluster.importImages("postgres");
await cluster.must(
  ...`run --node n1 --memory ${4 * dataMb + 256}m -u postgres -e PGDATA=${HOME}/data`.split(" "),
  ...[
    "--volume",
    `db:${HOME}:size=20g${values.fs === undefined ? "" : `,fs=${values.fs}`}`,
    "db",
    "postgres",
    "--",
    "sh",
    "-c",
  ],
  `initdb -A trust && exec postgres -c shared_buffers=${values.buffers}MB -c autovacuum=off -c wal_level=minimal -c max_wal_senders=0`,
);
const inDb = (script: string): Promise<string> => cluster.sh("db", `export PGHOST=127.0.0.1; ${script}`);
await until("PostgreSQL to answer", () => inDb("psql -c 'select 1'"), 120_000);
await inDb(`pgbench -iq -s ${Math.ceil(dataMb / SCALE_MB)} && psql -c checkpoint`);
await cluster.must("update", "db", "--iops-read", values.iops);

async function queriesInEach(seconds: string): Promise<number[]> {
  const printed = await inDb(`pgbench -n -S -M prepared -c 4 -P 1 -T ${seconds} 2>&1`);
  return Array.from(printed.matchAll(/^progress: .* (\d+)\.\d tps/gm), ([, tps]) => Number(tps));
}

async function dropFromCache(): Promise<void> {
  const { id, node } = await cluster.container("db");
  const [pid] = cluster.processesOn(node, id);
  for (const path of (await inDb(`find ${HOME} -type f -size +1024k`)).trim().split("\n"))
    dropCached(`/proc/${pid}/root${path}`);
}

const before = median(await queriesInEach("5"));
const rows: Record<string, Record<string, number | string>> = {};

async function measure(label: string, to: string): Promise<void> {
  const { blackoutMs, filesystemBytes } = await cluster.json<MoveRow>("move", "db", to);
  const counts = await queriesInEach(values.seconds);
  process.stderr.write(`${label}: ${counts.join(" ")}\n`);
  rows[label] = {
    "files sent, MB": Math.round(filesystemBytes / 2 ** 20),
    "pause, ms": Math.round(blackoutMs),
    "queries, % of before": Math.round(
      (100 * counts.reduce((sum, one) => sum + one, 0)) / counts.length / before,
    ),
    "at 80 % in second": counts.findIndex((count) => count >= 0.8 * before) + 1 || "none",
  };
}

await measure("first move", "n2");
await measure("move back", "n1");
await dropFromCache();
await measure("cold baseline", "n2");
console.log(`Before the moves: ${before} queries a second. In the ${values.seconds} s after each:`);
printTable(Object.entries(rows).map(([move, figures]) => ({ move, ...figures })));
if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify({ before, rows }, null, 2)}\n`);
