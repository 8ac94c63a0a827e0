/**
 * npm run test:long -- faults [--rows REGEXP] [--at-once N] [--times N] [--missing] [--volume]
 *
 * Runs the whole fault matrix, or the rows whose names match the expression, or those that have no right
 * result yet. Each row runs N times (1), and N clusters run at once (1), because most of a row is spent
 * waiting for pauses and leases. Writes the results into test/faults/results.json and the tables of
 * test/faults/README.md. Exits with 1 if anything was wrong. With --volume, the container has its file in a
 * volume, and the results are only printed.
 */

import { parseArgs } from "node:util";

import { keepLogs } from "./kept-logs.ts";
import { Laboratory } from "./laboratory.ts";
import { readResults, writeResults } from "./report.ts";
import { type RowResult, runRow } from "./run-row.ts";
import { type Row, ROWS, rowName } from "./rows.ts";

const { values } = parseArgs({
  options: {
    rows: { type: "string" },
    "at-once": { type: "string" },
    times: { type: "string" },
    missing: { type: "boolean" },
    volume: { type: "boolean" },
  },
});
const wanted = new RegExp(values.rows ?? "");
const known = values.missing === true ? readResults() : {};
const isMissing = (row: Row): boolean => (known[rowName(row)]?.outcome ?? "wrong") === "wrong";
const chosen = ROWS.filter((row) => wanted.test(rowName(row)) && isMissing(row));
const rows = Array.from({ length: Number(values.times ?? 1) }, () => chosen).flat();
const say = (text: string): void => void process.stdout.write(`${text}\n`);

let stopping = false;
for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => (stopping = true));

const results: RowResult[] = [];
const queue = rows.values();

/** Runs rows from the queue until it is empty. */
async function work(): Promise<void> {
  let laboratory = await Laboratory.open(values.volume);
  try {
    for (const row of queue) {
      if (stopping) break;
      const result = await runRow(laboratory, row);
      results.push(result);
      if (values.volume !== true) writeResults([result]);
      say(
        `${results.length}/${rows.length} ${result.outcome} ${(result.tookMs / 1000).toFixed(1)} s · ${result.row}${result.words === "" ? "" : ` · ${result.words}`}`,
      );
      if (result.outcome === "wrong") say(`  its logs: ${keepLogs(laboratory.cluster, result.row)}`);
      if (result.outcome === "wrong" || laboratory.isSpent) {
        // Start a new cluster, so that the fault does not affect the following rows.
        await laboratory[Symbol.asyncDispose]();
        laboratory = await Laboratory.open(values.volume);
      }
    }
  } finally {
    await laboratory[Symbol.asyncDispose]();
  }
}

const ended = await Promise.allSettled(Array.from({ length: Number(values["at-once"] ?? 1) }, work));
for (const one of ended) if (one.status === "rejected") say(`a cluster: ${one.reason}`);
const wrong = results.filter(({ outcome }) => outcome === "wrong");
say(`${results.length} rows, ${wrong.length} wrong`);
for (const { row, words } of wrong) say(`  ${row}: ${words}`);
process.exitCode = wrong.length > 0 || results.length < rows.length ? 1 : 0;
