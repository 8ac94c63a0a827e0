/**
 * npm run bench -- manual [SECTION…]
 *
 * Runs the benchmarks of sections.ts one after the other, and writes each table into the manual as soon as it is done.
 * After a failure it goes on, and exits with 1 at the end.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, release, tmpdir } from "node:os";

import { TABLES_FILE } from "../table.ts";
import { NAMES, PATHS, renewed, type Result, type Section, SECTIONS } from "./sections.ts";

const read = (path: string): string => readFileSync(path, "utf8");
const git = (...words: string[]): string => execFileSync("git", words, { encoding: "utf8" }).trim();
const minutesSince = (ms: number): string => `${((performance.now() - ms) / 60_000).toFixed(1)} min`;

function stampOfRun(): string {
  const hasChanges = git("status", "--porcelain", "--untracked-files=no", "--", ":!*.md") !== "";
  return [
    `run of ${new Date().toISOString().slice(0, 19).replace("T", " ")} UTC`,
    `commit ${git("rev-parse", "--short=8", "HEAD")}${hasChanges ? " with uncommitted changes" : ""}`,
    `Linux ${release().split("-")[0]}`,
    `${availableParallelism()} cores`,
  ].join(", ");
}

/** Runs the benchmark as `npm run bench` does, but without another set-up. */
function measure(section: Section): Omit<Result, "stamp"> {
  const list = read("test/bench/benchmarks.txt");
  const command = SECTIONS[section].replace(
    /^\S+/,
    (name) => new RegExp(`^${name} .*\n(.*)`, "m").exec(list)?.[1] ?? name,
  );
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-tables-`);
  const file = `${folder.path}/tables.md`;
  writeFileSync(file, "");
  const { status } = spawnSync("bash", ["-c", command], {
    stdio: ["ignore", "inherit", "inherit"],
    env: { ...process.env, [TABLES_FILE]: file },
  });
  const [table = ""] = read(file).split("\n\n");
  return { table, hasFailed: status !== 0 || table === "" };
}

function sectionNamed(word: string): Section {
  const section = NAMES.find((name) => name === word);
  if (section !== undefined) return section;
  console.error(`there is no section '${word}'; use some of: ${NAMES.join(" ")}`);
  return process.exit(2);
}

process.chdir(`${import.meta.dirname}/../../..`);
const asked = process.argv.slice(2).map(sectionNamed);
const stamp = stampOfRun();
const failed: Section[] = [];
for (const section of asked.length > 0 ? asked : NAMES) {
  console.log(`=== ${section}: npm run bench -- ${SECTIONS[section]}`);
  const beganMs = performance.now();
  const result = { ...measure(section), stamp };
  const { page, readme } = renewed({ page: read(PATHS.page), readme: read(PATHS.readme) }, section, result);
  writeFileSync(PATHS.page, page);
  writeFileSync(PATHS.readme, readme);
  if (result.hasFailed) failed.push(section);
  const outcome = result.hasFailed ? "FAILED after" : "took";
  console.log(`=== ${section} ${outcome} ${minutesSince(beganMs)}; ${minutesSince(0)} in all`);
}
if (failed.length > 0) {
  console.error(`failed: ${failed.join(" ")}`);
  process.exitCode = 1;
}
