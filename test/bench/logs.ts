/**
 * npm run bench -- logs [--followers 1,50,200] [--lines 1000] [--seconds 20]
 *
 * Measures how far the followers of one container's log (`godwit logs -f`) are behind, and what they cost the agent,
 * nats-server and the API. The cluster has one host, with a container that writes this many lines of 100 characters a
 * second, each with its time. The followers are in a process of their own. Asserts nothing.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { credentials } from "@grpc/grpc-js";

import { GodwitClient } from "../../proto/gen/godwit/v1/api.ts";
import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { quantile } from "./statistics.ts";
import { printedAtEnd, type Row } from "./table.ts";

const NAME = "writer";
const TICKS_PER_SECOND = 100;
const BATCHES_PER_SECOND = 10;
const WARM_UP_MS = 5_000;
const TIME_LENGTH = "2026-01-31T12:00:00.000Z".length;

/**
 * Result of the followers' process: age of the newest line of each message when it arrived, in milliseconds.
 */
interface Followed {
  readonly lagsMs: readonly number[];
  /** For each follower, the age of its newest line at the end. */
  readonly behindMs: readonly number[];
  readonly lines: number;
}

/**
 * Follows the log with several clients. Counting begins when the input says "count", and stops when it says
 * "end".
 */
async function follow(api: string, followers: number): Promise<void> {
  // Each follower has its own connection, as different users have.
  const options = { "grpc.use_local_subchannel_pool": 1 };
  const newestMs = Array.from({ length: followers }, () => Date.now());
  let lagsMs: number[] = [];
  let lines = 0;
  for (let at = 0; at < followers; at += 1) {
    const client = new GodwitClient(api, credentials.createInsecure(), options);
    const call = client.logs({ nameOrId: NAME, follow: true, tail: 0, timestamps: true });
    call.on("data", ({ stdout }: { stdout: Buffer }) => {
      const lineAt = stdout.lastIndexOf("\n", -2) + 1;
      const writtenMs = Date.parse(stdout.toString("latin1", lineAt, lineAt + TIME_LENGTH));
      if (Number.isNaN(writtenMs)) return;
      newestMs[at] = writtenMs;
      lagsMs.push(Date.now() - writtenMs);
      for (let end = stdout.indexOf(10); end !== -1; end = stdout.indexOf(10, end + 1)) lines += 1;
    });
    call.on("error", () => undefined);
  }
  for await (const order of process.stdin.setEncoding("utf8")) {
    if (String(order).includes("end")) break;
    lagsMs = [];
    lines = 0;
  }
  const nowMs = Date.now();
  const result: Followed = { lagsMs, lines, behindMs: newestMs.map((writtenMs) => nowMs - writtenMs) };
  await new Promise<void>((resolve) => {
    process.stdout.write(JSON.stringify(result), () => resolve());
  });
  process.exit();
}

/** Returns the CPU time of a process and all of its threads, in seconds. */
function cpuSeconds(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, "latin1");
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

async function resultOf(child: ChildProcess): Promise<Followed> {
  const parts: Buffer[] = [];
  child.stdout?.on("data", (part: Buffer) => parts.push(part));
  await once(child, "close");
  return JSON.parse(Buffer.concat(parts).toString()) as Followed;
}

async function measure(cluster: TestCluster, followers: number, seconds: number): Promise<Row> {
  const pidOf = (name: string): number => cluster.dev.processes().find((one) => one.name === name)?.pid ?? 0;
  const pids = [await cluster.dev.node("n1").agentPid(), pidOf("nats"), pidOf("api")];
  const child = spawn(
    process.execPath,
    [import.meta.filename, "--api", cluster.dev.api, "--followers", String(followers)],
    { stdio: ["pipe", "pipe", "inherit"] },
  );
  const result = resultOf(child);
  await delay(WARM_UP_MS);
  child.stdin.write("count\n");
  const before = pids.map(cpuSeconds);
  const beganMs = performance.now();
  await delay(seconds * 1_000);
  const lastedSeconds = (performance.now() - beganMs) / 1_000;
  const [agent, nats, api] = pids.map(
    (pid, at) => (100 * (cpuSeconds(pid) - (before[at] ?? 0))) / lastedSeconds,
  );
  child.stdin.end("end\n");
  const { behindMs, lagsMs, lines } = await result;
  return {
    followers,
    "lines a second, each": lines / followers / lastedSeconds,
    "median lag, ms": quantile(lagsMs, 0.5),
    "99 %, ms": quantile(lagsMs, 0.99),
    "worst at the end, ms": Math.max(...behindMs),
    "agent's CPU, %": agent,
    "nats-server's, %": nats,
    "API's, %": api,
  };
}

const { values } = parseArgs({
  options: {
    api: { type: "string" },
    followers: { type: "string", default: "1,50,200" },
    lines: { type: "string", default: "1000" },
    seconds: { type: "string", default: "20" },
  },
});

if (values.api !== undefined) await follow(values.api, Number(values.followers));
else {
  await using cluster = await TestCluster.start(1, AS_IN_PRODUCTION);
  const text = "x".repeat(99);
  const batch = Math.ceil(Number(values.lines) / BATCHES_PER_SECOND);
  const program = `while :; do i=0; while [ $i -lt ${batch} ]; do echo ${text}; i=$((i+1)); done; sleep ${1 / BATCHES_PER_SECOND}; done`;
  await cluster.must("run", NAME, "redis", "--", "sh", "-c", program);
  using table = printedAtEnd();
  for (const followers of values.followers.split(",")) {
    table.push(await measure(cluster, Number(followers), Number(values.seconds)));
    console.log(`${followers} followers: done; load ${loadavg().map((one) => one.toFixed(1)).join(", ")}`); // prettier-ignore
  }
}
