/**
 * npm run bench -- distance [--rtt 150] [--moves 10]
 *
 * Measures how long a distant client waits in a move, beside the blackout and beside its waits between moves. The link loses
 * nothing. Each move counts with its longest wait of each kind. Asserts nothing.
 */

import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { CLIENT, ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { parseCount } from "../../shared/text/quantity.ts";
import { AS_IN_PRODUCTION, type MoveRow, TestCluster } from "../e2e/cluster.ts";
import { median } from "./statistics.ts";
import { printTable } from "./table.ts";

const PROGRAM = `${import.meta.dirname}/distance.py`;
const REST_MS = 3_000;

const { values } = parseArgs({
  options: { rtt: { type: "string", default: "150" }, moves: { type: "string", default: "10" } },
});
const [rttMs, moves] = [
  parseCount(values.rtt, "round trip", 1),
  parseCount(values.moves, "number of moves", 1),
];

await using cluster = await TestCluster.start(3, { ...AS_IN_PRODUCTION, clientDistance: { rttMs } });
await cluster.importImages("python");
const flags = "--node n2 --publish 7000:7000 --stop-signal KILL server python -- python3 -c";
await cluster.must("run", ...flags.split(" "), readFileSync(PROGRAM, "utf8"), "serve");
await delay(REST_MS);

const client = cluster.dev.exec(CLIENT, ["python3", PROGRAM, ENTRY_ADDRESS], {
  stdio: ["pipe", "pipe", "inherit"],
});
using _client = { [Symbol.dispose]: () => void client.kill() };
let longest = new Map<string, number>();
if (client.stdout === null) throw new Error("the client has no output");
createInterface(client.stdout).on("line", (line) => {
  const [kind = "", seconds] = line.split("\t");
  longest.set(kind, Math.max(longest.get(kind) ?? 0, 1_000 * Number(seconds)));
});

/** Returns the longest waits during some work and the rest that follows it. */
async function waitsOf<T>(work: () => Promise<T>): Promise<[Map<string, number>, T]> {
  longest = new Map();
  const result = await work();
  await delay(REST_MS);
  return [longest, result];
}

await delay(REST_MS);
const [undisturbed] = await waitsOf(() => delay(REST_MS));
const moved: [Map<string, number>, MoveRow][] = [];
for (let at = 0; at < moves; at += 1)
  moved.push(await waitsOf(() => cluster.json<MoveRow>("move", "server", at % 2 === 0 ? "n3" : "n2")));

printTable(
  [...undisturbed.keys()].sort().map((kind) => {
    const waits = moved.map(([all]) => all.get(kind) ?? Infinity);
    const blackouts = moved.map(([, { blackoutMs }]) => blackoutMs ?? NaN);
    const trips = waits.map((waitMs, at) => (waitMs - (blackouts[at] ?? NaN)) / rttMs);
    return {
      "waiting for": kind,
      "without a move, ms": Math.round(undisturbed.get(kind) ?? NaN),
      "in a move, ms": Math.round(median(waits)),
      "blackout, ms": Math.round(median(blackouts)),
      "round trips beyond it": median(trips).toFixed(1),
      worst: Math.max(...trips).toFixed(1),
    };
  }),
);
