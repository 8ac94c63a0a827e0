/** Moves MariaDB while it reads and writes with O_DIRECT and native AIO: `npm run test:long -- programs`. */

import { constants } from "node:fs";

import { afterAll, beforeAll, expect, test } from "vitest";

import { TestCluster, until } from "../e2e/cluster.ts";
import { FS } from "../e2e/volume-kind.ts";
import { ACCOUNTS_PER_CLIENT } from "./load/mariadb.ts";
import { loadOn, logOf, moveUnderLoad } from "./program.ts";
import { workload } from "./workload.ts";

const CONNECTIONS = 4;
const ACCOUNTS = CONNECTIONS * ACCOUNTS_PER_CLIENT;
const MOVES = 10;
const BUFFER_POOL_BYTES = 16 * 1024 * 1024;
const READS_PER_SECOND = 200;

/** MariaDB uses libaio because containers have no io_uring. It reads ahead as early as it can. */
const SERVER = `
[ -d /var/lib/mysql/mysql ] ||
  mariadb-install-db --force --datadir=/var/lib/mysql --skip-test-db --innodb-log-file-size=16m \
    --auth-root-authentication-method=normal >/dev/null || exit 1
exec mariadbd --datadir=/var/lib/mysql --bind-address=0.0.0.0 --skip-name-resolve \
  --innodb-flush-method=O_DIRECT --innodb-use-native-aio --innodb-flush-log-at-trx-commit=1 \
  --innodb-buffer-pool-size=${BUFFER_POOL_BYTES} --innodb-log-file-size=16m --innodb-buffer-pool-load-at-startup=0 \
  --innodb-read-ahead-threshold=8 --innodb-random-read-ahead`;

/** Prints the name and the flags of each open data file. */
const DATA_FILES = `for fd in $(ls /proc/1/fd); do
  file=$(readlink /proc/1/fd/$fd)
  case $file in */bank/*.ibd | */ibdata1) echo "\${file##*/} $(awk '/^flags:/ {print $2}' /proc/1/fdinfo/$fd)";; esac
done`;

/** Counts the accounts, adds up their balances, and counts those whose balance contradicts the transfers. */
const SUMS = `select count(*), sum(balance), sum(balance <> coalesce(booked, 0)) from bank.accounts left join (
  select id, sum(amount) as booked from (
    select payee as id, amount from bank.transfers union all select payer, -amount from bank.transfers
  ) as entries group by id
) as books using (id)`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(3);
  await cluster.importImages("mariadb");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("MariaDB with O_DIRECT, native AIO and a slow disk loses nothing in ten verified moves", async () => {
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "512m", "--iops-read", `${READS_PER_SECOND}`, "-u", "mysql"],
    ...(FS === "" ? [] : ["--volume", `db:/var/lib/mysql:size=2g${FS},copies=2`]),
    ...["--restart", "never", "--stop-grace", "60s", "db", "mariadb", "--", "sh", "-c", SERVER],
  );
  await untilServing();
  await query(`set @accounts = ${ACCOUNTS};\n${workload("bank.sql")}`);
  const dataBytes = Number(await cluster.sh("db", "stat -c %s /var/lib/mysql/bank/accounts.ibd"));
  expect(dataBytes).toBeGreaterThan(3 * Number(await query("select @@innodb_buffer_pool_size")));

  await using load = loadOn(cluster, "mariadb", (await cluster.container("db")).address, 3306, CONNECTIONS);
  await until("the first transfer", async () => (await transfers()) > 0);
  await expectDirectAio();
  await moveUnderLoad(cluster, "db", load, CONNECTIONS, {
    moves: MOVES,
    flags: ["--verify"],
    afterEach: async (move) => {
      expect(move).toMatchObject({ verified: true });
      await expectDirectAio();
    },
  });
  await load[Symbol.asyncDispose]();
  // The checks read everything several times, which would take a minute on the slow disk.
  await cluster.must("update", "db", "--iops-read", "none");
  await expectIntact();

  // After a restart, all pages come from the files and none from the buffer pool.
  const committed = await transfers();
  await cluster.must("stop", "db");
  expect(await logOf(cluster, "db")).toContain("mariadbd: Shutdown complete");
  await cluster.must("start", "db");
  await untilServing();
  await expectIntact();
  expect(await transfers()).toBe(committed);
  process.stdout.write(`db: ${committed} transfers\n`);
}, 900_000);

async function query(statements: string): Promise<string> {
  return (await cluster.must("exec", "db", "--", "mariadb", "-u", "root", "-NBe", statements)).trim();
}

async function untilServing(): Promise<void> {
  const hasExited = async (): Promise<boolean> => (await cluster.container("db")).state === "exited";
  await until("MariaDB to serve", async () => (await hasExited()) || (await query("select 1")) === "1");
  expect(await hasExited(), await logOf(cluster, "db")).toBe(false);
}

async function transfers(): Promise<number> {
  return Number(await query("select count(*) from bank.transfers"));
}

/** Checks that the server has an AIO ring, bypasses the page cache, and goes on reading ahead. */
async function expectDirectAio(): Promise<void> {
  expect(await cluster.sh("db", "cat /proc/1/maps")).toContain("/[aio]");
  const files = (await cluster.sh("db", DATA_FILES)).trim().split("\n");
  const direct = files.flatMap((line) => {
    const [name, flags = ""] = line.split(" ");
    return (Number.parseInt(flags, 8) & constants.O_DIRECT) === 0 ? [] : [name];
  });
  expect(new Set(direct)).toEqual(new Set(["accounts.ibd", "ibdata1", "transfers.ibd"]));
  const pagesReadAhead = async (): Promise<number> =>
    Number((await query("show global status like 'Innodb_buffer_pool_read_ahead'")).split("\t")[1]);
  const before = await pagesReadAhead();
  await until("MariaDB to read ahead", async () => (await pagesReadAhead()) > before);
}

async function expectIntact(): Promise<void> {
  expect((await query("check table bank.accounts, bank.transfers extended")).split("\n")).toEqual([
    "bank.accounts\tcheck\tstatus\tOK",
    "bank.transfers\tcheck\tstatus\tOK",
  ]);
  expect(await query(SUMS)).toBe(`${ACCOUNTS}\t0\t0`);
  expect(await logOf(cluster, "db")).not.toMatch(/\[ERROR\]|corrupt/i);
}
