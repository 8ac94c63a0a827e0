/**
 * Runs what CI has after `npm test`, and prints the outcome of it all: `main.ts RESULTS CODE`, with the folder in which
 * `npm test` has left its results, and its exit code.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { PREFIX } from "../e2e/image-path.ts";
import { outcomeOf, type Step, type TestFile } from "./outcome.ts";
import { ALWAYS_YIELDS, runStage, type StageName, succeeds } from "./stages.ts";

/** If more files fail, that is hardly by chance, and repeating them would take too long. */
const MAX_REPEATED = 5;

const [folder = "", codeOfNpmTest] = process.argv.slice(2);
const resultsOf = (name: string): string => join(folder, `${name}.json`);

/** There are none if the run has died, or was not one of vitest. */
function filesOf(name: string): TestFile[] {
  if (!existsSync(resultsOf(name))) return [];
  return (JSON.parse(readFileSync(resultsOf(name), "utf8")) as { testResults: TestFile[] }).testResults;
}

const stages: StageName[] = ["quick", "main"];
const steps: Step[] = [
  { name: "npm test", hasSucceeded: codeOfNpmTest === "0", files: stages.flatMap(filesOf) },
];
const times: string[] = [];

async function step(name: string, run: () => Promise<boolean>): Promise<void> {
  const beganMs = performance.now();
  const hasSucceeded = await run();
  steps.push({ name, hasSucceeded, files: filesOf(name) });
  times.push(`${name} ${Math.round((performance.now() - beganMs) / 1000)} s`);
}

function stage(name: StageName): Promise<void> {
  stages.push(name);
  return step(name, () => runStage(name, resultsOf(name)));
}

await Promise.all([
  step("sanitizers' set-up", () => succeeds(["deploy/setup.sh"], { env: { GODWIT_SANITIZE: "1" } })),
  step("Chromium's and QEMU's set-up", () =>
    succeeds(["sh", "-c", "test/web/setup.sh browser && test/vm/setup.sh trixie"]),
  ),
]);
const check = step("check", () => succeeds(["npm", "run", "--silent", "check"], ALWAYS_YIELDS));
await stage("sanitized");

// Neither the measuring tests nor the virtual machine keep two cores busy. The machine boots in the gaps of the first, and
// steps with long deadlines or none fill those of the second.
const measuring = stage("measuring");
const HOSTS = ["timeout", "40m", process.execPath, "test/hosts/main.ts", "--results", resultsOf("hosts")];
const hosts = step("hosts", () => succeeds(HOSTS, { yieldsUntil: measuring }));
await measuring;
await Promise.all([hosts, check, stage("services"), stage("simulation")]);

const failed = stages.flatMap((name) =>
  filesOf(name).flatMap((file) => (file.status === "failed" ? { name, path: file.name } : [])),
);
const repeated: TestFile[] = [];
for (const [at, { name, path }] of failed.length > MAX_REPEATED ? [] : failed.entries()) {
  const status = (await runStage(name, resultsOf(`again-${at}`), path)) ? "passed" : "failed";
  repeated.push({ name: path, assertionResults: [], ...filesOf(`again-${at}`)[0], status });
}

const { hasPassed, lines } = outcomeOf(steps, repeated);
const summary = [`After npm test: ${times.join(", ")}`, ...lines].join("\n");
// Some services of CI keep no output of a run that has passed, and with it no FLAKY line.
writeFileSync(`${PREFIX}/cache/last-ci.json`, JSON.stringify({ summary, steps }));
console.log(summary);
process.exitCode = hasPassed ? 0 : 1;
