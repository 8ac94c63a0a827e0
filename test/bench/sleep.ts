/**
 * npm run bench -- sleep [--short] [--sizes 0,1024] [--postgres 128,1024] [--rounds 9] [--sleepers 500] [--json FILE]
 *
 * Measures how long the first request to a sleeping redis or PostgreSQL waits, on a connection that was open all the time.
 * For comparison, it measures the pause of an empty redis's move. With --sleepers, it also puts that many empty redis
 * servers to sleep on one host. --short takes smaller ones and three rounds. Asserts nothing about time.
 */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { connect, ContainerSpec } from "../../services/client/mod.ts";
import { RedisClient } from "../demo/client-process.ts";
import {
  AS_IN_PRODUCTION,
  type ContainerRow,
  REDIS_COMMAND,
  redisClientArgv,
  TestCluster,
  until,
} from "../e2e/cluster.ts";
import { loggedOf, QuietRedis, sleepFolderOf } from "../e2e/sleepers.ts";
import { postgres } from "./database-subjects.ts";
import { agentMebibytes, usedMebibytes } from "./memory-use.ts";
import { median } from "./statistics.ts";
import { printTable } from "./table.ts";

const { values } = parseArgs({
  options: {
    short: { type: "boolean", default: false },
    sizes: { type: "string" },
    postgres: { type: "string" },
    rounds: { type: "string" },
    sleepers: { type: "string", default: "0" },
    json: { type: "string" },
  },
});
const numbersIn = (list: string): number[] => list.split(",").filter(Boolean).map(Number);
const sizes = numbersIn(values.sizes ?? (values.short ? "0,256" : "0,1024"));
const buffers = numbersIn(values.postgres ?? (values.short ? "128" : "128,1024"));
const rounds = Number(values.rounds ?? (values.short ? 3 : 9));
const sleepers = Number(values.sleepers);
if (![...sizes, ...buffers, rounds - 1, sleepers].every((number) => Number.isInteger(number) && number >= 0))
  throw new Error("--sizes, --postgres, --rounds and --sleepers take whole numbers");

/** By this time the agent has prepared the wake, and its spare pager has started. */
const SETTLE_MS = 1_500;
const SLEEPER_MB = 64;
/** One command puts this many to sleep, because its own start takes longer than a sleep. */
const AT_ONCE = 10;
/** The host has room for a tenth of the sleepers, and for the largest database. */
const memoryBytes = Math.max(sleepers / 10, 50) * SLEEPER_MB * 2 ** 20;

await using cluster = await TestCluster.start(3, { ...AS_IN_PRODUCTION, rehearsals: false, memoryBytes });

async function measureUnit(): Promise<number> {
  await cluster.must("run", "--node", "n1", "unit", "redis", "--", ...REDIS_COMMAND);
  const pauses: number[] = [];
  {
    await using client = new RedisClient(
      redisClientArgv(cluster, "n3", (await cluster.container("unit")).address, 1),
    );
    await client.fill(0);
    // The first move of each agent runs its code for the first time, and is not counted.
    for (let round = -2; round < rounds; round += 1) {
      await client.mark();
      await cluster.must("move", "unit", round % 2 === 0 ? "n2" : "n1");
      if (round >= 0) pauses.push((await client.mark()).longestMs);
    }
  }
  await cluster.must("rm", "-f", "unit");
  return median(pauses);
}

function dropFromPageCache(container: ContainerRow): void {
  const folder = sleepFolderOf(cluster, container);
  for (const name of readdirSync(folder))
    execFileSync("dd", [`if=${folder}/${name}`, "iflag=nocache", "count=0", "status=none"]);
}

const unitMs = await measureUnit();
const wakes: Record<string, Record<string, number>> = {};
const steps: Record<string, Record<string, number>> = {};

/** Notes the first answers of these containers' latest wakes, and the medians of their steps. */
function note(label: string, answersMs: readonly number[], containers: readonly ContainerRow[]): void {
  const ms = median(answersMs);
  wakes[label] = {
    "first answer, ms": ms,
    "longest, ms": Math.max(...answersMs),
  };
  const traces = containers
    .flatMap((one) => loggedOf<{ steps: { name: string; ms: number }[] }>(cluster, one, "woke"))
    .slice(-answersMs.length);
  for (const [name, all] of Map.groupBy(
    traces.flatMap((trace) => trace.steps),
    (step) => step.name,
  ))
    (steps[name] ??= {})[label] = median(all.map((step) => step.ms));
}

/** @param request makes one on a connection that is open already, and returns how many ms it has waited */
async function measureWakes(
  subject: string,
  container: ContainerRow,
  request: () => Promise<number>,
): Promise<void> {
  const cycle = async (isCold: boolean): Promise<{ answerMs: number; filledMs: number }> => {
    await cluster.must("sleep", container.name);
    await delay(SETTLE_MS);
    if (isCold) dropFromPageCache(container);
    const askedAt = performance.now();
    const answerMs = await request();
    await until("its memory to be in place", () => !existsSync(sleepFolderOf(cluster, container)));
    return { answerMs, filledMs: performance.now() - askedAt };
  };
  await cycle(false);
  for (const isCold of [false, true]) {
    const label = `${subject}, ${isCold ? "from the disk" : "cached"}`;
    const cycles = [];
    for (let at = 0; at < rounds; at += 1) cycles.push(await cycle(isCold));
    note(
      label,
      cycles.map(({ answerMs }) => answerMs),
      [container],
    );
    const sleeps = loggedOf<{ tookMs: number; diskBytes: number }>(cluster, container, "fell asleep").slice(
      -rounds,
    );
    Object.assign(wakes[label] ?? {}, {
      "all memory in place, s": median(cycles.map(({ filledMs }) => filledMs)) / 1000,
      "falling asleep, s": median(sleeps.map(({ tookMs }) => tookMs)) / 1000,
      "files, MiB": median(sleeps.map(({ diskBytes }) => diskBytes)) / 2 ** 20,
    });
  }
}

async function measureRedis(megabytes: number): Promise<void> {
  await using client = await QuietRedis.run(cluster, "cache");
  if (megabytes > 0) await client.fill(megabytes);
  const digest = await client.say("debug digest");
  await measureWakes(
    `redis, ${megabytes === 0 ? "empty" : `${megabytes} MB`}`,
    client.container,
    async () => (await client.timed(`get key:${Math.floor(Math.random() * megabytes * 1024)}`)).ms,
  );
  if ((await client.say("debug digest")) !== digest) throw new Error("the keys have changed");
  await cluster.must("rm", "-f", "cache");
}

/** Its buffers are full, and are shared memory. */
async function measurePostgres(buffersMb: number): Promise<void> {
  await cluster.must(..."run --node n3 --stop-signal KILL client postgres -- sleep 99999".split(" "));
  {
    await using _checked = await postgres(cluster, buffersMb, { spareMb: 1024 });
    const container = await cluster.container("db");
    // psql runs what is written to one pipe, and prints to another.
    await cluster.sh(
      "client",
      `cd /tmp; mkfifo sql out
       setsid psql -qAt -h ${container.address} -U postgres 0<>sql 1<>out 2>&1 &`,
    );
    const ask = (sql: string): Promise<string> =>
      cluster.sh("client", `printf '%s\\n' '${sql}' >/tmp/sql; head -n 2 /tmp/out`);
    await ask("\\timing on \\\\ select 1;");
    await measureWakes(`PostgreSQL, ${buffersMb} MB`, container, async () => {
      const account = 1 + Math.floor(Math.random() * 100_000);
      const printed = await ask(`select aid from pgbench_accounts where aid = ${account};`);
      const [, found, ms] = /^(\d+)\nTime: ([\d.]+)/.exec(printed) ?? [];
      if (Number(found) !== account) throw new Error(`psql has printed: ${printed}`);
      return Number(ms);
    });
  }
  await cluster.must("rm", "-f", "db", "client");
  await cluster.must("volume", "rm", "--now", "db");
}

async function measureMany(): Promise<Record<string, number>> {
  const [before, agentBefore, beganAt] = [
    await usedMebibytes(),
    await agentMebibytes(cluster),
    performance.now(),
  ];
  const names = Array.from({ length: sleepers }, (_, at) => `sleeper-${at}`);
  using api = await connect({ address: cluster.target });
  const run = async (name: string): Promise<void> => {
    const limits = { memoryBytes: SLEEPER_MB * 2 ** 20 };
    const spec = ContainerSpec.create({
      name,
      image: "redis",
      node: "n1",
      limits,
      command: [...REDIS_COMMAND],
    });
    const { id } = await api.run({ spec });
    for await (const { state } of api.watchContainer({ nameOrId: id })) if (state === "running") break;
  };
  const queue = [...names];
  const work = async (): Promise<void> => {
    while (queue.length > 0) {
      const batch = queue.splice(0, AT_ONCE);
      for (const name of batch) await run(name);
      await cluster.must("sleep", ...batch);
    }
  };
  await Promise.all([work(), work()]);
  const tookMs = performance.now() - beganAt;
  const { stateDir } = cluster.dev.node("n1");
  await until(
    "all wakes to be prepared",
    () => readdirSync(`${stateDir}/runc`).length > sleepers,
    sleepers * 1_000 + 10_000,
  );
  const figures = {
    sleepers,
    "room for": memoryBytes / 2 ** 20 / SLEEPER_MB,
    "run and put to sleep, s each": tookMs / 1000 / sleepers,
    "memory of the machine, MiB each": ((await usedMebibytes()) - before) / sleepers,
    "of that in the agent": ((await agentMebibytes(cluster)) - agentBefore) / sleepers,
  };
  const [answersMs, woken]: [number[], ContainerRow[]] = [[], []];
  for (const name of names.slice(0, rounds)) {
    await using client = new QuietRedis(cluster, await cluster.container(name));
    await client.say("ping");
    await until(`${name} to run`, async () => (await cluster.container(name)).state === "running");
    await cluster.must("sleep", name);
    await delay(SETTLE_MS);
    answersMs.push((await client.timed("ping")).ms);
    woken.push(client.container);
  }
  note(`one of ${sleepers}`, answersMs, woken);
  return figures;
}

for (const megabytes of sizes) await measureRedis(megabytes);
if (buffers.length > 0) await cluster.importImages("postgres");
for (const megabytes of buffers) await measurePostgres(megabytes);
const many = sleepers > 0 ? await measureMany() : undefined;

console.log(`A move pauses an empty redis for ${Math.round(unitMs)} ms. Medians of ${rounds}:`);
printTable(Object.entries(wakes).map(([sleeper, figures]) => ({ sleeper, ...figures })));
printTable(Object.entries(steps).map(([step, times]) => ({ "step of a wake, ms": step, ...times })));
if (many !== undefined) printTable([many]);
if (values.json !== undefined)
  writeFileSync(values.json, `${JSON.stringify({ unitMs, wakes, steps, many }, null, 2)}\n`);
