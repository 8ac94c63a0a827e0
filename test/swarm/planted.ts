/**
 * npm run test:long -- swarm-planted [--only NAME,…]
 *
 * Runs the swarm with each planted bug. It must find a fault, and none without the bug. Exits with 1 otherwise.
 */

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";

import { agentWith } from "../churn/fixture/planted-agent.ts";
import { interruption } from "../vm/checkout.ts";
import { chosen } from "./command.ts";
import { type Planted, PLANTED } from "./planted-bugs.ts";
import { DEFAULTS, runSwarm, type SwarmOptions } from "./run.ts";

const { values } = parseArgs({ options: { only: { type: "string" } } });
const { say } = DEFAULTS;
const SEARCH: SwarmOptions = {
  ...DEFAULTS,
  freezes: Array.from({ length: 6 }, () => "precopy"),
  controlMs: 0,
  drowsy: "no",
  stopsAtFault: true,
  patienceMs: 60_000,
  say: () => undefined,
  signal: interruption(),
};

async function isFound(bug: Planted): Promise<boolean> {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-swarm-`);
  const agentMain = agentWith(bug, folder.path, import.meta.resolve("./fixture/planted-agent.ts"));
  const { faults } = await runSwarm({ ...SEARCH, ...bug.search, agentMain });
  // A round that breaks off shows only that the bug has spoilt something.
  const fault = faults.find(({ kind }) => kind !== "round");
  if (fault === undefined) {
    say(`${bug.name}: NOT FOUND`);
    return false;
  }
  const [without] = (await runSwarm({ ...SEARCH, ...bug.search })).faults;
  if (without === undefined) say(`${bug.name}: found · ${fault.words}`);
  else say(`${bug.name}: FAILS WITHOUT THE BUG · ${without.words}`);
  return without === undefined;
}

const names = chosen(
  "only",
  values.only,
  PLANTED.map(({ name }) => name),
);
if (names.length === 0) throw new Error("there is no planted bug to look for");
for (const bug of PLANTED) if (names.includes(bug.name) && !(await isFound(bug))) process.exitCode = 1;
