/**
 * Prints the outcome of a CI run: `outcome.ts RESULTS TESTS CHECK HOSTS_RESULTS HOSTS`, with vitest's JSON results
 * and the exit codes of `npm test`, of the checks and of `test:hosts`.
 *
 * Each failed file of `npm test` runs once more, alone. If it passes then, it is
 * printed as FLAKY and does not fail the run, so that a race is noticed without blocking anybody. Skipped
 * tests are printed with their reason (test-if.ts). The last line is "N passed, N failed".
 */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";

interface TestFile {
  readonly name: string;
  readonly status: "passed" | "failed";
  /** Says why the file failed outside its tests. */
  readonly message?: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly failureMessages?: readonly string[];
    readonly meta?: { readonly skipReason?: string };
  }[];
}

const repo = join(import.meta.dirname, "../..");
/**
 * Largest number of failed files that are repeated. If more fail, that is hardly by chance, and repeating
 * them would take too long.
 */
const MAX_REPEATED = 8;

/** Undefined means that the run died before it could write its results. */
function readResults(path: string): readonly TestFile[] | undefined {
  try {
    return (JSON.parse(readFileSync(path, "utf8")) as { testResults: TestFile[] }).testResults;
  } catch {
    return undefined;
  }
}

const count = (files: readonly TestFile[], status: string): number =>
  files.flatMap((file) => file.assertionResults).filter((one) => one.status === status).length;

/** Counts a file's failures. A file that cannot be loaded has no failed test, but still counts as one. */
const failuresIn = (file: TestFile): number => Math.max(count([file], "failed"), 1);

/** Describes a file's first failure in one line, for those who see only the end of the output. */
function firstFailure(file: TestFile): string {
  const text = file.assertionResults.flatMap((one) => one.failureMessages ?? [])[0] ?? file.message ?? "";
  const line = text.split(`${file.name}:`)[1]?.split(":")[0];
  const reason = (text.split(/\n\s+at /)[0] ?? "").replaceAll(/\s+/g, " ").slice(0, 500);
  return line === undefined ? `  ${reason}` : `  line ${line}: ${reason}`;
}

function repeat(file: TestFile): TestFile | undefined {
  const folder = mkdtempSync(join(tmpdir(), "godwit-ci-"));
  const results = join(folder, "results.json");
  const vitest = join(repo, "node_modules/vitest/vitest.mjs");
  try {
    spawnSync(
      process.execPath,
      [
        vitest,
        "run",
        relative(repo, file.name),
        "--reporter=default",
        "--reporter=json",
        `--outputFile.json=${results}`,
      ],
      { cwd: repo, stdio: ["ignore", "inherit", "inherit"] },
    );
    return readResults(results)?.find(({ name }) => name === file.name);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const [path = "", tests, check, hostsPath = "", hosts] = process.argv.slice(2);
const files = readResults(path) ?? [];
const failedFiles = files.filter(({ status }) => status === "failed");
let passed = count(files, "passed") + (check === "0" ? 1 : 0);
let failed = check === "0" ? 0 : 1;
// Something other than a test failed: the runner died, or found no tests.
if (tests !== "0" && failedFiles.length === 0) failed += 1;
const notes = files.flatMap((file) =>
  file.assertionResults
    // The tests of a file whose set-up has failed count as skipped too; that file is reported below.
    .filter(
      ({ meta, status }) =>
        status === "skipped" && (file.status === "passed" || meta?.skipReason !== undefined),
    )
    .map(
      ({ fullName, meta }) =>
        `SKIPPED ${relative(repo, file.name)}: ${fullName}\n  ${meta?.skipReason ?? "no reason given"}`,
    ),
);
for (const file of failedFiles) {
  const name = relative(repo, file.name);
  const again = failedFiles.length > MAX_REPEATED ? undefined : repeat(file);
  const which = file.assertionResults.filter(({ status }) => status === "failed");
  const names = which.map(({ fullName }) => fullName).join("; ") || "the file itself";
  if (again?.status === "passed") {
    passed += which.length;
    notes.push(`FLAKY ${name}: ${names}`);
  } else {
    failed += failuresIn(file);
    notes.push(`FAILED ${name}: ${names}`);
  }
  notes.push(firstFailure(again?.status === "failed" ? again : file));
}
const hostsFiles = readResults(hostsPath) ?? [];
passed += count(hostsFiles, "passed");
if (hosts !== "0") {
  failed += Math.max(count(hostsFiles, "failed"), 1);
  notes.push(`FAILED test:hosts, with the exit code ${hosts}`, ...hostsFiles.map(firstFailure));
}
for (const note of notes) console.log(note);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 && passed > 1 ? 0 : 1;
