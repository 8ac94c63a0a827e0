/**
 * npm run bench -- isolation
 *
 * Measures starts, pauses and commits of isolated containers and of others, in turns. Asserts nothing.
 */

import { AS_IN_PRODUCTION, type MoveRow, REDIS_COMMAND, TestCluster } from "../e2e/cluster.ts";
import { commitsPerSecond, runCommitter, startCommitter } from "./commits.ts";
import { firstOutputMs, godwitEngine, hostForEngines } from "./engines.ts";
import { median } from "./statistics.ts";
import { timed } from "./whole/stage.ts";
import { printedAtEnd } from "./table.ts";

await using cluster = await TestCluster.start(2, AS_IN_PRODUCTION);
const godwit = (line: string, ...rest: string[]): Promise<string> =>
  cluster.must(...line.split(" "), ...rest);
using table = printedAtEnd();

async function compare(
  what: string,
  times: number,
  measure: (name: string, at: number) => Promise<number>,
): Promise<void> {
  const pairs: [number, number][] = [];
  for (let at = 0; at < times; at += 1)
    pairs.push([await measure("isolated", at), await measure("plain", at)]);
  const [isolated, plain] = [median(pairs.map(([one]) => one)), median(pairs.map(([, other]) => other))];
  table.push({ measured: what, isolated, "not isolated": plain, times: isolated / plain });
}

await compare("the call of run, ms", 15, async (name, at) => {
  if (at > 0) await godwit(`rm -f ${name}`);
  return await timed(() =>
    godwit(`run --node n1${name === "plain" ? "" : " --isolated"} ${name} redis --`, ...REDIS_COMMAND),
  );
});
await compare(
  "an empty redis's blackout, ms",
  41,
  async (name, at) => (await cluster.json<MoveRow>("move", name, at % 2 === 0 ? "n2" : "n1")).blackoutMs,
);
await godwit("rm -f isolated plain");

await cluster.importImages("python", "postgres");
{
  await using host = hostForEngines(cluster);
  await compare("from the command's start to the first output, ms", 15, (name) =>
    firstOutputMs(godwitEngine(cluster, host, ...(name === "plain" ? [] : ["--isolated"]))),
  );
}

await runCommitter(cluster, "isolated", "--isolated --disk 2g");
await startCommitter(cluster, "plain");
await compare("commits a second, under a quota or in a folder", 5, (name) => commitsPerSecond(cluster, name));
