/**
 * Releases before 0.4 learned the costs of moves with fewer measures, and 0.1 kept no latest measurements. 0.4 leaves
 * those out only of a cost that is still its prior, so nothing is lost if it writes the file again.
 */

import { readIfExists } from "../../shared/files/missing.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";
import { isLearnedCost, type LearnedCost, type Prior } from "../model/learned-cost.ts";
import { PRIORS } from "../model/move-costs.ts";
import type { DataMigration } from "./data-migration.ts";

/** The numbers of measures that were stored. Later measures were added at the end. */
const EARLIER_MEASURES = [4, 7, 8, 9, 10, 11];

/** Adds the missing measures with the prior's assumptions. The learned weights of the others remain. */
const withNewMeasures = (cost: LearnedCost, prior: Prior): LearnedCost => ({
  weights: prior.map(({ weight }, index) => cost.weights[index] ?? weight),
  covariance: prior.map(({ deviation }, row) =>
    prior.map((_, column) => cost.covariance[row]?.[column] ?? (row === column ? deviation ** 2 : 0)),
  ),
  latest: cost.latest.map((one) => ({ ...one, measures: prior.map((_, index) => one.measures[index] ?? 0) })),
});

/** Returns a damaged cost as it is. The agent learns that one again. */
function completed(stored: object | undefined, prior: Prior): object | undefined {
  const cost = { latest: [], ...stored };
  for (const count of [prior.length, ...EARLIER_MEASURES])
    if (isLearnedCost(cost, prior.slice(0, count))) return withNewMeasures(cost, prior);
  return stored;
}

function completeFile(path: string): void {
  const text = readIfExists(path);
  // A power cut can leave the file empty.
  if (text === undefined || text === "") return;
  const costs = JSON.parse(text) as Record<string, object | undefined>;
  for (const [name, prior] of Object.entries(PRIORS)) costs[name] = completed(costs[name], prior);
  if (JSON.stringify(costs) !== text) replaceFileSync(path, JSON.stringify(costs), "synced");
}

export const completeMoveCosts: DataMigration = {
  what: "complete the learned costs of moves",
  run({ dataDir }, logger) {
    try {
      completeFile(`${dataDir}/move-costs.json`);
    } catch (error) {
      // A host can learn its costs again, so they must not keep its agent from starting.
      logger.warn({ err: error }, "could not migrate the costs of earlier moves; some are learned again");
    }
  },
};
