/**
 * npm run bench -- crowds [--only REGEXP] [--moves N] [--trace] [--verify]
 *
 * Moves containers with many processes, threads or connections, and prints what their clients feel.
 */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { bootServer, startClients } from "../programs/debian-server.ts";
import { enterHostArgv } from "./bench-host.ts";
import { postgres, type Subject, underRedisLoad } from "./database-subjects.ts";
import { LineProcess } from "./line-process.ts";
import type { Request } from "./requests.ts";
import { printRows, readRowOptions, type Rows } from "./rows.ts";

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
  await cluster.importImages("postgres");
  await cluster.cli(["rm", "-f", "client"]);
  await cluster.must(..."run --node n3 --stop-signal KILL client postgres -- sleep 99999".split(" "));
  return await postgres(cluster, 128, { clients, idleClients: 100 - clients });
}

/** Beside the server's own clients, one more asks PHP through nginx all the time. */
async function debianServer(cluster: TestCluster): Promise<Subject> {
  await cluster.importImages("guest");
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
  "100 Python processes with 1 MB each": () => python(cluster, "processes", 100, 1),
  "1,000 threads": () => python(cluster, "threads", 1000),
  "2,500 connections with both ends inside": () => python(cluster, "pairs", 2500),
  "PostgreSQL with 100 connected clients, 8 at work": () => crowdedPostgres(cluster, 8),
  "PostgreSQL with 100 clients, all at work": () => crowdedPostgres(cluster, 100),
  "a Debian server": () => debianServer(cluster),
});

if (import.meta.main) {
  const options = readRowOptions(1_000);
  await using cluster = await TestCluster.start(3, {
    ...AS_IN_PRODUCTION,
    rehearsals: false,
    verifyMoves: options.verify,
  });
  await cluster.importImages("python");
  await printRows(cluster, crowdRows(cluster), options);
}
