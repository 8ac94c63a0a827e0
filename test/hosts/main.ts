/**
 * npm run test:hosts [-- --debian 12|13 --one-core --results FILE --stay -t NAME FILE…]
 *
 * Runs tests in a virtual machine with a stock Debian: those of this folder, or any others that are named. With --stay it
 * runs none, and keeps the machine until Ctrl-C.
 */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";

import { holderImage } from "../churn/image.ts";
import { bootWithCheckout, fetchLogs, interruption, runNode } from "../vm/checkout.ts";
import { compileSources, REPOSITORY } from "../vm/compiled-code.ts";

const SUITES = new Map([
  ["12", "bookworm"],
  ["13", "trixie"],
] as const);
const RESULTS = "/root/results.json";
/** Tests have deadlines of their own. This one is for a kernel that hangs, and with it the machine's clock. */
const SILENCE_MS = 30 * 60_000;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    debian: { type: "string", default: "13" },
    "one-core": { type: "boolean", default: false },
    results: { type: "string" },
    stay: { type: "boolean", default: false },
    test: { type: "string", short: "t" },
  },
});
const suite = SUITES.get(values.debian as "12");
if (suite === undefined) throw new Error(`--debian must be ${[...SUITES.keys()].join(" or ")}`);

const say = (text: string): void =>
  void process.stdout.write(`${String(Math.round(performance.now() / 1000)).padStart(5)} s  ${text}\n`);

execFileSync(`${REPOSITORY}/test/vm/setup.sh`, [suite], { stdio: "inherit" });
holderImage();
compileSources();
// CI's summary is all that some services keep of its output, and it is made from the results.
process.on("uncaughtExceptionMonitor", ({ message }) => {
  const file = { name: import.meta.filename, status: "failed", message, assertionResults: [] };
  if (values.results !== undefined) writeFileSync(values.results, JSON.stringify({ testResults: [file] }));
});
const interrupted = interruption();
await using stack = new AsyncDisposableStack();
const clock = values["one-core"] ? "instructions" : "slow";
const machine = await bootWithCheckout({ suite, clock, cpus: 2 }, stack);
say(`Debian ${values.debian} runs Linux ${(await machine.sh("uname -r")).trim()}`);

if (values.stay) {
  say(`to enter it: ${machine.argv("").join(" ")}`);
  if (!interrupted.aborted) await once(interrupted, "abort");
} else {
  const hung = new AbortController();
  using silence = setTimeout(
    () => hung.abort(new Error(`the machine hangs. ${machine.lastWords()}`)),
    SILENCE_MS,
  );
  const words = [
    ...[
      "node_modules/vitest/vitest.mjs",
      "run",
      "--config=test/hosts/vitest.config.ts",
      "--configLoader=native",
    ],
    ...["--reporter=verbose", "--reporter=json", `--outputFile.json=${RESULTS}`],
    ...(values.test === undefined ? [] : ["-t", values.test]),
    ...(positionals.length > 0 ? positionals : ["test/hosts/"]),
  ];
  const onLine = (line: string): void => {
    silence.refresh();
    say(line);
  };
  if (!(await runNode(machine, words, onLine, AbortSignal.any([interrupted, hung.signal])))) {
    process.exitCode = 1;
    if (!(await machine.answers())) throw new Error(`the machine is gone. ${machine.lastWords()}`);
    const logs = `${tmpdir()}/godwit-hosts-${process.pid}`;
    fetchLogs(machine, logs);
    say(`the machine's logs are in ${logs}`);
  }
  if (values.results !== undefined) writeFileSync(values.results, await machine.sh(`cat ${RESULTS}`));
}
