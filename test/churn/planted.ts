/**
 * npm run test:long -- churn-planted [--only NAME,… --without KIND,… --oracle model|verification]
 *
 * Moves the random program with each planted bug, once with verification and once with only the program's own model.
 * Both must find a difference, and the same seeds must be right without a bug. Exits with 1 otherwise.
 */

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";

import { possibleTracking } from "../../agent/memory/tracking/support.ts";
import { agentWith } from "./fixture/planted-agent.ts";
import { PLANTED } from "./planted-bugs.ts";
import { runChurn, type RunOptions, type SeedResult } from "./run.ts";
import { seedWords } from "./summary.ts";

/** A search ends at the first difference. Some bugs show only if a rare call falls between two rounds. */
const MAX_MOVES = 200;
const ORACLES = ["verification", "model"] as const;

const { values } = parseArgs({
  options: { only: { type: "string" }, without: { type: "string" }, oracle: { type: "string" } },
});
const say = (text: string): void => void process.stdout.write(`${text}\n`);
const stop = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => stop.abort());

async function run(
  options: Pick<RunOptions, "moves" | "tracking" | "verify" | "agentMain">,
): Promise<{ moves: number; failed: SeedResult | undefined }> {
  const without = values.without?.split(",") ?? [];
  // The first two of these seeds have a slow disk.
  const fixed = { firstSeed: 9, mode: "precopy", atOnce: 1, failures: 1, slowness: 1 } as const;
  const { seeds } = await runChurn({ ...fixed, ...options, without, signal: stop.signal });
  const failed = seeds.find(({ failure }) => failure !== undefined);
  return { moves: seeds.flatMap((seed) => seed.moves).length + (failed === undefined ? 0 : 1), failed };
}

async function isFound(bug: (typeof PLANTED)[number], oracle: (typeof ORACLES)[number]): Promise<boolean> {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-churn-`);
  const agentMain = agentWith(bug, folder.path);
  const options = { tracking: bug.tracking, verify: oracle === "verification" };
  const { moves, failed } = await run({ ...options, moves: MAX_MOVES, agentMain });
  if (failed?.failure?.kind !== oracle) {
    say(
      `${bug.name}: NOT FOUND by the ${oracle} in ${moves} moves${failed ? ` · ${seedWords(failed)}` : ""}`,
    );
    return false;
  }
  const control = await run({ ...options, moves });
  if (control.failed !== undefined) say(`${bug.name}: FAILS WITHOUT THE BUG · ${seedWords(control.failed)}`);
  else say(`${bug.name}: found by the ${oracle} in move ${moves} · ${failed.failure.words}`);
  return control.failed === undefined;
}

const bugs = PLANTED.filter(({ name }) => values.only?.split(",").includes(name) ?? true);
const oracles = ORACLES.filter((oracle) => oracle === (values.oracle ?? oracle));
if (bugs.length === 0 || oracles.length === 0)
  throw new Error("--only or --oracle names nothing that exists");
for (const bug of bugs) {
  if (!possibleTracking().includes(bug.tracking)) {
    say(`${bug.name}: NOT RUN, because this kernel lacks ${bug.tracking}`);
    process.exitCode = 1;
    continue;
  }
  for (const oracle of oracles)
    if (stop.signal.aborted || !(await isFound(bug, oracle))) process.exitCode = 1;
}
