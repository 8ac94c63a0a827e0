/**
 * npm run bench -- neighbours
 *
 * Times the answers of a redis while another container on its host is out of one thing. Asserts nothing about time,
 * but fails if an answer is missing or a host is lost.
 */

import assert from "node:assert/strict";

import Table from "cli-table3";

import { answerTimes, HOGS, startHog, startNeighbourhood } from "../exhaustion/neighbourhood.ts";

await using cluster = await startNeighbourhood();
const table = new Table({ head: ["program", "limit", "outcome", "median, ms", "99 %, ms", "longest, ms"] });
for (const hog of HOGS) {
  table.push([hog.what, hog.flags, await startHog(cluster, hog), ...(await answerTimes(cluster))]);
  await cluster.must("rm", "-f", "hog");
}
assert.doesNotMatch(await cluster.must("events"), /node\.lost|node\.stood-still/);
process.stdout.write(`${table.toString()}\n`);
