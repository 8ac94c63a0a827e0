/**
 * npm run bench -- shortcuts [--only NAME,… --rows REGEXP --moves N]
 *
 * Measures by how much the blackout grows without each shortcut. One that gains 3 % in a row, by more than two standard errors,
 * has earned its place and is left on in the later rows. The kinds of crowd change what all others gain, so each of them is turned
 * off alone. Each other shortcut is off in half of the moves, in a pattern in which the rest cancel out (a Hadamard design).
 */

import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";

import { CROWD_KINDS, type Shortcut, SHORTCUTS } from "../../agent/criu/changes.ts";
import { AS_IN_PRODUCTION, type MoveRow, TestCluster } from "../e2e/cluster.ts";
import { runSharer } from "../e2e/sleepers.ts";
import { Random } from "../soak/random.ts";
import { crowdRows, python } from "./crowds.ts";
import { redis, type Subject } from "./database-subjects.ts";
import { median } from "./statistics.ts";
import { printTable, type Row } from "./table.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string" },
    rows: { type: "string", default: "" },
    moves: { type: "string", default: "32" },
  },
});
const unproven = new Set(SHORTCUTS.filter((name) => values.only?.split(",").includes(name) ?? true));
const say = (text: string): void => void process.stdout.write(`${text}\n`);
const mean = (all: readonly number[]): number => all.reduce((sum, one) => sum + one, 0) / all.length;

await using cluster = await TestCluster.start(3, {
  ...AS_IN_PRODUCTION,
  rehearsals: false,
  agentMain: `${import.meta.dirname}/switching-agent.ts`,
});
await cluster.importImages("python");
// Without a crowd, forked processes are charged for more memory right after their restore.
cluster.mayGrow.add("db");

async function turnOff(names: readonly Shortcut[]): Promise<void> {
  for (const node of cluster.dev.nodes) {
    writeFileSync(`${node.stateDir}/shortcuts-off`, names.join(" "));
    process.kill((await node.agentPid()) ?? NaN, "SIGWINCH");
  }
}

async function blackoutWithout(names: readonly Shortcut[]): Promise<number> {
  await turnOff(names);
  const to = (await cluster.container("db")).node === "n1" ? "n2" : "n1";
  return (await cluster.json<MoveRow>("move", "db", to, "--blackout-budget", "1m")).blackoutMs;
}

const verdicts: Row[] = [];
function judge(name: Shortcut, gainMs: number, errorMs: number, usualMs: number): void {
  const earns = gainMs >= 0.03 * usualMs && gainMs > 2 * errorMs;
  if (earns) unproven.delete(name);
  verdicts.push({
    shortcut: name,
    "gain, %": (100 * gainMs) / usualMs,
    "standard error, %": (100 * errorMs) / usualMs,
    "usual time, ms": usualMs,
    "earns its place": earns ? "yes" : "",
  });
}

async function measureAlone(name: Shortcut, measure: (off: Shortcut[]) => Promise<number>): Promise<void> {
  if (!unproven.has(name)) return;
  const pairs: [number, number][] = [];
  while (pairs.length < 10) pairs.push([await measure([]), await measure([name])]);
  const gains = pairs.map(([on, off]) => off - on);
  const errorMs = Math.sqrt(mean(gains.map((gain) => (gain - mean(gains)) ** 2)) / (gains.length - 1));
  judge(name, mean(gains), errorMs, median(pairs.map(([on]) => on)));
}

async function measureTogether(alwaysOff: readonly Shortcut[]): Promise<void> {
  const names = [...unproven.difference(new Set([...CROWD_KINDS, "late-segments"]))];
  if (names.length === 0) return;
  const signOf = (pattern: number, at: number): number =>
    (pattern & (at + 1)).toString(2).replaceAll("0", "").length % 2 === 1 ? 1 : -1;
  const patterns = 2 ** Math.ceil(Math.log2(names.length + 1));
  const random = new Random(1);
  const moves = Array.from(
    { length: patterns * Math.ceil(Number(values.moves) / patterns) },
    (_, pattern) => ({ pattern, turn: random.below(1e9), ms: 0 }),
  );
  for (const move of moves.toSorted((one, other) => one.turn - other.turn))
    move.ms = await blackoutWithout([...alwaysOff, ...names.filter((_, at) => signOf(move.pattern, at) > 0)]);
  const halves = names.map((_, at) => mean(moves.map(({ ms, pattern }) => ms * signOf(pattern, at))));
  const fitted = (pattern: number): number =>
    halves.reduce((sum, half, at) => sum + half * signOf(pattern, at), mean(moves.map(({ ms }) => ms)));
  const errorMs =
    2 *
    Math.sqrt(
      mean(moves.map(({ ms, pattern }) => (ms - fitted(pattern)) ** 2)) / (moves.length - names.length - 1),
    );
  for (const [at, name] of names.entries()) judge(name, 2 * (halves[at] ?? 0), errorMs, fitted(0));
}

const CROWDS: Readonly<Record<string, readonly Shortcut[]>> = {
  "100 idle forked Python processes": ["siblings"],
  "1,000 threads": ["threads", "stacks"],
  "2,500 connections with both ends inside": ["connections"],
};
const crowds = Object.entries(crowdRows(cluster));
const rows: (readonly [string, () => Promise<Subject>, (readonly Shortcut[])?])[] = [
  ["redis, empty", () => redis(cluster, {})],
  ["redis with 500 MB", () => redis(cluster, { megabytes: 500 })],
  ...crowds,
  ...crowds
    .filter(([name]) => name in CROWDS)
    .map(([name, start]) => [`${name}, without a crowd as in a checkpoint`, start, CROWD_KINDS] as const),
  ["5,000 connections in an epoll, without a crowd", () => python(cluster, "watched", 5000), CROWD_KINDS],
];
for (const [name, start, alwaysOff = []] of rows.filter(([one]) => new RegExp(values.rows).test(one))) {
  say(name);
  {
    await using _ = await start();
    for (let warming = 0; warming < 2; warming += 1) await blackoutWithout(alwaysOff);
    for (const kind of CROWDS[name] ?? []) await measureAlone(kind, blackoutWithout);
    await measureTogether(alwaysOff);
    printTable(verdicts.splice(0));
  }
  await cluster.must("rm", "-f", "db");
  await cluster.cli(["volume", "rm", "--now", "db"]);
}

say("the wake of a program with shared memory");
await using _ = await runSharer(cluster, "sharer");
await measureAlone("late-segments", async (off) => {
  await turnOff(off);
  await cluster.must("sleep", "sharer");
  const beganMs = performance.now();
  await cluster.must("wake", "sharer");
  return performance.now() - beganMs;
});
printTable(verdicts);
say(`Not shown to gain 3 %: ${[...unproven].join(", ") || "none"}`);
