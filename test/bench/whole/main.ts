/**
 * npm run bench -- whole [--only REGEXP] [--times 3] [--trace] [--verify]
 *
 * Measures what an operator waits for, in a new cluster with the defaults, and prints the medians beside their baselines.
 * Each move is the first of its container, to a host that has nothing of it but the image. Asserts nothing about time.
 */

import { parseArgs } from "node:util";

import Table from "cli-table3";

import { AS_IN_PRODUCTION, TestCluster } from "../../e2e/cluster.ts";
import { median } from "../statistics.ts";
import { type Figure, ROWS } from "./rows.ts";
import { Stage } from "./stage.ts";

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
const table = new Table({
  head: ["", "", "Godwit", "baseline", "times"],
  style: { head: [], border: [], compact: true },
});
for (const [name, row] of Object.entries(ROWS)) {
  if (!new RegExp(values.only).test(name)) continue;
  console.log(`${name} …`);
  const figures: Figure[] = [];
  for await (const figure of row(stage, Number(values.times))) {
    console.log(`  ${figure[0]}: ${Math.round(figure[1])}, ${Math.round(figure[2])}`);
    figures.push(figure);
  }
  for (const [what, all] of Map.groupBy(figures, ([what]) => what)) {
    const medians = [median(all.map(([, ours]) => ours)), median(all.map(([, , base]) => base))];
    table.push([
      name,
      what,
      ...medians.map(Math.round),
      median(all.map(([, ours, base]) => ours / base)).toFixed(2),
    ]);
  }
}
console.log(table.toString());
