/**
 * Fuzzes one target in this process: `run.ts NAME SECONDS FOLDER`. FOLDER keeps useful inputs for the next
 * run.
 */

import { mkdirSync } from "node:fs";
import { createRequire, register } from "node:module";
import { WAITING } from "./targets.ts";

/** The parts of jazzer.js that are used here. It is a CommonJS module. */
interface Jazzer {
  readonly OptionsManager: new (source: number) => { merge(options: object, source: number): object };
  readonly OptionSource: { readonly DefaultCLIOptions: number; readonly CommandLineArguments: number };
  readonly startFuzzing: (options: object) => Promise<{ readonly returnCode: number }>;
}

/** Largest size of an input, in bytes. Larger ones hardly find more, and take more time. */
const MAX_BYTES = 16_384;
/**
 * Time after which an input counts as endless. Inputs that are merely slow are detected by fuzzed.ts. This
 * limit is long because a busy machine may give the fuzzer no CPU time for a while.
 */
const LONGEST_MS = 60_000;
const MAX_MEMORY_MIB = 2_048;

const [name = "", seconds = "60", folder = "", ...more] = process.argv.slice(2);
const repo = new URL("../../", import.meta.url).pathname;
const [worthwhile, faults] = [`${folder}/${name}`, `${folder}/faults-${name}-`];
mkdirSync(worthwhile, { recursive: true });

process.env["GODWIT_FUZZ_TARGET"] = name;
register("./strip-types.ts", import.meta.url);
const require = createRequire(import.meta.url);
const { OptionSource, OptionsManager, startFuzzing } = require("@jazzer.js/core") as Jazzer;
const { returnCode } = await startFuzzing(
  new OptionsManager(OptionSource.DefaultCLIOptions).merge(
    {
      fuzzTarget: `${repo}test/fuzz/fuzzed.ts`,
      includes: ["agent", "proto", "scheduler", "services", "shared"].map((part) => `${repo}${part}/`),
      excludes: ["node_modules"],
      // These detectors look for other kinds of faults, and slow down every call.
      disableBugDetectors: [".*"],
      timeout: LONGEST_MS,
      sync: !WAITING.has(name),
      fuzzerOptions: [
        worthwhile,
        `${repo}test/fuzz/corpus/${name}`,
        `-artifact_prefix=${faults}`,
        `-max_total_time=${seconds}`,
        `-max_len=${MAX_BYTES}`,
        `-rss_limit_mb=${MAX_MEMORY_MIB}`,
        "-use_value_profile=1",
        "-print_final_stats=1",
        ...more,
      ],
    },
    OptionSource.CommandLineArguments,
  ),
);
process.exit(returnCode);
