/**
 * Measures the API and its page under many clients: the time of their reads, the API's memory, and how much longer it
 * takes to place a container. Periods with and without the clients alternate, so that the machine's own drift cancels.
 *
 *   npm run bench -- page [--clients 100] [--minutes 10] [--nodes 1000] [--containers 50000]
 */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";

import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { LargeCluster } from "./large-cluster.ts";
import { quantile } from "./statistics.ts";
import { printTable } from "./table.ts";

const ROUNDS = 5;
const PLACE_EVERY_MS = 250;

const count = (byDefault: number) => ({ type: "string", default: String(byDefault) }) as const;
const { values } = parseArgs({
  options: { clients: count(100), minutes: count(10), nodes: count(1_000), containers: count(50_000) },
});
const roundMs = (Number(values.minutes) * 60_000) / ROUNDS;

await using cluster = await LargeCluster.start(Number(values.nodes), Number(values.containers));
const { root } = cluster;

const memoryMiB = (): number =>
  Math.round(
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${cluster.apiPid}/status`, "utf8"))?.[1]) / 1024,
  );

let placed = 0;
async function place(untilMs: number, times: number[]): Promise<void> {
  while (performance.now() < untilMs) {
    const beganMs = performance.now();
    const { node } = await root.run({
      spec: ContainerSpec.create({ name: `probe-${(placed += 1)}`, image: "base" }),
    });
    if (node === "") throw new Error("a container was not placed at once");
    times.push(performance.now() - beganMs);
    await delay(PLACE_EVERY_MS);
  }
}

// Every other client is a team's.
const tokens: string[] = [];
for (let number = 0; number < Number(values.clients); number += 1) {
  const grants = [{ role: "viewer", project: number % 2 === 0 ? "" : `team-${number % 10}` }];
  tokens.push((await root.createToken({ name: `client-${number}`, grants })).token);
}
await using clients = new Worker(new URL("page-clients.ts", import.meta.url), {
  workerData: { page: cluster.page, tokens },
});
const [reads, alone, beside, memory]: [number[], number[], number[], number[]] = [[], [], [], []];
for (let round = 0; round < ROUNDS; round += 1) {
  await place(performance.now() + roundMs / 4, alone);
  clients.postMessage(roundMs);
  const [answer] = await Promise.all([once(clients, "message"), place(performance.now() + roundMs, beside)]);
  reads.push(...(answer[0] as number[]));
  memory.push(memoryMiB());
}
const row = (measured: string, times: readonly number[]) => ({
  measured,
  count: times.length,
  "median, ms": quantile(times, 0.5),
  "99 %, ms": quantile(times, 0.99),
});
printTable([
  row("reads", reads),
  row("placements alone", alone),
  row("placements beside the clients", beside),
]);
console.log(`memory of the API after each round: ${memory.join(", ")} MiB`);
