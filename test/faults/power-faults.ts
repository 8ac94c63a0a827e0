/** Runs a row in which n4 is emptied, switched off, and needed again. Each has a cluster of its own. */

import { setTimeout as delay } from "node:timers/promises";

import { RedisClient } from "../demo/client-process.ts";
import { REDIS_COMMAND, redisClientArgv, type TestCluster, until } from "../e2e/cluster.ts";
import { COMMAND_SECONDS, PowerCluster } from "../e2e/power-cluster.ts";
import { signal } from "./faults.ts";
import type { Outcome } from "./held-at.ts";
import { heldProcess, orderHold } from "./hold.ts";
import { keepLogs } from "./kept-logs.ts";
import { FIXTURES } from "./laboratory.ts";
import { type PowerRow, powerRowName } from "./power-rows.ts";

const WHOLE_ROW_MS = 300_000;

async function strikeLeader(
  { dev }: TestCluster,
  { fault, point, when }: NonNullable<PowerRow["leader"]>,
  isOver: () => boolean,
): Promise<void> {
  const folder = `${dev.dataDir}/api`;
  orderHold(folder, { point, when });
  const pid = await until(
    `the leader to reach ${point}`,
    () => heldProcess(folder) ?? isOver(),
    WHOLE_ROW_MS,
  );
  if (pid === true) throw new Error(`the leader never came to ${point}`);
  if (fault === "kill") return await dev.restartApi();
  await delay(COMMAND_SECONDS * 1_000);
  signal(pid, "SIGCONT");
}

/** Takes n4 through its phases. Returns the warning that the row has caused, if any. */
async function offAndOn(power: PowerCluster, { command, leader }: PowerRow): Promise<string> {
  const { cluster } = power;
  if (command !== undefined) power.misbehave(command.action, "n4", command.how);
  // The leader may be gone at any moment, so each request is repeated until it succeeds.
  await until("the setting", () => power.savePower().then(() => true));
  let warning = "";
  if (command?.action === "off" || leader?.fault === "pause")
    warning = await power.untilWarning("n4 did not go off");
  else await power.untilState("n4", "off");
  await until("a container that needs n4", async () => {
    await cluster.cli([
      "run",
      "--detach",
      "--node",
      "n4",
      "--migration",
      "never",
      "late",
      "redis",
      "--",
      ...REDIS_COMMAND,
    ]);
    return await cluster.container("late");
  });
  if (command?.action === "on") {
    warning = await power.untilWarning("n4 did not wake");
    power.misbehave("on", "n4");
    await until("the wake", () => cluster.must("node", "wake", "--detach", "n4"));
  }
  await until(
    "the container to run",
    async () => (await cluster.container("late")).state === "running",
    120_000,
  );
  return warning;
}

async function check(power: PowerCluster, client: RedisClient, { leader }: PowerRow): Promise<void> {
  const { cluster } = power;
  const { connections, error, lost, wrong } = await client.mark();
  if (connections !== 1 || wrong !== 0 || lost !== 0 || error !== "")
    throw new Error(
      `the client saw ${connections} connections, ${wrong} wrong answers, ${lost} lost: ${error}`,
    );
  const { id, node } = await cluster.container("cache");
  if (node === "n4" || cluster.runningOn(id).join() !== node)
    throw new Error("cache does not run once, on another host");
  if (power.harmed.length > 0) throw new Error('"off" was run while n4 had a container');
  if (leader?.fault === "pause" && power.commands.length > 0) throw new Error('"off" was run after its time');
  if ((await power.eventsOf("n4")).includes("node.lost")) throw new Error("n4 was called lost");
  const { warnings } = await cluster.json<{ warnings: string[] }>("status");
  if (warnings.some((warning) => warning.includes("node n4"))) throw new Error(warnings.join("; "));
}

export async function powerUnder(row: PowerRow): Promise<Outcome> {
  await using power = await PowerCluster.start(4, { apiMain: FIXTURES.apiMain });
  const { cluster } = power;
  await cluster.must("run", "--node", "n4", "cache", "redis", "--", ...REDIS_COMMAND);
  await using client = new RedisClient(
    redisClientArgv(cluster, "n1", (await cluster.container("cache")).address, 20),
  );
  await client.fill(2);
  let isOver = false;
  const striking =
    row.leader === undefined ? Promise.resolve() : strikeLeader(cluster, row.leader, () => isOver);
  const cycle = offAndOn(power, row).finally(() => (isOver = true));
  try {
    await Promise.allSettled([cycle, striking]);
    const warning = await cycle;
    await striking;
    await check(power, client, row);
    return {
      outcome: "moved",
      words: [power.commands.join(", ") || "no command", warning].filter(Boolean).join("; "),
    };
  } catch (cause) {
    throw new Error(`${(cause as Error).message} (logs: ${keepLogs(cluster, `of-${powerRowName(row)}`)})`, {
      cause,
    });
  }
}
