/**
 * Simulates a large cluster through a day and a night, with the real balancer, its defaults and the real state machine.
 * Prints how long tasks wait for a CPU: without balancing, with it, and at least. The figures do not depend on the machine.
 * No placement can beat the lower bound, which gives all hosts the same load at every moment by splitting containers
 * and moving them for free. The simulation has no disks, and its memory does not grow.
 *
 *   npm run bench -- balance-day [--hosts 1000] [--hours 6] [--seed 1]
 *
 * `--hours` is the length of the day. A short one saves time, and asks more of the balancer: bursts, moves and rounds take
 * as long as ever, but the loads of day and night change faster.
 */

import { parseArgs } from "node:util";

import { parseCount } from "../../shared/text/quantity.ts";
import { Day } from "./balance/day.ts";
import { printTable, type Row } from "./table.ts";

const { values } = parseArgs({
  options: {
    hosts: { type: "string", default: "1000" },
    hours: { type: "string", default: "6" },
    seed: { type: "string", default: "1" },
  },
});
const dayMs = parseCount(values.hours, "number of hours", 1) * 3_600_000;
const day = new Day(parseCount(values.hosts, "number of hosts", 2), dayMs, parseCount(values.seed, "seed"));

const table: Row[] = [];
const all = { wanted: 0, unbalanced: 0, balanced: 0, least: 0, moves: 0, capacity: 0 };
const rowOf = (what: string, { balanced, capacity, least, moves, unbalanced, wanted }: typeof all): Row => ({
  until: what,
  "CPUs wanted, %": (100 * wanted) / capacity,
  "waiting without balancing, %": (100 * unbalanced) / wanted,
  "with it, %": (100 * balanced) / wanted,
  "lower bound, %": (100 * least) / wanted,
  moves,
});
for (let hour = 6; hour <= 24; hour += 6) {
  const sums = day.pass(dayMs / 4);
  for (const key of Object.keys(all) as (keyof typeof all)[]) all[key] += sums[key];
  table.push(rowOf(`${hour}:00`, sums));
}
table.push(rowOf("all", all));
printTable(table);
console.log(`Waiting is in percent of the CPU time that containers want. ${day.verdict()}`);
