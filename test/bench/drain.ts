/**
 * Empties a host of small redis containers, one move at a time and several at once, and prints the total time and the
 * sum of the blackouts.
 *
 *   npm run bench -- drain [--containers 30]
 */

import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, REDIS_COMMAND, TestCluster } from "../e2e/cluster.ts";

import { median } from "./statistics.ts";
import { printTable } from "./table.ts";

const { values } = parseArgs({ options: { containers: { type: "string", default: "30" } } });
const names = Array.from({ length: Number(values.containers) }, (_, at) => `redis-${at}`);

await using cluster = await TestCluster.start(2, AS_IN_PRODUCTION);
for (const name of names) await cluster.must("run", "--memory", "64m", name, "redis", "--", ...REDIS_COMMAND);

async function drain(node: string, atOnce: number) {
  const beganMs = performance.now();
  const { expectedMs } = await cluster.json<{ expectedMs: number }>(
    "node",
    "drain",
    node,
    "--parallel",
    String(atOnce),
    "--per-link",
    String(atOnce),
  );
  const totalMs = performance.now() - beganMs;
  await cluster.must("node", "uncordon", node);
  const moves = await cluster.json<{ blackoutMs: number }[]>("migrations", "--limit", String(names.length));
  const blackouts = moves.map(({ blackoutMs }) => blackoutMs);
  return {
    "at once": atOnce,
    "whole drain, s": totalMs / 1000,
    "forecast, s": expectedMs / 1000,
    "sum of blackouts, ms": Math.round(blackouts.reduce((sum, one) => sum + one, 0)),
    "median, ms": Math.round(median(blackouts)),
    "longest, ms": Math.round(Math.max(...blackouts)),
  };
}

// This gathers all containers on n1, and is not counted.
await drain("n2", 2);
printTable([await drain("n1", 1), await drain("n2", 2), await drain("n1", 4)]);
