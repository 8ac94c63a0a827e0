/**
 * `npm run test:long -- sim-planted [--only NAME,…]`: runs seeds with each planted bug, or with those named, until one
 * finds it, and writes the results into the README.
 */

import { readFile, writeFile } from "node:fs/promises";
import { parseArgs } from "node:util";
import type { Planted } from "./plant.ts";
import { PLANTED } from "./planted-bugs.ts";
import { PLANTED_IN_POWER } from "./power/planted-bugs.ts";
import { runSeeds } from "./pool.ts";
import {
  FIRST_SEED_WITH_EVERYTHING,
  FIRST_SHUTDOWN_SEED,
  FIRST_SLEEP_SEED,
  FIRST_STORAGE_SEED,
  kindOf,
  POWER_OFFSET,
} from "./seed-kind.ts";
import { PLANTED_IN_SHUTDOWNS } from "./planted-in-shutdowns.ts";
import { PLANTED_IN_SLEEP } from "./sleep/planted-bugs.ts";
import { PLANTED_IN_STORAGE } from "./storage/planted-bugs.ts";
import { PLANTED_IN_EVERYTHING } from "./everything/planted-bugs.ts";
import { partOf, withPart } from "../reference/markdown.ts";

const SEEDS = 10_000;
/** Largest number of seeds to run for a bug. Only seeds in which it can show are counted. */
const TRIED = 2_000;
const PART = "written by npm run test:long -- sim-planted";

const { values } = parseArgs({
  options: { threads: { type: "string", default: "2" }, only: { type: "string" } },
});

interface Found {
  readonly bug: Planted;
  readonly seed: number | undefined;
  readonly violation: string;
}

const firstSeedOf = (bug: Planted): number =>
  PLANTED_IN_EVERYTHING.includes(bug)
    ? FIRST_SEED_WITH_EVERYTHING
    : PLANTED_IN_SHUTDOWNS.includes(bug)
      ? FIRST_SHUTDOWN_SEED
      : PLANTED_IN_SLEEP.includes(bug)
        ? FIRST_SLEEP_SEED
        : PLANTED_IN_STORAGE.includes(bug)
          ? FIRST_STORAGE_SEED
          : 1;

const seedsOf = (bug: Planted): number[] =>
  Array.from(
    { length: SEEDS },
    (_, at) => at + firstSeedOf(bug) + (PLANTED_IN_POWER.includes(bug) ? POWER_OFFSET : 0),
  )
    .filter((seed) => bug.seeds === undefined || kindOf(seed) === bug.seeds)
    .slice(0, TRIED);

const failsWithoutBug = async (seed: number): Promise<boolean> => {
  let fails = false;
  await runSeeds([seed], {
    threads: 1,
    onOutcome: ({ violation }) => {
      fails = violation !== undefined;
      return true;
    },
  });
  return fails;
};

const look = async (bug: Planted): Promise<Found> => {
  let found: { readonly seed: number; readonly violation: string } | undefined;
  await runSeeds(seedsOf(bug), {
    threads: Number(values.threads),
    bug: bug.name,
    onOutcome: ({ seed, violation }) => {
      if (violation !== undefined && (found === undefined || seed < found.seed))
        found = { seed, violation: violation.split("\n")[0] ?? "" };
      return found === undefined;
    },
  });
  if (found !== undefined && (await failsWithoutBug(found.seed))) {
    const violation = `not found: seed ${found.seed} also fails without the bug`;
    process.stdout.write(`${bug.name}: ${violation}\n`);
    return { bug, seed: undefined, violation };
  }
  process.stdout.write(
    `${bug.name}: ${found === undefined ? "NOT FOUND" : `seed ${found.seed}: ${found.violation}`}\n`,
  );
  return { bug, seed: found?.seed, violation: found?.violation ?? `not found in ${TRIED} seeds` };
};

const cell = (text: string): string => text.replaceAll("|", "\\|");

const rowOf = ({ bug, seed, violation }: Found): string =>
  `| ${bug.name} | ${cell(bug.what)} | ${seed ?? "–"} | ${cell(violation.slice(0, 160))} |`;

/** Returns the text with new rows for the bugs that were just tested; the other rows stay. */
const withRows = (text: string, rows: ReadonlyMap<string, string>): string => {
  const before = partOf(text, PART).split("\n");
  const table = [
    "| bug | what is wrong | found by seed | as |",
    "| --- | --- | ---: | --- |",
    ...PLANTED.flatMap(
      ({ name }) => rows.get(name) ?? before.find((line) => line.startsWith(`| ${name} |`)) ?? [],
    ),
  ].join("\n");
  return withPart(text, PART, table);
};

const readme = new URL("./README.md", import.meta.url);
const only = values.only?.split(",");
const found: Found[] = [];
for (const bug of PLANTED) {
  if (only?.includes(bug.name) === false) continue;
  found.push(await look(bug));
  const rows = new Map(found.map((one) => [one.bug.name, rowOf(one)]));
  await writeFile(readme, withRows(await readFile(readme, "utf8"), rows));
}
process.exitCode = found.every(({ seed }) => seed !== undefined) ? 0 : 1;
