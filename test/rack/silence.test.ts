/** Drops the packets of the leader's machine, in a cluster that was installed with the defaults. */

import { copyFileSync } from "node:fs";
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { expect, test } from "vitest";

import { until } from "../e2e/cluster.ts";
import { imagePath } from "../e2e/image-path.ts";
import { awaitReplica } from "../faults/silence.ts";
import { WatchedPostgres } from "../faults/watched-postgres.ts";
import { quoted } from "../vm/checkout.ts";
import { INSTALL, json, PACKAGE, rackForTest, readyNodes, tokenIn } from "./operator.ts";

test("PostgreSQL answers from its replica when the leader's machine is silent, and runs once when that is back", async () => {
  const rack = rackForTest();
  const machines = await Promise.all([rack.boot(1), rack.boot(2), rack.boot(3)]);
  const [m1, ...others] = machines;
  for (const { root } of machines) copyFileSync(PACKAGE, `${root}/root/${basename(PACKAGE)}`);
  await Promise.all(machines.map((one) => one.sh(`cd; ${INSTALL}`)));
  await m1.sh("godwit init");
  for (const one of others) await one.sh(`godwit join ${tokenIn(await m1.sh("godwit node invite"))}`);
  copyFileSync(imagePath("postgres"), `${m1.root}/root/image.tar`);
  await m1.sh("godwit control-plane add m2 m3; godwit image import postgres /root/image.tar");

  const { leader } = await json<{ leader: string }>(m1, "status");
  const victim = machines.find(({ name }) => name === leader) ?? expect.fail(`${leader} is no machine`);
  const desk = victim === m1 ? others[0] : m1;
  const postgres = new WatchedPostgres((words) => desk.sh(`godwit ${words.map(quoted).join(" ")}`));
  const home = async (): Promise<string> => (await json<{ node: string }>(desk, "inspect db")).node;
  await postgres.start(desk.name);
  if ((await home()) !== leader) await desk.sh(`godwit move db ${leader}`);
  await awaitReplica({ json: (...words) => json(desk, words.join(" ")) }, "db");
  await postgres.load();
  expect(await json(desk, "status")).toMatchObject({ leader });

  await rack.setSilent(victim, true);
  const cutAtMs = Date.now();
  await delay(15_000);
  await desk.sh("godwit ps");
  const psMs = Date.now() - cutAtMs - 15_000;
  const { awayMs, lostMs } = await postgres.outageSince(cutAtMs);
  process.stdout.write(
    `away ${Math.round(awayMs)} ms, lost ${Math.round(lostMs)} ms, ps at 15 s took ${psMs} ms\n`,
  );

  await rack.setSilent(victim, false);
  await until("the machine to be back", async () => (await readyNodes(desk)).includes(leader));
  await until("its copy to end", async () => (await victim.try("pidof postgres")).code === 1);
  expect(await home()).not.toBe(leader);
  const count = "godwit exec client -- psql -Atc 'select count(*) from commits'";
  expect(Number(await desk.sh(count))).toBeGreaterThan(0);
});
