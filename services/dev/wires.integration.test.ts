import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { leftovers } from "./fixture/leftovers.ts";
import { type DevCluster, devUp } from "./mod.ts";
import { CLIENT, CLIENT_ADDRESS } from "./plan.ts";

const probe = [process.execPath, join(import.meta.dirname, "fixture/link-probe.ts")];
const BYTES_PER_SECOND = 2_000_000;

let dataDir = "";
let cluster: DevCluster;
beforeAll(async () => {
  dataDir = mkdtempSync(join(tmpdir(), "gwdev-"));
  cluster = await devUp({
    dataDir,
    nodes: 2,
    announce: false,
    agentMain: join(import.meta.dirname, "fixture/agent.ts"),
    clientDistance: { rttMs: 100, lossPercent: 5, bytesPerSecond: BYTES_PER_SECOND },
    hostDistance: { rttMs: 40, jitterMs: 8 },
  });
});
afterAll(async () => {
  await cluster?.down();
  const left = leftovers(dataDir);
  if (left.length > 0) throw new Error(`left behind: ${left.join("\n")}`);
});

/** Sends numbered datagrams that fill a frame to an echo, and returns what has come back. */
async function echoes(from: string, to: string, count: number, perSecond: number) {
  const server = cluster.exec(to, [...probe, "echo"], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void server.kill("SIGKILL"));
  await once(server.stdout ?? server, "data");
  const address = to === CLIENT ? CLIENT_ADDRESS : cluster.node(to).underlayAddress;
  const { stdout, stderr } = await cluster.run(from, [...probe, address, String(count), String(perSecond)]);
  expect(stderr).toBe("");
  return JSON.parse(stdout) as { numbers: number[]; shortestMs: number; spanMs: number };
}

test("hosts are a round trip apart, and get each frame once, whole and in order", async () => {
  const { numbers, shortestMs } = await echoes("n1", "n2", 2_000, 2_000);
  expect(numbers).toEqual(Array.from({ length: 2_000 }, (_, number) => number));
  expect(shortestMs).toBeGreaterThan(27);
  expect(shortestMs).toBeLessThan(75);
});

test("the client's link delays and loses packets in both directions", async () => {
  const { numbers, shortestMs } = await echoes(CLIENT, "n1", 1_000, 500);
  expect(numbers.length).toBeGreaterThan(850);
  expect(numbers.length).toBeLessThan(945);
  expect(shortestMs).toBeGreaterThan(110);
});

test("the client's link carries no more than its rate", async () => {
  const { numbers, spanMs } = await echoes("n2", CLIENT, 5_000, 5_000);
  expect(numbers.length).toBeGreaterThan(100);
  expect((numbers.length * 1_500) / (spanMs / 1_000)).toBeLessThan(BYTES_PER_SECOND * 1.1);
});

test("a wire that has died is started again", async () => {
  cluster.signal("wire-n2", "SIGTERM");
  await expect.poll(() => cluster.processes().filter(({ lives }) => !lives)).toHaveLength(1);
  expect(await cluster.startDead()).toEqual(["wire-n2"]);
  expect((await echoes("n1", "n2", 10, 100)).numbers).toHaveLength(10);
});
