/**
 * Compares the commits of one pgbench client on a volume with those in a folder of the same disk. PostgreSQL has its
 * default settings. The two take turns, because a disk's speed drifts. Asserts nothing about time.
 */

import assert from "node:assert/strict";
import { chownSync, mkdirSync } from "node:fs";

import Table from "cli-table3";

import { type TestCluster, until } from "../e2e/cluster.ts";
import { median } from "./statistics.ts";

const HOME = "/var/lib/postgresql";
const POSTGRES_ID = 999;
const [ON_VOLUME, IN_FOLDER] = ["commits-volume", "commits-folder"];
const RUNS = 5;
/** A replica is updated every two seconds, so each run has at least one round. */
const RUN_SECONDS = 3;
/** After this many, the volume's file has the blocks that btrfs's log goes through. */
const WARMING_COMMITS = 100_000;

/** Prints the table. The cluster needs the nodes n1 and n2, and the image "postgres". */
export async function measureCommits(cluster: TestCluster): Promise<void> {
  const godwit = (line: string, ...rest: string[]): Promise<string> =>
    cluster.must(...line.split(" "), ...rest);

  async function start(name: string, mount: string): Promise<void> {
    await godwit(
      `run --node n1 --memory 1g -u postgres -e PGDATA=${HOME}/data --volume ${mount} ${name} postgres -- sh -c`,
      "initdb -A trust && exec postgres",
    );
    await until("PostgreSQL to answer", () => cluster.sh(name, "psql -c 'select 1'"));
    await cluster.sh(name, "pgbench -iq -s 4 && psql -c checkpoint -c 'create table warming (n int)'");
  }

  async function commitsPerSecond(name: string): Promise<number> {
    const said = await cluster.sh(name, `pgbench -n -T ${RUN_SECONDS}`);
    const found = /^tps = ([\d.]+)/m.exec(said);
    assert(found !== null, said);
    return Number(found[1]);
  }

  const table = new Table({ head: ["one client's commits a second", "folder", "volume", "share"] });
  async function measure(state: string): Promise<void> {
    process.stdout.write(`commits, ${state} …\n`);
    const [folder, volume]: [number[], number[]] = [[], []];
    for (let run = 0; run < RUNS; run += 1) {
      folder.push(await commitsPerSecond(IN_FOLDER));
      volume.push(await commitsPerSecond(ON_VOLUME));
    }
    const share = `${Math.round((100 * median(volume)) / median(folder))} %`;
    table.push([state, Math.round(median(folder)), Math.round(median(volume)), share]);
  }

  const folder = `${cluster.dev.dataDir}/shared/${IN_FOLDER}`;
  mkdirSync(folder);
  chownSync(folder, POSTGRES_ID, POSTGRES_ID);
  await start(IN_FOLDER, `shared:/${IN_FOLDER}:${HOME}`);
  await start(ON_VOLUME, `${ON_VOLUME}:${HOME}:size=20g`);

  await measure("new");
  await cluster.sh(
    ON_VOLUME,
    `echo 'insert into warming values (1)' | pgbench -n -f - -t ${WARMING_COMMITS}`,
  );
  await measure(`after ${WARMING_COMMITS.toLocaleString("en")} commits`);
  await godwit(`volume snapshot create ${ON_VOLUME} first`);
  await measure("after a snapshot");
  await godwit(`volume copies ${ON_VOLUME} 2`);
  await until("the replica", async () => {
    const { replica } = await cluster.json<{ replica: { copiedAt: string | null } | null }>(
      ...["volume", "inspect", ON_VOLUME],
    );
    return replica?.copiedAt ?? undefined;
  });
  await measure("with a replica on the same disk");
  await godwit(`volume copies ${ON_VOLUME} 1`);
  await godwit(`move ${ON_VOLUME} n2`);
  await measure("after a move");

  await godwit(`rm -f ${IN_FOLDER} ${ON_VOLUME}`);
  await godwit(`volume rm --now ${ON_VOLUME}`);
  process.stdout.write(`${table.toString()}\n`);
}
