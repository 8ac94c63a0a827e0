/** Starts warm databases as the container `db` on n1, with their clients on n3. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { type TestCluster, until } from "../e2e/cluster.ts";
import { enterHostArgv } from "./bench-host.ts";
import { LineProcess } from "./line-process.ts";
import { LoadClient } from "./load-client.ts";
import { loadArgv } from "./place.ts";
import type { Request } from "./requests.ts";

/** A database and its clients. */
export interface Subject extends AsyncDisposable {
  /** Runs the move under load. Returns the requests of that time. */
  during(move: () => Promise<void>): Promise<Request[]>;
}

/** One unit of pgbench's scale takes this much of the buffers. */
const SCALE_MB = 15.5;

const run = (cluster: TestCluster, flags: string, image: string, script: string): Promise<string> =>
  cluster.must("run", "--node", "n1", ...flags.split(" "), "db", image, "--", "sh", "-c", script);

export async function redis(
  cluster: TestCluster,
  { megabytes = 0, writtenPerSecond = 0, files = 0 },
): Promise<Subject> {
  await run(
    cluster,
    `--memory ${2 * megabytes + 1024}m`,
    "redis",
    "exec redis-server --protected-mode no --save ''",
  );
  if (files > 0)
    await cluster.sh(
      "db",
      `for i in $(seq ${files / 100}); do mkdir -p /files/$i; for k in $(seq 100); do echo $i $k >/files/$i/$k; done; done`,
    );
  return await underRedisLoad(cluster, megabytes, writtenPerSecond);
}

export async function underRedisLoad(
  cluster: TestCluster,
  megabytes = 0,
  writtenPerSecond = 0,
): Promise<Subject> {
  const client = new LoadClient(loadArgv(cluster.dev.dataDir, "n3", (await cluster.container("db")).address));
  await client.fill(megabytes);
  await client.rate(writtenPerSecond);
  return {
    during: async (move) => {
      await client.requests();
      await move();
      const { error, intact } = await client.mark();
      assert(intact, error);
      return await client.requests();
    },
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

/** By default the clients together make 200 transactions a second, on tables that fill the buffers. pgbench runs in the container `client`. */
export async function postgres(
  cluster: TestCluster,
  buffersMb: number,
  {
    hasVolume = true,
    fileSystem = "",
    pace = "-R 200",
    flags = "",
    clients = 8,
    idleClients = 0,
    spareMb = 3072,
  } = {},
): Promise<Subject> {
  const home = "/var/lib/postgresql";
  const volume = hasVolume ? ` --volume db:${home}:size=20g${fileSystem && `,fs=${fileSystem}`}` : "";
  await run(
    cluster,
    `--memory ${buffersMb + spareMb}m -u postgres -e PGDATA=${home}/data${volume}`,
    "postgres",
    `initdb -A trust && echo 'host all all all trust' >>$PGDATA/pg_hba.conf &&
     exec postgres -c listen_addresses='*' -c shared_buffers=${buffersMb}MB -c max_connections=${Math.max(100, clients + idleClients + 10)}`,
  );
  const place = `export PGHOST=${(await cluster.container("db")).address} PGUSER=postgres PGDATABASE=postgres`;
  const client = (script: string): Promise<string> => cluster.sh("client", `${place}; cd /tmp; ${script}`);
  await until("PostgreSQL to answer", () => client("psql -c 'select 1'"));
  await client(`pgbench -iq -I dtGvp -s ${Math.floor(buffersMb / SCALE_MB)} && psql -c checkpoint -c 'create extension pg_prewarm' \
    -c "select pg_prewarm('pgbench_accounts'), pg_prewarm('pgbench_accounts_pkey')"`);
  if (idleClients > 0) {
    // As in a pool of connections, each has done some work before.
    await client(`(for _ in 1 2 3; do pgbench --show-script tpcb-like 2>&1; done; echo '\\sleep 9999 s') >idle.sql
      setsid pgbench -n -s ${Math.floor(buffersMb / SCALE_MB)} -c ${idleClients} -t 1 -f idle.sql </dev/null >/dev/null 2>&1 &`);
    const done = `psql -Atc 'select count(*) = ${3 * idleClients} from pgbench_history' | grep t`;
    await until("the idle clients to do their work", () => client(done));
  }
  return {
    during: async (move) => {
      const load = client(
        `rm -f pgbench_log.*; echo $$ >load.pid; exec pgbench -n -c ${clients} ${pace} -T 390 --log ${flags}`,
      );
      load.catch(() => undefined); // awaited below, unless the move fails
      await until("pgbench to connect", () => client("find pgbench_log.*"));
      await move();
      // This signal ends pgbench's own time limit.
      await client("kill -ALRM $(cat load.pid)");
      assert.match(await load, /number of failed transactions: 0 /);
      // The last column is the time for which a transaction was overdue before it was sent.
      return (await client("cat pgbench_log.*"))
        .trim()
        .split("\n")
        .map((line) => {
          const [, , took = 0, , seconds = 0, micros = 0, overdue = 0] = line.split(" ").map(Number);
          return [seconds * 1000 + micros / 1000, (took - overdue) / 1000];
        });
    },
    [Symbol.asyncDispose]: async () => {
      const sums = [
        "abalance), 0) from pgbench_accounts",
        "bbalance), 0) from pgbench_branches",
        "delta), 0) from pgbench_history",
      ];
      const found = await client(
        `psql -Atc 'select ${sums.map((sum) => `(select coalesce(sum(${sum})`).join()}'`,
      );
      assert.equal(new Set(found.trim().split("|")).size, 1, `the balances differ: ${found}`);
    },
  };
}

/** Eight clients make about 200 transfers a second in the bank of test/programs, whose accounts fill the pool. */
export async function mariadb(cluster: TestCluster, poolMb: number): Promise<Subject> {
  const home = "/var/lib/mysql";
  await run(
    cluster,
    `--memory ${2 * poolMb + 1024}m -u mysql --volume db:${home}:size=20g`,
    "mariadb",
    `mariadb-install-db --force --datadir=${home} --skip-test-db --auth-root-authentication-method=normal >/dev/null &&
     exec mariadbd --datadir=${home} --bind-address=0.0.0.0 --skip-name-resolve --innodb-buffer-pool-size=${poolMb}m`,
  );
  const query = (text: string): Promise<string> =>
    cluster.must("exec", "db", "--", "mariadb", "-u", "root", "-NBe", text);
  await until("MariaDB to answer", () => query("select 1"));
  const inPrograms = (path: string): string => fileURLToPath(new URL(`../programs/${path}`, import.meta.url));
  await query(`set @accounts = ${poolMb * 850};\n${readFileSync(inPrograms("workload/bank.sql"), "utf8")}`);
  await query("select sum(balance) from bank.accounts");
  const { address } = await cluster.container("db");
  const argv = [process.execPath, inPrograms("load/main.ts"), "mariadb", address, "3306", "8", "35"];
  const client = new LineProcess("the MariaDB client", [
    ...enterHostArgv(cluster.dev.dataDir, "n3"),
    ...argv,
  ]);
  return {
    during: async (move) => {
      await client.ask("sample");
      await move();
      assert.partialDeepStrictEqual(await client.ask("mark"), { wrong: 0, lost: 0, error: "" });
      return (await client.ask("sample")) as Request[];
    },
    [Symbol.asyncDispose]: async () => {
      await using _ = { [Symbol.asyncDispose]: () => client.end("end\n") };
      assert.deepEqual(await client.ask("check"), { wrong: 0 });
    },
  };
}
