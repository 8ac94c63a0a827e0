/**
 * npm run bench:sleep -- [--short] [--sizes 0,1024] [--rounds 9] [--sleepers 500] [--json FILE]
 *
 * Measures how long the first request to a sleeping redis waits, on a connection that was open all the time. The unit U
 * is the pause of an empty redis's move in the same run. With --sleepers, it also puts that many empty ones to sleep on
 * one host. --short takes 256 MB and three rounds. Asserts nothing about time.
 */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { connect, ContainerSpec } from "../../services/client/mod.ts";
import { RedisClient } from "../demo/client-process.ts";
import { type ContainerRow, REDIS_COMMAND, redisClientArgv, TestCluster, until } from "../e2e/cluster.ts";
import { loggedOf, QuietRedis, sleepFolderOf } from "../e2e/sleepers.ts";
import { usedMebibytes } from "./memory-use.ts";
import { median } from "./statistics.ts";

const { values } = parseArgs({
  options: {
    short: { type: "boolean", default: false },
    sizes: { type: "string" },
    rounds: { type: "string" },
    sleepers: { type: "string", default: "0" },
    json: { type: "string" },
  },
});
const sizes = (values.sizes ?? (values.short ? "0,256" : "0,1024")).split(",").filter(Boolean).map(Number);
const rounds = Number(values.rounds ?? (values.short ? 3 : 9));
const sleepers = Number(values.sleepers);
if (![...sizes, rounds - 1, sleepers].every((number) => Number.isInteger(number) && number >= 0))
  throw new Error("--sizes, --rounds and --sleepers take whole numbers");

/** By this time the agent has prepared the wake, and its spare pager has started. */
const SETTLE_MS = 1_500;
const SLEEPER_MB = 64;
/** One command puts this many to sleep, because its own start takes longer than a sleep. */
const AT_ONCE = 10;
/** The host has room for a tenth of the sleepers, and for the largest redis. */
const memoryBytes = Math.max(sleepers / 10, 50) * SLEEPER_MB * 2 ** 20;

await using cluster = await TestCluster.start(3, { verifyMoves: false, rehearsals: false, memoryBytes });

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

const round = (value: number, digits = 0): number => Number(value.toFixed(digits));
const unitMs = await measureUnit();
const wakes: Record<string, Record<string, number>> = {};
const steps: Record<string, Record<string, number>> = {};

/** Notes the first answers of these containers' latest wakes, and the medians of their steps. */
function note(label: string, answersMs: readonly number[], containers: readonly ContainerRow[]): void {
  const ms = median(answersMs);
  wakes[label] = {
    "first answer, ms": round(ms),
    U: round(ms / unitMs, 2),
    "longest, ms": round(Math.max(...answersMs)),
  };
  const traces = containers
    .flatMap((one) => loggedOf<{ steps: { name: string; ms: number }[] }>(cluster, one, "woke"))
    .slice(-answersMs.length);
  for (const [name, all] of Map.groupBy(
    traces.flatMap((trace) => trace.steps),
    (step) => step.name,
  ))
    (steps[name] ??= {})[label] = round(median(all.map((step) => step.ms)), 1);
}

async function measureWakes(megabytes: number): Promise<void> {
  await using client = await QuietRedis.run(cluster, "cache");
  const { container } = client;
  if (megabytes > 0) await client.fill(megabytes);
  const digest = await client.say("debug digest");
  const cycle = async (isCold: boolean): Promise<{ answerMs: number; filledMs: number }> => {
    await cluster.must("sleep", "cache");
    await delay(SETTLE_MS);
    if (isCold) dropFromPageCache(container);
    const askedAt = performance.now();
    const { ms } = await client.timed(`get key:${Math.floor(Math.random() * megabytes * 1024)}`);
    const { dataDir } = cluster.dev.node("n1");
    await until(
      "its memory to be in place",
      () => !readdirSync(`${dataDir}/containers/${container.id}`).includes("sleep"),
    );
    return { answerMs: ms, filledMs: performance.now() - askedAt };
  };
  await cycle(false);
  for (const isCold of [false, true]) {
    const label = `${megabytes === 0 ? "empty" : `${megabytes} MB`}, ${isCold ? "from the disk" : "cached"}`;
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
      "all memory, s": round(median(cycles.map(({ filledMs }) => filledMs)) / 1000, 1),
      "falling asleep, s": round(median(sleeps.map(({ tookMs }) => tookMs)) / 1000, 1),
      "files, MB": round(median(sleeps.map(({ diskBytes }) => diskBytes)) / 2 ** 20),
    });
  }
  if ((await client.say("debug digest")) !== digest) throw new Error("the keys have changed");
  await cluster.must("rm", "-f", "cache");
}

async function agentMebibytes(): Promise<number> {
  const status = readFileSync(`/proc/${await cluster.dev.node("n1").agentPid()}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1]) / 1024;
}

async function measureMany(): Promise<Record<string, number>> {
  const [before, agentBefore, beganAt] = [await usedMebibytes(), await agentMebibytes(), performance.now()];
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
    "run and put to sleep, s each": round(tookMs / 1000 / sleepers, 2),
    "memory of the machine, MiB each": round(((await usedMebibytes()) - before) / sleepers, 2),
    "of that in the agent": round(((await agentMebibytes()) - agentBefore) / sleepers, 2),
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

for (const megabytes of sizes) await measureWakes(megabytes);
const many = sleepers > 0 ? await measureMany() : undefined;

console.log(`U, the pause of an empty redis's move: ${round(unitMs)} ms. Medians of ${rounds}:`);
console.table(wakes);
console.log("The steps of a wake, in ms:");
console.table(steps);
if (many !== undefined) console.table([many]);
if (values.json !== undefined)
  writeFileSync(values.json, `${JSON.stringify({ unitMs, wakes, steps, many }, null, 2)}\n`);
