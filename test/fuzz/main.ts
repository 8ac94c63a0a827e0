/**
 * `npm run fuzz [-- NAME…] [--seconds N]`: fuzzes all targets, or the named ones, one after the other (60 s
 * each).
 * `npm run fuzz -- NAME --input FILE`: checks one input, such as one that was found earlier.
 */

import { spawn, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { existsSync, mkdirSync, openSync, readFileSync, closeSync } from "node:fs";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

import { builderIn, C_TARGETS } from "./c/build.ts";
import { loadTarget, TARGET_NAMES } from "./targets.ts";

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: "string", default: "60" }, input: { type: "string" } },
});
const PROGRAM = fileURLToPath(new URL("run.ts", import.meta.url));
/** Folder for inputs that were found; the next run continues with them. */
const FOLDER = fileURLToPath(new URL("../../node_modules/.cache/fuzz", import.meta.url));
/** Libraries that setup.sh installs. */
const LIBRARIES = `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/fuzz/lib`;
const LOADER = `${LIBRARIES}/ld-linux-x86-64.so.2`;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Fuzzes a target, and returns true if no check failed. */
async function fuzz(name: string): Promise<boolean> {
  const logFile = `${FOLDER}/${name}.log`;
  const log = openSync(logFile, "w");
  // Run with idle priority, so that containers and other tests on the same machine are not slowed down.
  const loader = existsSync(LOADER) ? [LOADER, "--library-path", LIBRARIES] : [];
  const node = [...loader, process.execPath, "--no-deprecation", PROGRAM];
  const child = spawn("chrt", ["-i", "0", ...node, name, values.seconds, FOLDER], {
    stdio: ["ignore", log, log],
  });
  closeSync(log);
  // Kill the child when this process ends. Otherwise, it would continue until its time is up.
  const end = (): void => {
    child.kill("SIGKILL");
    process.exit(130);
  };
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, end);
  const [exitCode] = (await once(child, "exit")) as [number | null];
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.off(signal, end);
  const text = readFileSync(logFile, "latin1");
  const inputs = /number_of_executed_units:\s+(\d+)/.exec(text)?.[1] ?? "0";
  if (exitCode === 0) {
    print(`${name}: ${inputs} inputs, and everything held`);
    return true;
  }
  const fault = /Uncaught Exception: (.*)|ERROR: (libFuzzer: .*)/.exec(text);
  const file = /Test unit written to (\S+)/.exec(text)?.[1];
  print(`${name}: ${fault?.[1] ?? fault?.[2] ?? `ended with exit code ${exitCode}`} (all of it: ${logFile})`);
  if (file !== undefined) print(`  again: npm run fuzz -- ${name} --input ${file}`);
  return false;
}

/** Fuzzes a target in C, or checks the given input. Returns true if no check failed. */
function fuzzC(name: string): boolean {
  const file = values.input ?? `${FOLDER}/faults-${name}`;
  const limits =
    values.input === undefined ? [randomInt(2 ** 31), Number.MAX_SAFE_INTEGER, values.seconds] : [];
  const words = ["-i", "0", builderIn(FOLDER)(name), file, ...limits.map(String)];
  const { status, stdout } = spawnSync("chrt", words, {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  if (status === 0) print(`${name}: ${stdout || "1 input"}, and everything held`);
  else print(`  again: npm run fuzz -- ${name} --input ${file}`);
  return status === 0;
}

const ALL = [...TARGET_NAMES, ...C_TARGETS];
const names = positionals.length > 0 ? positionals : ALL;
for (const name of names)
  if (!ALL.includes(name)) throw new Error(`no target "${name}"; there are ${ALL.join(", ")}`);
mkdirSync(FOLDER, { recursive: true });
if (values.input !== undefined && !C_TARGETS.includes(names[0] ?? "")) {
  const { check } = await loadTarget(names[0] ?? "");
  await check(readFileSync(values.input));
  print("everything held");
} else
  for (const name of names)
    if (!(C_TARGETS.includes(name) ? fuzzC(name) : await fuzz(name))) process.exitCode = 1;
