/**
 * npm run test:long -- faults-planted [--only NAME,…]
 *
 * Runs the row of each planted bug twice: it must be right without the bug, and wrong with it. Exits with 1
 * otherwise.
 */

import { writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { until } from "../e2e/cluster.ts";
import { signal } from "./faults.ts";
import { Laboratory, LEASE_MS } from "./laboratory.ts";
import { BUG_FILE, PLANTED } from "./planted-bugs.ts";
import { rowName, ROWS } from "./rows.ts";
import { runRow } from "./run-row.ts";

const say = (text: string): void => void process.stdout.write(`${text}\n`);

async function restartWith(laboratory: Laboratory, bug: string): Promise<void> {
  for (const name of ["n1", "n2"]) {
    const host = laboratory.cluster.dev.node(name);
    writeFileSync(`${host.stateDir}/${BUG_FILE}`, bug);
    const before = await host.agentPid();
    signal(before, "SIGKILL");
    await until(`a new agent on ${name}`, async () => (await host.agentPid()) !== before);
  }
  // The hosts count as ready meanwhile. After a whole lease, that is due to the new agents.
  await delay(LEASE_MS);
}

async function isFound(bug: (typeof PLANTED)[number]): Promise<boolean> {
  const row = ROWS.find((one) => rowName(one) === bug.row);
  if (row === undefined) throw new Error(`there is no row '${bug.row}'`);
  await using laboratory = await Laboratory.open(false, "planted-agent");
  const without = await runRow(laboratory, row);
  if (without.outcome === "wrong") {
    say(`${bug.name}: '${bug.row}' is wrong without the bug: ${without.words}`);
    return false;
  }
  await restartWith(laboratory, bug.name);
  const { outcome, words } = await runRow(laboratory, row);
  say(`${bug.name}: ${outcome === "wrong" ? "found" : `NOT FOUND, it ${outcome}`} · ${bug.row} · ${words}`);
  return outcome === "wrong";
}

const { values } = parseArgs({ options: { only: { type: "string" } } });
let stopping = false;
for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => (stopping = true));
for (const bug of PLANTED.filter(({ name }) => values.only?.split(",").includes(name) ?? true))
  if (stopping || !(await isFound(bug))) process.exitCode = 1;
