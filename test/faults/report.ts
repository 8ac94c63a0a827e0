/** Keeps the results of all rows that were ever run on this version, and writes them as tables. */

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { POINTS } from "./points.ts";
import { POINT_FAULTS, pointName, rowName, ROWS, WHOLE_MOVE_FAULTS } from "./rows.ts";
import type { RowResult } from "./run-row.ts";
import { POWER_ROWS } from "./power-rows.ts";
import { SLEEP_ROWS } from "./sleep-rows.ts";
import { withPart } from "../reference/markdown.ts";

const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const RESULTS = process.env["GODWIT_FAULT_RESULTS"] ?? file("results.json");
const README = file("README.md");
const PART = "written by npm run test:long -- faults";

type Results = Record<string, Omit<RowResult, "row">>;

export function readResults(): Results {
  try {
    return JSON.parse(readFileSync(RESULTS, "utf8")) as Results;
  } catch {
    return {}; // this is the first run
  }
}

export function writeResults(fresh: readonly RowResult[]): void {
  const known = readResults();
  for (const { row, ...result } of fresh) known[row] = result;
  const ordered: Results = {};
  for (const row of ROWS) {
    const result = known[rowName(row)];
    if (result !== undefined) ordered[rowName(row)] = result;
  }
  replace(RESULTS, `${JSON.stringify(ordered, null, 2)}\n`);
  replace(README, withPart(readFileSync(README, "utf8"), PART, tables(ordered).trimEnd()));
}

const CELLS = { moved: "moved", stayed: "stayed", woke: "woke", ended: "ended", wrong: "**wrong**" } as const;

function tables(results: Results): string {
  const heads = ["point", "", ...POINT_FAULTS.map((fault) => fault.replaceAll("|", "\\|"))];
  const lines = [`| ${heads.join(" | ")} |`, `|${heads.map(() => " --- ").join("|")}|`];
  for (const point of POINTS) {
    for (const when of ["before", "after"] as const) {
      const cells = POINT_FAULTS.map((fault) => {
        const row = ROWS.find(
          (one) => one.kind === "point" && one.point === point && one.when === when && one.fault === fault,
        );
        if (row === undefined) return "";
        const result = results[rowName(row)];
        return result === undefined ? "·" : CELLS[result.outcome];
      });
      if (cells.join("") !== "")
        lines.push(`| ${point.side}: ${pointName(point)} | ${when} | ${cells.join(" | ")} |`);
    }
  }
  const lists = {
    "during the whole move": WHOLE_MOVE_FAULTS,
    "sleep and wake": SLEEP_ROWS.map(rowName),
    "saving power": POWER_ROWS.map(rowName),
  };
  for (const [head, names] of Object.entries(lists)) {
    lines.push("", `| ${head} | outcome | in its words |`, "| --- | --- | --- |");
    for (const name of names) {
      const result = results[name];
      const words = (result?.words ?? "").replaceAll("|", "\\|").slice(0, 160);
      lines.push(`| ${name} | ${result === undefined ? "·" : CELLS[result.outcome]} | ${words} |`);
    }
  }
  const ran = Object.values(results);
  const count = (outcome: string): number => ran.filter((result) => result.outcome === outcome).length;
  lines.push(
    "",
    `${ran.length} of ${ROWS.length} rows were run: ${count("moved")} moved, ${count("stayed")} stayed, ${count("woke")} woke, ${count("ended")} ended with a record of why, ${count("wrong")} wrong.`,
  );
  return `${lines.join("\n")}\n`;
}

function replace(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}
