/** Reboots and powers off machines as anybody would, with systemctl, and expects their containers to go on. */

import { copyFileSync } from "node:fs";
import { basename } from "node:path";

import { expect, test } from "vitest";

import { REDIS_COMMAND, until } from "../e2e/cluster.ts";
import { imagePath } from "../e2e/image-path.ts";
import { INSTALL, json, PACKAGE, rackForTest, tokenIn } from "./operator.ts";

const POSTGRES = `initdb -A trust && echo "host all all all trust" >>$PGDATA/pg_hba.conf && exec postgres -h 0.0.0.0`;
/** pgbench makes the load. Beside it, one connection writes down the number of each row that it has committed. */
const CLIENT = `cd /tmp; export PGUSER=postgres
  until psql -c "create table ledger(n serial)"; do sleep 0.5; done; pgbench -iq
  pgbench -n -c 4 -R 40 -T 9999 >load 2>&1 &
  until [ -e end ]; do echo "insert into ledger default values returning n;"; sleep 0.05; done |
    psql -qAt -v ON_ERROR_STOP=1 >committed 2>errors
  touch ended; sleep 9999`;

test("a reboot costs PostgreSQL no transaction, and a counter in memory survives the shutdown of all hosts", async () => {
  const rack = rackForTest();
  let [m1, m2] = await Promise.all([rack.boot(1), rack.boot(2)]);
  for (const { root } of [m1, m2]) copyFileSync(PACKAGE, `${root}/root/${basename(PACKAGE)}`);
  await Promise.all([m1, m2].map((one) => one.sh(`cd; ${INSTALL}`)));
  await m2.sh(`godwit join ${tokenIn(await m1.sh("godwit init"))}`);
  for (const image of ["redis", "postgres"]) {
    copyFileSync(imagePath(image), `${m1.root}/root/image.tar`);
    await m1.sh(`godwit image import ${image} /root/image.tar`);
  }
  const inside = (name: string, script: string): Promise<string> =>
    m1.sh(`godwit exec ${name} -- sh -c '${script}'`);
  const untilOn = (name: string, node: string): Promise<unknown> =>
    until(
      `${name} to run on ${node}`,
      async () => {
        const now = await json<{ node: string; state: string }>(m1, `inspect ${name}`);
        return now.node === node && now.state === "running";
      },
      180_000,
    );
  const committed = async (): Promise<number> => Number(await inside("client", "wc -l </tmp/committed"));

  await m1.sh(
    `godwit run --node m2 -u postgres -e PGDATA=/var/lib/postgresql/data db postgres -- sh -c '${POSTGRES}'`,
  );
  const { address } = await json<{ address: string }>(m1, "inspect db");
  await m1.sh(`godwit run --node m1 -e PGHOST=${address} client postgres -- sh -c '${CLIENT}'
    godwit run --node m2 --migration never counter redis -- ${REDIS_COMMAND.map((word) => `'${word}'`).join(" ")}`);
  await until("the load", async () => (await committed()) > 20);
  expect(await inside("counter", "redis-cli incr n")).toBe("1\n");

  await m2.sh("systemctl restart godwit-shutdown godwit-agent");
  await until("the agent to be back", () => inside("db", "echo here"));
  expect(await m1.sh("godwit events")).not.toContain("node.leaving");

  await rack.shutDown(2, "reboot");
  await untilOn("db", "m1");
  m2 = await rack.boot(2);
  await untilOn("db", "m2");
  await untilOn("counter", "m2");
  expect(await inside("counter", "redis-cli incr n")).toBe("2\n");
  const before = await committed();
  await until("further transactions", async () => (await committed()) > before + 20);
  await inside("client", "touch /tmp/end; until [ -e /tmp/ended ]; do sleep 0.1; done; pidof pgbench");
  expect(await inside("client", "cat /tmp/errors; grep -i -e abort -e error /tmp/load || true")).toBe("");
  const rows = await inside("db", 'psql -Atc "select n from ledger order by n"');
  expect(rows).toBe(await inside("client", "cat /tmp/committed"));
  expect(await m1.sh("godwit events")).toMatch(/node\.leaving +m2 +its host reboots/);

  // Nothing can move now, and the control machine is the last to boot.
  await Promise.all([rack.shutDown(1, "poweroff"), rack.shutDown(2, "poweroff")]);
  m2 = await rack.boot(2);
  m1 = await rack.boot(1);
  await untilOn("counter", "m2");
  expect(await inside("counter", "redis-cli incr n")).toBe("3\n");
  await untilOn("db", "m2");
  expect(await inside("db", 'psql -Atc "select n from ledger order by n"')).toBe(rows);
  expect(await m1.sh("godwit node ls")).not.toContain("cordoned");
});
