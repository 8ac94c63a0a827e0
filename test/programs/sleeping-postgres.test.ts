/** Drains the host of a sleeping PostgreSQL, to which a client has an idle connection. */

import { expect, test } from "vitest";

import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { logOf } from "./program.ts";

const POSTGRES = `
initdb --no-sync --data-checksums -A trust -U postgres --locale=C >/dev/null
echo "host all all all trust" >> $PGDATA/pg_hba.conf
exec postgres -h 0.0.0.0`;

/** psql runs what is written to the pipe. It gives its connection up if five probes in a row get no answer. */
const CLIENT = `
mkfifo /tmp/sql
until pg_isready -q -h db; do sleep 0.2; done
exec psql -qAt "host=db user=postgres keepalives_idle=1 keepalives_interval=1 keepalives_count=5" <> /tmp/sql`;

const PROBES = `awk '/^TcpExt/ { if (at) print $at; for (i = 1; i <= NF; i++) if ($i == "TCPKeepAlive") at = i }' /proc/net/netstat`;

test("an idle connection to a sleeping PostgreSQL gets its answer after the host was drained", async () => {
  await using cluster = await TestCluster.start(2, { images: {} });
  await cluster.importImages("postgres");
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "512m", "-u", "postgres", "--sleep-after", "3s"],
    ...["--volume", "data:/var/lib/postgresql:size=1g", "-e", "PGDATA=/var/lib/postgresql/data"],
    ...["--health-cmd", "pg_isready", "--health-interval", "2s", "--health-start-period", "2m"],
    ...["--stop-signal", "SIGINT", "db", "postgres", "--", "sh", "-c", POSTGRES],
  );
  await cluster.must(
    "run",
    "--node",
    "n2",
    "--restart",
    "never",
    "client",
    "postgres",
    "--",
    "sh",
    "-c",
    CLIENT,
  );
  const { id } = await cluster.container("db");

  /** Returns the line that the statements print, which must begin with the word. */
  async function ask(word: string, sql: string): Promise<string> {
    await until("the client's pipe", () =>
      cluster.sh("client", `test -p /tmp/sql && echo "${sql}" > /tmp/sql`).then(() => true),
    );
    return await until(`the answer "${word}"`, async () =>
      (await logOf(cluster, "client")).split("\n").find((line) => line.startsWith(word)),
    );
  }
  const untilAsleep = () =>
    until("db to sleep", async () => (await cluster.container("db")).state === "asleep");
  const untilProbed = async (): Promise<void> => {
    const probes = async (): Promise<number> => Number(await cluster.sh("client", PROBES));
    const before = await probes();
    await until("more probes than may stay unanswered", async () => (await probes()) > before + 6, 30_000);
  };

  // The rows of the open transaction are lost unless this very session goes on.
  const before = await ask(
    "before",
    `create table numbers as select generate_series(1, 10000) n; checkpoint;
     begin; insert into numbers values (1), (2); select 'before', pg_backend_pid();`,
  );
  await untilAsleep();
  const { sinceMs } = (await cluster.info("db")).sleep?.asleep ?? {};
  await untilProbed();

  await cluster.must("node", "drain", "n1");
  expect(await cluster.json<MoveRow[]>("migrations")).toMatchObject([
    { state: "finished", from: "n1", to: "n2" },
  ]);
  await until("n1 to have nothing of it", () => !cluster.isKnownOn("n1", id));
  await untilProbed();
  expect(await cluster.info("db")).toMatchObject({
    state: "asleep",
    node: "n2",
    sleep: { asleep: { sinceMs } },
  });
  expect(cluster.runningOn(id)).toEqual([]);

  expect(
    await ask("after", "commit; checkpoint; select 'after', pg_backend_pid(), sum(n) from numbers;"),
  ).toBe(`${before.replace("before", "after")}|50005003`);
  expect(await cluster.container("db")).toMatchObject({ node: "n2", restarts: 0 });
  const log = await logOf(cluster, "db");
  expect(log).toContain("ready to accept connections");
  expect(log).not.toMatch(/ERROR|PANIC|recovery/);
});
