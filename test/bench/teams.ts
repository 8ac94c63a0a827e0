/**
 * npm run bench -- teams [--seconds 300] [--records 100000] [--call-rate N]
 *
 * Measures what one project notices of another that makes calls as fast as it can (teams-flood.ts): how soon its event is
 * listed, how long its `godwit run` takes, and whether its records stay in the audit trail. The same is measured before, while
 * the cluster is quiet. Then it fills the events and the trail, and times the commands that list them. Asserts nothing.
 */

import { spawn } from "node:child_process";
import { loadavg } from "node:os";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { runInNewProcess } from "../../services/cli/testing/run-command.ts";
import { connect, type Godwit } from "../../services/client/mod.ts";
import { CODE_CACHE } from "../../services/dev/mod.ts";
import { AS_IN_PRODUCTION, TestCluster, until } from "../e2e/cluster.ts";
import { median, quantile } from "./statistics.ts";
import { printTable, type Row } from "./table.ts";

const PAUSE_MS = 250;
const LISTINGS = 5;
/** The trail has a share for each name, so several names fill it. */
const FILLERS = 10;
const FILLING_CALLS_OF_EACH = 40;

const { values } = parseArgs({
  options: {
    seconds: { type: "string", default: "300" },
    records: { type: "string", default: "100000" },
    "call-rate": { type: "string" },
  },
});
const [seconds, records] = [Number(values.seconds), Number(values.records)];
if (!(seconds > 0 && records >= 0)) throw new Error("--seconds and --records take numbers");

await using cluster = await TestCluster.start(3, AS_IN_PRODUCTION);
using clients = new DisposableStack();
const address = cluster.dev.api;
const root = clients.use(await connect({ address }));
const tokenOf = async (name: string, project: string): Promise<string> =>
  (await root.createToken({ name, grants: [{ role: "operator", project }] })).token;
const [loudToken, quietToken] = [await tokenOf("loud", "loud"), await tokenOf("quiet", "quiet")];
const quiet = clients.use(await connect({ address, token: quietToken }));
if (values["call-rate"] !== undefined)
  await cluster.must("project", "set", "loud", "--call-rate", values["call-rate"]);

/** Runs the command in a new process, as a user does. */
async function timed(words: readonly string[], token?: string): Promise<{ ms: number; stdout: string }> {
  const env = { ...CODE_CACHE, ...(token === undefined ? {} : { GODWIT_TOKEN: token }) };
  const beganMs = performance.now();
  const { code, stderr, stdout } = await runInNewProcess(words, { api: address, env, timeoutMs: 120_000 });
  if (code !== 0) throw new Error(`godwit ${words.join(" ")}: exit ${code}: ${stderr}`);
  return { ms: performance.now() - beganMs, stdout };
}

const setSecret = (client: Godwit, project: string, name: string): Promise<unknown> =>
  client.setSecret({ secret: { project, name, config: false }, value: Buffer.from(String(Math.random())) });

let probes = 0;
async function probe(forSeconds: number): Promise<{ listed: number[]; run: number[] }> {
  const [listed, run]: [number[], number[]] = [[], []];
  for (const untilMs = performance.now() + forSeconds * 1_000; performance.now() < untilMs;) {
    const name = `probe-${(probes += 1)}`;
    const [sinceMs, beganMs] = [Date.now() - 1_000, performance.now()];
    await setSecret(quiet, "quiet", name);
    const filter = { project: "", kinds: ["secret.set"], subject: name };
    await until(
      "the event",
      async () => (await Array.fromAsync(quiet.events({ sinceMs, filter }))).length > 0,
      120_000,
    );
    listed.push(performance.now() - beganMs);
    run.push((await timed(["run", name, "redis", "--", "sleep", "999"], quietToken)).ms);
    await timed(["rm", "--force", name], quietToken);
    await quiet.removeSecret({ project: "quiet", name, config: false });
    await delay(PAUSE_MS);
  }
  return { listed, run };
}

const summary = (measured: string, times: readonly number[]): Row => ({
  measured,
  count: times.length,
  "median, ms": Math.round(median(times)),
  "95 %, ms": Math.round(quantile(times, 0.95)),
  "worst, ms": Math.round(Math.max(...times)),
});

async function reportKept(when: string): Promise<void> {
  const trail = await Array.fromAsync(root.audit({ who: "token:quiet", call: "run" }));
  const events = (await Array.fromAsync(quiet.events())).filter(({ kind }) => kind === "container.created");
  console.log(
    `${when}, the quiet project's ${probes} runs have ${trail.length} records and ${events.length} events`,
  );
}

// The first containers on each node have to wait for the image.
for (const { name } of cluster.dev.nodes) {
  await cluster.must("run", "warm", "redis", "--node", name, "--", "sleep", "999");
  await cluster.must("rm", "--force", "warm");
}
const alone = await probe(Math.max(10, seconds / 5));
const flood = spawn(process.execPath, [`${import.meta.dirname}/teams-flood.ts`], {
  env: { ...process.env, GODWIT_API: address, GODWIT_TOKEN: loudToken },
  stdio: ["pipe", "pipe", "inherit"],
});
clients.defer(() => flood.kill("SIGKILL"));
const beside = await probe(seconds);
flood.stdin.end();
console.log(`the loud project's calls in ${seconds} s:`, await json(flood.stdout));
printTable([
  summary("event listed, alone", alone.listed),
  summary("event listed, beside the flood", beside.listed),
  summary("run, alone", alone.run),
  summary("run, beside the flood", beside.run),
]);
const slowdown = (median(beside.run) / median(alone.run)).toFixed(2);
console.log(`run takes ${slowdown} times as long; load ${loadavg()[0]?.toFixed(1)}`);
await reportKept("after the flood");

/** Each call makes one event and one record. The cluster's operators have no limits of calls. */
async function fill(): Promise<void> {
  let left = records;
  const callers = Array.from({ length: FILLERS }, async (_, filler) => {
    const client = clients.use(await connect({ address, token: await tokenOf(`filler-${filler}`, "") }));
    const calling = Array.from({ length: FILLING_CALLS_OF_EACH }, async (__, caller) => {
      while ((left -= 1) >= 0) await setSecret(client, `team-${filler}`, `s${caller}`);
    });
    await Promise.all(calling);
  });
  await Promise.all(callers);
}

async function listing(line: string, token?: string) {
  const runs = [];
  for (let run = 0; run < LISTINGS; run += 1) runs.push(await timed(line.split(" "), token));
  const { stdout = "" } = runs.at(-1) ?? {};
  const lines = stdout.split("\n").length - 1;
  const title = `${line}${token === undefined ? "" : " (the quiet project)"}`;
  const times = runs.map(({ ms }) => ms);
  return { ...summary(title, times), lines };
}

if (records > 0) {
  await timed(["service", "rm", "many"], loudToken);
  await fill();
  await setSecret(quiet, "quiet", "last");
  const rows = [await listing("whoami"), await listing("events", quietToken)];
  for (const line of [
    ...["events", "events -o json", "events --since 1m", "events --project team-1", "events --kind node.*"],
    ...["audit", "audit -o json", "audit --since 1m", "audit --who token:quiet"],
  ])
    rows.push(await listing(line));
  printTable(rows);
  await reportKept(`after ${records} more calls`);
}
