/**
 * npm run bench:neighbours
 *
 * Times the answers of a redis while another container on its host is out of one thing. Asserts nothing.
 */

import Table from "cli-table3";

import { answerTimes, HOGS, startHog, startNeighbourhood } from "../exhaustion/neighbourhood.ts";

await using cluster = await startNeighbourhood();
const table = new Table({ head: ["program", "limit", "outcome", "median, ms", "99 %, ms", "longest, ms"] });
for (const hog of HOGS) {
  table.push([hog.what, hog.flags, await startHog(cluster, hog), ...(await answerTimes(cluster))]);
  await cluster.must("rm", "-f", "hog");
}
process.stdout.write(`${table.toString()}\n`);
