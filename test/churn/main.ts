/**
 * npm run test:long -- churn [--moves N --seed N --tracking KIND,… --mode MODE --at-once N --without KIND,… --swap …]
 *
 * Moves the random program with each kind of tracking; README.md explains the flags. Exits with 1 if a move fails or
 * changes anything, and prints how to repeat that.
 */

import { release } from "node:os";
import { parseArgs } from "node:util";

import { possibleTracking } from "../../agent/memory/tracking/support.ts";
import { MODES, MOVES_PER_SEED } from "./plan.ts";
import { runChurn, type SeedResult } from "./run.ts";
import { hadEnoughRounds, operationWords, seedWords, summaryTable } from "./summary.ts";
import { addSwap, hasSwap } from "./swap.ts";

const { values } = parseArgs({
  allowNegative: true,
  options: {
    moves: { type: "string", default: "100" },
    seed: { type: "string", default: `${Math.floor(Math.random() * 1e9)}` },
    tracking: { type: "string", default: possibleTracking().join(",") },
    mode: { type: "string" },
    "at-once": { type: "string", default: "3" },
    without: { type: "string", default: "" },
    failures: { type: "string", default: "1" },
    slowness: { type: "string", default: "1" },
    verify: { type: "boolean", default: true },
    swap: { type: "boolean", default: false },
  },
});
const say = (text: string): void => void process.stdout.write(`${text}\n`);

function count(flag: "moves" | "seed" | "at-once" | "failures" | "slowness"): number {
  if (!/^[1-9]\d*$/.test(values[flag])) throw new Error(`--${flag} must be a whole number above 0`);
  return Number(values[flag]);
}

function oneOf<T extends string>(flag: string, known: readonly T[], text: string): T {
  const found = known.find((one) => one === text);
  if (found === undefined) throw new Error(`--${flag} must be one of ${known.join(", ")}`);
  return found;
}

const repetitionOf = ({ seed, tracking }: SeedResult): string =>
  [
    `npm run test:long -- churn --seed ${seed} --moves ${MOVES_PER_SEED} --at-once 1 --tracking ${tracking}`,
    ...(values.mode === undefined ? [] : [`--mode ${values.mode}`]),
    ...(values.without === "" ? [] : [`--without ${values.without}`]),
    ...(values.verify ? [] : ["--no-verify"]),
    ...(values.swap ? ["--swap"] : []),
  ].join(" ");

const trackings = values.tracking
  .split(",")
  .map((text) => oneOf("tracking", [...possibleTracking(), "default"] as const, text));
const moves = count("moves");
const firstSeed = count("seed");
const mostFailures = count("failures");
const stop = new AbortController();
// A second signal must not end the run before it has removed its cluster and its swap.
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(name, () => stop.abort());
const shared = {
  mode: values.mode === undefined ? undefined : oneOf("mode", MODES, values.mode),
  atOnce: count("at-once"),
  without: values.without.split(",").filter(Boolean),
  verify: values.verify,
  slowness: count("slowness"),
  signal: stop.signal,
  onSeed: (result: SeedResult) => say(seedWords(result)),
};

using _ = values.swap ? addSwap() : undefined;
say(`Linux ${release()}, ${hasSwap() ? "with" : "without"} swap: ${moves} moves from seed ${firstSeed} on`);
const seeds: SeedResult[] = [];
const failed = (): SeedResult[] => seeds.filter(({ failure }) => failure !== undefined);
let tookMs = 0;
for (const [index, tracking] of trackings.entries()) {
  const share = Math.ceil((moves - index) / trackings.length);
  if (share === 0 || stop.signal.aborted || failed().length >= mostFailures) break;
  const run = await runChurn({
    ...shared,
    tracking: tracking === "default" ? undefined : tracking,
    moves: share,
    firstSeed: firstSeed + seeds.length,
    failures: mostFailures - failed().length,
  });
  seeds.push(...run.seeds);
  tookMs += run.tookMs;
  if (run.logs !== undefined) say(`the cluster's logs are in ${run.logs}`);
}

const made = seeds.flatMap((seed) => seed.moves).length;
say(`\n${await summaryTable(seeds)}`);
say(operationWords(seeds));
say(
  `${made} of ${moves} ${values.verify ? "verified" : "unverified"} moves were right, in ${Math.round(tookMs / 1000)} s` +
    ` (${(tookMs / 1000 / Math.max(1, made)).toFixed(1)} s a move)`,
);
for (const seed of failed()) say(`${seedWords(seed)}\n  repeat it: ${repetitionOf(seed)}`);
if (!hadEnoughRounds(seeds)) say("FAILED: most pre-copies had fewer than three rounds");
if (made < moves || failed().length > 0 || !hadEnoughRounds(seeds)) process.exitCode = 1;
