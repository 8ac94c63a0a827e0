/** Runs seeds for tests. */

import { runSeeds } from "./pool.ts";
import type { Outcome } from "./simulation.ts";

export const run = async (seeds: readonly number[]): Promise<Outcome[]> => {
  const outcomes: Outcome[] = [];
  await runSeeds(seeds, { threads: 1, onOutcome: (outcome) => outcomes.push(outcome) > 0 });
  return outcomes.toSorted((a, b) => a.seed - b.seed);
};

export const faultsOf = (outcomes: readonly Outcome[]): string[] =>
  outcomes
    .filter(({ violation }) => violation !== undefined)
    .map(({ seed, violation }) => `npm run sim -- --seed ${seed} --trace: ${violation}`);
