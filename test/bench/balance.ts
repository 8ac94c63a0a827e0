/**
 * Puts redis servers under clients through six kinds of trouble: with `balance set --policy auto` and no other setting,
 * with evicting and restarting, and without balancing. Prints a trace of each run, and a table. Asserts nothing about time.
 *
 *   npm run bench -- balance [--scenarios cpu,memory,disk,join,full,swing] [--methods auto,evict,none] [--json FILE]
 */

import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { MAX_QUIET_MS, METHODS, runScenario, type Method, type Result } from "./balance/run.ts";
import { CAPACITY, SCENARIOS } from "./balance/scenarios.ts";
import { printedAtEnd } from "./table.ts";

const TITLES = { auto: "balancer", evict: "evicting", none: "none" };

const { values } = parseArgs({
  options: { scenarios: { type: "string" }, methods: { type: "string" }, json: { type: "string" } },
});

function chosen<T extends string>(flag: "methods" | "scenarios", known: readonly T[]): T[] {
  const words = values[flag]?.split(",") ?? known;
  if (words.every((word) => known.includes(word as T))) return known.filter((one) => words.includes(one));
  console.error(`--${flag} takes some of ${known.join(",")}`);
  return process.exit(2);
}

function backAfter({ backSeconds, quietMs, seconds }: Result): string {
  if (quietMs > MAX_QUIET_MS) return "machine was busy";
  if (backSeconds === undefined) return `not in ${seconds} s`;
  return backSeconds === 0 ? "never left" : `${backSeconds} s`;
}

const [names, methods] = [chosen("scenarios", Object.keys(SCENARIOS)), chosen("methods", METHODS)];
console.log("Loads in the traces are in percent: CPU / its pressure / memory / waiting for the disk.");
const rows: (Result & { readonly scenario: string; readonly method: Method })[] = [];
using table = printedAtEnd();
for (const [name, scenario] of Object.entries(SCENARIOS).filter(([one]) => names.includes(one))) {
  const { diskBytesPerSecond, hosts, what } = scenario;
  const disk = diskBytesPerSecond === undefined ? {} : { diskBytesPerSecond };
  // A rehearsal pauses each new container once, which would spoil the quiet value.
  await using cluster = await TestCluster.start(hosts, {
    ...AS_IN_PRODUCTION,
    ...CAPACITY,
    ...disk,
    rehearsals: false,
  });
  for (const method of methods) {
    console.log(`\n${name} (${what}), ${method}`);
    const result = await runScenario(cluster, scenario, method, console.log);
    table.push({
      trouble: what,
      method: TITLES[method],
      "99 % before, ms": result.quietMs,
      "in all, ms": result.overallMs,
      "at the end, ms": result.lastMs,
      "back after": backAfter(result),
      moves: result.moves,
      "on each host": result.placed.join(", "),
      kills: result.kills,
      "failed requests": result.failed,
    });
    rows.push({ scenario: name, method, ...result });
    if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(rows, null, 2)}\n`);
  }
}
