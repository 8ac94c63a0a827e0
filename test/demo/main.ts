/**
 * npm run demo [-- [moves|balance] [--keep]]: runs three hosts on this machine. `moves` shows a live move and a drain, and
 * `balance` a hot host that cools down by itself. Exits with 1 if a client has lost anything.
 */

import { parseArgs } from "node:util";

import { CAPACITY, showBalancing } from "./balance.ts";
import { api, data, godwit, say } from "./command.ts";
import { showMoves } from "./moves.ts";

const DEMOS = new Map([
  ["moves", { flags: [], show: showMoves }],
  ["balance", { flags: CAPACITY, show: showBalancing }],
]);

const { positionals, values } = parseArgs({
  options: { keep: { type: "boolean", default: false } },
  allowPositionals: true,
});
const demo = DEMOS.get(positionals.join(" ") || "moves");
if (demo === undefined) {
  process.stderr.write(`usage: npm run demo -- [${[...DEMOS.keys()].join("|")}] [--keep]\n`);
  process.exit(2);
}
const startedAt = performance.now();
let good = false;
say("Starting a cluster of three hosts on this machine …");
await godwit("dev", "up", "--nodes", "3", "--data", data, ...demo.flags);
try {
  good = await demo.show();
} catch (error) {
  say(`The demo failed: ${error instanceof Error ? error.message : String(error)}`);
} finally {
  if (values.keep) {
    say(`The cluster stays up. Use it with:   export GODWIT_API=${api}`);
    say(`   godwit ps · godwit move NAME n1 · godwit balance · godwit dev exec --data ${data} n3 -- sh`);
    say(`Take it down with:   godwit dev down --data ${data}`);
  } else await godwit("dev", "down", "--data", data);
}
say(
  `${good ? "Nothing was lost." : "SOMETHING WAS LOST."} ${((performance.now() - startedAt) / 1000).toFixed(1)} s.`,
);
process.exitCode = good ? 0 : 1;
