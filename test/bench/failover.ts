/**
 * npm run bench -- failover [--rounds N --machines n1,… --fs btrfs]
 *
 * Lets the machine of a PostgreSQL with a replica fall silent under 200 commits a second, in a cluster with the defaults.
 * n1 to n3 are control machines, and n4 is only a host. Prints how long a client got no answer, which acknowledged commits
 * are gone, and how long commands take while the machine is still silent.
 */

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { awaitReplica, awaitWhole } from "../faults/silence.ts";
import { WatchedPostgres } from "../faults/watched-postgres.ts";
import { printedAtEnd, type Row } from "./table.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    machines: { type: "string", default: "n1,n2,n3,n4" },
    fs: { type: "string", default: "xfs" },
  },
});

await using cluster = await TestCluster.start(5, {
  ...AS_IN_PRODUCTION,
  leaseMs: undefined,
  schedulers: 3,
  images: {},
});
await cluster.importImages("postgres");
const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
const postgres = new WatchedPostgres((words) => cluster.must(...words));
await postgres.start("n5", values.fs);

async function lose(machine: string): Promise<Row> {
  if ((await cluster.json<{ node: string }>("inspect", "db")).node !== machine)
    await godwit(`move db ${machine}`);
  await awaitReplica(cluster, "db");
  const status = await godwit("status");
  const leads = new RegExp(`^Leader +s${machine.slice(1)}`, "m").test(status);
  const role = leads ? "the leader's machine" : machine === "n4" ? "only a host" : "a control machine";
  console.log(`${machine}, ${role}, falls silent …`);
  await postgres.load();
  await cluster.dev.setSilent(machine, true);
  const cutAtMs = Date.now();
  await delay(15_000);
  await godwit("ps");
  const psMs = Date.now() - cutAtMs - 15_000;
  const { awayMs, lostMs } = await postgres.outageSince(cutAtMs);
  await cluster.dev.setSilent(machine, false);
  await awaitWhole(cluster);
  return {
    "what falls silent": `${machine}, ${role}`,
    "until a client is served, s": awayMs / 1000,
    "acknowledged commits lost, s": lostMs / 1000,
    "`ps` after 15 s takes, s": psMs / 1000,
  };
}

using table = printedAtEnd();
for (let round = 0; round < Number(values.rounds); round += 1)
  for (const machine of values.machines.split(",")) table.push(await lose(machine));
