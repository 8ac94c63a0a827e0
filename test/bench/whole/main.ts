/**
 * npm run bench -- whole [--only REGEXP] [--times 3] [--trace] [--verify]
 *
 * Measures what an operator waits for, in a new cluster with the defaults, and prints the medians beside their baselines.
 * Each move is the first of its container, to a host that has nothing of it but the image. Asserts nothing about time.
 */

import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, TestCluster } from "../../e2e/cluster.ts";
import { median } from "../statistics.ts";
import { type Figure, ROWS, UNIT } from "./rows.ts";
import { Stage } from "./stage.ts";
import { printedAtEnd } from "../table.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    times: { type: "string", default: "3" },
    trace: { type: "boolean", default: false },
    verify: { type: "boolean", default: false },
  },
});

await using cluster = await TestCluster.start(3, { ...AS_IN_PRODUCTION, verifyMoves: values.verify });
const stage = new Stage(cluster, values.trace);
using table = printedAtEnd();
for (const [name, row] of Object.entries(ROWS)) {
  if (!new RegExp(values.only).test(name)) continue;
  console.log(`${name} …`);
  const figures: Figure[] = [];
  for await (const figure of row(stage, Number(values.times))) {
    const [what, ours, against, base] = figure;
    console.log(`  ${what}: ${Math.round(ours)}; ${against}: ${Math.round(base)}`);
    figures.push(figure);
  }
  for (const all of Map.groupBy(figures, ([what, , against]) => `${what} ${against}`).values()) {
    const [measured, , against] = all[0] ?? [];
    table.push({
      case: name,
      measured,
      Godwit: median(all.map(([, ours]) => ours)),
      against,
      // The manual has one figure for this pause, in the table of moves.
      baseline: against === UNIT ? undefined : median(all.map(([, , , base]) => base)),
      times: median(all.map(([, ours, , base]) => ours / base)),
    });
  }
}
