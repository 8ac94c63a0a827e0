/**
 * Compares the commits of one pgbench client on a volume of each file system with those in a folder of the same disk. PostgreSQL has its
 * default settings. They take turns, because a disk's speed drifts. Asserts nothing about time.
 */

import assert from "node:assert/strict";
import { chownSync, mkdirSync } from "node:fs";

import { FILE_SYSTEMS } from "../../proto/contract/volumes.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { median } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

const HOME = "/var/lib/postgresql";
const POSTGRES_ID = 999;
const IN_FOLDER = "commits-folder";
const ON_VOLUMES = FILE_SYSTEMS.map((fileSystem) => `commits-${fileSystem}`);
const RUNS = 5;
/** A replica is updated every two seconds, so each run has at least one round. */
const RUN_SECONDS = 3;

/** Starts a PostgreSQL on a volume with these options, or without them in a folder. */
export async function startCommitter(cluster: TestCluster, name: string, options?: string): Promise<void> {
  if (options === undefined) {
    const folder = `${cluster.dev.dataDir}/shared/${name}`;
    mkdirSync(folder);
    chownSync(folder, POSTGRES_ID, POSTGRES_ID);
  }
  const mount = options === undefined ? `shared:/${name}:${HOME}` : `${name}:${HOME}:${options}`;
  await runCommitter(cluster, name, `--volume ${mount}`);
}

export async function runCommitter(cluster: TestCluster, name: string, flags: string): Promise<void> {
  const run = `run --node n1 --memory 1g -u postgres -e PGDATA=${HOME}/data ${flags} ${name} postgres -- sh -c`;
  await cluster.must(...run.split(" "), "initdb -A trust && exec postgres");
  await until("PostgreSQL to answer", () => cluster.sh(name, "psql -c 'select 1'"));
  await cluster.sh(name, "pgbench -iq -s 4 && psql -c checkpoint");
}

export async function commitsPerSecond(cluster: TestCluster, name: string): Promise<number> {
  const said = await cluster.sh(name, `pgbench -n -T ${RUN_SECONDS}`);
  const found = /^tps = ([\d.]+)/m.exec(said);
  assert(found !== null, said);
  return Number(found[1]);
}

/** Prints the table. The cluster needs the nodes n1 and n2, and the image "postgres". */
export async function measureCommits(cluster: TestCluster): Promise<void> {
  const godwit = (line: string, ...rest: string[]): Promise<string> =>
    cluster.must(...line.split(" "), ...rest);

  using table = printedAtEnd();
  /** @param change brings a volume into the state */
  async function measure(state: string, change?: (volume: string) => Promise<unknown>): Promise<void> {
    process.stdout.write(`commits, ${state} …\n`);
    for (const volume of ON_VOLUMES) await change?.(volume);
    const rates = new Map([IN_FOLDER, ...ON_VOLUMES].map((name): [string, number[]] => [name, []]));
    for (let run = 0; run < RUNS; run += 1)
      for (const [name, found] of rates) found.push(await commitsPerSecond(cluster, name));
    const [folder = NaN, ...volumes] = [...rates.values()].map((found) => Math.round(median(found)));
    for (const [at, rate] of volumes.entries())
      table.push({
        volume: `${FILE_SYSTEMS[at]}, ${state}`,
        "commits a second": rate,
        "in a folder": folder,
        "share, %": (100 * rate) / folder,
      });
  }

  await startCommitter(cluster, IN_FOLDER);
  for (const fileSystem of FILE_SYSTEMS)
    await startCommitter(cluster, `commits-${fileSystem}`, `size=20g,fs=${fileSystem}`);

  await measure("new");
  await measure("after a snapshot", (volume) => godwit(`volume snapshot create ${volume} first`));
  await measure("after a move", (volume) => godwit(`move ${volume} n2`));
  await measure("with a replica on the same disk", async (volume) => {
    await godwit(`volume copies ${volume} 2`);
    await until("the replica", async () => {
      const { replica } = await cluster.json<{ replica: { copiedAt: string | null } | null }>(
        ...["volume", "inspect", volume],
      );
      return replica?.copiedAt ?? undefined;
    });
  });

  await godwit(`rm -f ${IN_FOLDER}`, ...ON_VOLUMES);
  await godwit("volume rm --now", ...ON_VOLUMES);
}
