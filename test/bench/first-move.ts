/**
 * npm run bench -- first-move [--rounds N]
 *
 * Compares the steps of a blackout between two agents that have just started with those of their tenth move. Each
 * round (5) starts both agents again, and moves an empty redis there and back five times. It also says how much
 * memory an agent has before and after them.
 */

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, type MoveRow, REDIS_COMMAND, TestCluster } from "../e2e/cluster.ts";
import { agentMebibytes } from "./memory-use.ts";
import { median } from "./statistics.ts";
import { printTable } from "./table.ts";

const MOVES = 10;
/** An agent that has just started looks at its containers and reports them. */
const SETTLE_MS = 4_000;
const BLACKOUT = "the whole blackout";

async function stepsOf(cluster: TestCluster, { blackoutMs, id }: MoveRow): Promise<Map<string, number>> {
  const steps = await cluster.json<{ ms: number; name: string }[]>("migrations", id, "--trace");
  return new Map([...steps.map(({ ms, name }) => [name, ms] as const), [BLACKOUT, blackoutMs]]);
}

const { values } = parseArgs({ options: { rounds: { type: "string", default: "5" } } });
await using cluster = await TestCluster.start(2, { ...AS_IN_PRODUCTION, rehearsals: false });
await cluster.must("run", "--node", "n1", "db", "redis", "--", ...REDIS_COMMAND);
const first: Map<string, number>[] = [];
const tenth: Map<string, number>[] = [];
for (let round = 0; round < Number(values.rounds); round += 1) {
  await Promise.all(["n1", "n2"].map((node) => cluster.restartAgent(node)));
  await delay(SETTLE_MS);
  const beforeMiB = await agentMebibytes(cluster);
  const blackouts = [];
  for (let at = 0; at < MOVES; at += 1) {
    const move = await cluster.json<MoveRow>("move", "db", at % 2 === 0 ? "n2" : "n1");
    blackouts.push(Math.round(move.blackoutMs));
    // The second move is the first one in the other direction.
    if (at < 2 || at >= MOVES - 2) (at < 2 ? first : tenth).push(await stepsOf(cluster, move));
  }
  const memory = `${Math.round(beforeMiB)} MiB before, ${Math.round(await agentMebibytes(cluster))} after`;
  process.stdout.write(`  blackouts: ${blackouts.join(", ")} ms; an agent's memory: ${memory}\n`);
}
const medianMs = (moves: typeof first, step: string): number =>
  median(moves.map((steps) => steps.get(step) ?? 0));
printTable(
  Array.from(first[0]?.keys() ?? [], (step) => ({
    step,
    "first move, ms": medianMs(first, step),
    "tenth move, ms": medianMs(tenth, step),
  })),
);
