/**
 * npm run bench -- databases [--only REGEXP] [--moves N] [--trace] [--verify]
 *
 * Moves warm databases under load, and prints the medians of what their clients feel, beside an empty redis. Asserts
 * nothing about time, but fails if a request does. `--only` chooses the rows by their names.
 */

import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { measureCommits } from "./commits.ts";
import { mariadb, postgres, redis } from "./database-subjects.ts";
import { printRows, readRowOptions, type Rows } from "./rows.ts";
import { printWholeMoves } from "./whole-move.ts";

const options = readRowOptions(3_000);
await using cluster = await TestCluster.start(3, {
  ...AS_IN_PRODUCTION,
  rehearsals: false,
  verifyMoves: options.verify,
});
await cluster.importImages("postgres", "mariadb");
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

await printRows(cluster, ROWS, options);
// These two compare with baselines of their own, and do not verify.
if (!options.verify && options.only.test("whole move")) await printWholeMoves(cluster);
if (!options.verify && options.only.test("commits")) await measureCommits(cluster);
