/**
 * Divides the tests into stages, each of which is one run of vitest. `stages.ts NAME…` runs some of them, and leaves their
 * results in the folder $GODWIT_RESULTS if that is set.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { PREFIX } from "../e2e/image-path.ts";
import { mainPaths } from "./main-path.ts";

const REPOSITORY = join(import.meta.dirname, "../..");

export interface Manner {
  readonly env?: Readonly<Record<string, string>>;
  /** Until then it takes only the CPU time that nothing else wants, so it may run beside tests with deadlines. */
  readonly yieldsUntil?: Promise<unknown>;
}

export const ALWAYS_YIELDS: Manner = { yieldsUntil: new Promise(() => undefined) };

interface Stage extends Manner {
  readonly flags: readonly string[];
  readonly files?: readonly string[];
}

const STAGES = {
  quick: { flags: ["--project=unit"] },
  main: { flags: ["--tags-filter=main"], files: [...mainPaths().keys()] },
  // The other stages and test:hosts have the C code as users get it.
  sanitized: {
    flags: ["--project=cluster", "--project=integration", "--tags-filter=!main"],
    env: { GODWIT_PREFIX: `${PREFIX}/sanitized` },
  },
  services: { flags: ["--project=services", "--tags-filter=!main"] },
  measuring: { flags: ["--project=measuring"] },
  simulation: { flags: ["--project=simulation"], ...ALWAYS_YIELDS },
} satisfies Record<string, Stage>;

export type StageName = keyof typeof STAGES;

/** Linux shares the CPUs between sessions first, so a process's own nice value would not give way to a cluster's daemons. */
function setSessionNice(pid: number | undefined, nice: number): void {
  const file = `/proc/${pid}/autogroup`;
  if (existsSync(file)) writeFileSync(file, String(nice));
}

/** Runs a command in the checkout, and returns whether it has succeeded. */
export async function succeeds(argv: readonly string[], { env, yieldsUntil }: Manner = {}): Promise<boolean> {
  // Ctrl-C does not reach another session.
  const child = spawn("setpriv", ["--pdeathsig", "TERM", ...argv], {
    cwd: REPOSITORY,
    env: { ...process.env, ...env },
    stdio: ["ignore", "inherit", "inherit"],
    detached: yieldsUntil !== undefined,
  });
  if (yieldsUntil !== undefined) setSessionNice(child.pid, 19);
  void yieldsUntil?.then(() => child.exitCode === null && setSessionNice(child.pid, 0));
  return (await once(child, "exit"))[0] === 0;
}

/**
 * @param results the file for vitest's results in JSON
 * @param only the one test file to run
 */
export function runStage(name: StageName, results?: string, only?: string): Promise<boolean> {
  const stage: Stage = STAGES[name];
  const reporters = results ? ["--reporter=default", "--reporter=json", `--outputFile.json=${results}`] : [];
  const files = only === undefined ? (stage.files ?? []) : [only];
  return succeeds(
    [process.execPath, "node_modules/vitest/vitest.mjs", "run", ...files, ...stage.flags, ...reporters],
    stage,
  );
}

if (import.meta.main) {
  const folder = process.env["GODWIT_RESULTS"];
  const failed: string[] = [];
  for (const name of process.argv.slice(2) as StageName[])
    if (!(await runStage(name, folder && join(folder, `${name}.json`)))) failed.push(name);
  for (const name of failed) console.log(`The ${name} tests have FAILED; see above.`);
  process.exitCode = failed.length === 0 ? 0 : 1;
}
