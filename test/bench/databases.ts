/**
 * npm run bench -- databases [--only REGEXP] [--moves N] [--trace] [--verify]
 *
 * Moves warm databases under load, and prints the medians of what their clients feel, beside an empty redis. Asserts
 * nothing about time, but fails if a request does. `--only` chooses the rows by their names.
 */

import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, REDIS_IMAGE, TestCluster } from "../e2e/cluster.ts";
import { measureCommits } from "./commits.ts";
import { mariadb, postgres, redis } from "./database-subjects.ts";
import { printRows, type Rows } from "./rows.ts";
import { printWholeMoves } from "./whole-move.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    moves: { type: "string", default: "5" },
    trace: { type: "boolean", default: false },
    verify: { type: "boolean", default: false },
  },
});

await using cluster = await TestCluster.start(3, {
  ...AS_IN_PRODUCTION,
  rehearsals: false,
  verifyMoves: values.verify,
});
for (const image of ["postgres", "mariadb"])
  await cluster.must("image", "import", image, REDIS_IMAGE.replace("redis.tar", `${image}.tar`));
await cluster.must(..."run --node n3 --stop-signal KILL client postgres -- sleep 99999".split(" "));

const ROWS: Rows = {
  "PostgreSQL, 128 MB, on a volume": () => postgres(cluster, 128),
  "PostgreSQL, 1 GB, on a volume": () => postgres(cluster, 1024),
  "PostgreSQL, 1 GB, on a volume with btrfs": () => postgres(cluster, 1024, { fileSystem: "btrfs" }),
  "PostgreSQL, 1 GB, without a volume": () => postgres(cluster, 1024, { hasVolume: false }),
  "PostgreSQL, 4 GB, on a volume": () => postgres(cluster, 4096),
  "PostgreSQL, 128 MB, a process for each transaction": () => postgres(cluster, 128, { flags: "-C" }),
  "MariaDB, 1 GB, on a volume": () => mariadb(cluster, 1024),
  "redis, 2 GB, 10 MB/s written": () => redis(cluster, { megabytes: 2048, writtenPerSecond: 10 }),
  "redis, 100,000 written files": () => redis(cluster, { files: 100_000 }),
};

const wanted = new RegExp(values.only);
await printRows(cluster, ROWS, {
  only: wanted,
  moves: Number(values.moves),
  settleMs: 3_000,
  trace: values.trace,
});
// These two compare with baselines of their own, and do not verify.
if (!values.verify && wanted.test("whole move")) await printWholeMoves(cluster);
if (!values.verify && wanted.test("commits")) await measureCommits(cluster);
