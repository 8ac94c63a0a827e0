/** The rows of `npm run bench -- migration --crowds`: containers with many processes, threads or connections. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { AS_IN_PRODUCTION, PREFIX, TestCluster } from "../e2e/cluster.ts";
import { bootServer, startClients } from "../programs/debian-server.ts";
import { enterHostArgv } from "./bench-host.ts";
import { postgres, type Subject, underRedisLoad } from "./database-subjects.ts";
import { LineProcess } from "./line-process.ts";
import type { Request } from "./requests.ts";
import { printRows, type RowOptions, type Rows } from "./rows.ts";

const importImage = (cluster: TestCluster, name: string): Promise<string> =>
  cluster.must("image", "import", name, `${PREFIX}/images/${name}.tar`);

export async function python(
  cluster: TestCluster,
  kind: string,
  count: number,
  megabytesEach = 0,
): Promise<Subject> {
  const program = readFileSync(new URL("crowded.py", import.meta.url), "utf8");
  const run = "run --node n1 --memory 1g --pids 8192 db python -- python3 -c".split(" ");
  await cluster.must(...run, program, `${megabytesEach}`, kind, `${count}`);
  return await underRedisLoad(cluster);
}

async function crowdedPostgres(cluster: TestCluster, clients: number): Promise<Subject> {
  await importImage(cluster, "postgres");
  await cluster.cli(["rm", "-f", "client"]);
  await cluster.must(..."run --node n3 --stop-signal KILL client postgres -- sleep 99999".split(" "));
  return await postgres(cluster, 128, { clients, idleClients: 100 - clients });
}

/** Beside the server's own clients, one more asks PHP through nginx all the time. */
async function debianServer(cluster: TestCluster): Promise<Subject> {
  await importImage(cluster, "guest");
  await bootServer(cluster, "db");
  await startClients(cluster, "db", "n3");
  const client = new LineProcess("the web client", [
    ...enterHostArgv(cluster.dev.dataDir, "n3"),
    ...[process.execPath, fileURLToPath(new URL("web-load.ts", import.meta.url))],
    (await cluster.container("db")).address,
  ]);
  return {
    during: async (move) => {
      await client.ask("sample");
      await move();
      return (await client.ask("sample")) as Request[];
    },
    [Symbol.asyncDispose]: async () => {
      await client.end("");
      assert.equal(await cluster.sh("clients", "cat /errors"), "");
      await cluster.must("rm", "-f", "clients");
    },
  };
}

export const crowdRows = (cluster: TestCluster): Rows => ({
  "100 idle forked Python processes": () => python(cluster, "processes", 100),
  "the same with 1 MB of their own each": () => python(cluster, "processes", 100, 1),
  "1,000 threads": () => python(cluster, "threads", 1000),
  "2,500 connections with both ends inside": () => python(cluster, "pairs", 2500),
  "PostgreSQL with 100 connected clients, 8 at work": () => crowdedPostgres(cluster, 8),
  "the same with all 100 at work": () => crowdedPostgres(cluster, 100),
  "a Debian server": () => debianServer(cluster),
});

export async function printCrowds(
  options: Omit<RowOptions, "settleMs">,
  verifyMoves: boolean,
): Promise<void> {
  await using cluster = await TestCluster.start(3, { ...AS_IN_PRODUCTION, rehearsals: false, verifyMoves });
  await importImage(cluster, "python");
  await printRows(cluster, crowdRows(cluster), { ...options, settleMs: 1_000 });
}
