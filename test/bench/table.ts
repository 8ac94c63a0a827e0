/** Prints the tables of all benchmarks, as Markdown with aligned columns. */

import { appendFileSync } from "node:fs";

/** NaN and undefined mean that nothing was measured, and leave the cell empty. */
type Cell = string | number | undefined;
/** The keys are the headings. A figure's heading ends with its unit, as in "whole move, s". */
export type Row = Readonly<Record<string, Cell>>;

/** If this variable names a file, the tables are also appended to it, each followed by an empty line. */
export const TABLES_FILE = "GODWIT_BENCH_TABLES";

function textOf(cell: Cell = ""): string {
  if (typeof cell === "string") return cell.replaceAll("|", "\\|");
  if (Number.isNaN(cell)) return "";
  const digits = Number.isInteger(cell) || Math.abs(cell) >= 100 ? 0 : Math.abs(cell) >= 10 ? 1 : 2;
  return cell.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

export function markdownOf(rows: readonly Row[]): string {
  const columns = [...new Set(rows.flatMap((row) => Object.keys(row)))].map((heading) => {
    const texts = [heading, ...rows.map((row) => textOf(row[heading]))];
    const width = Math.max(3, ...texts.map(({ length }) => length));
    const hasFigures = rows.some((row) => typeof row[heading] === "number");
    const padded = texts.map((text) => (hasFigures ? text.padStart(width) : text.padEnd(width)));
    return padded.toSpliced(1, 0, (hasFigures ? ":" : "").padStart(width, "-"));
  });
  return (columns[0] ?? []).map((_, at) => `| ${columns.map((cells) => cells[at]).join(" | ")} |`).join("\n");
}

export function printTable(rows: readonly Row[]): void {
  if (rows.length === 0) return;
  const text = `${markdownOf(rows)}\n\n`;
  process.stdout.write(`\n${text}`);
  const file = process.env[TABLES_FILE];
  if (file !== undefined) appendFileSync(file, text);
}

/** Returns rows that are printed at the end of their scope, so a benchmark that fails still shows what it has measured. */
export function printedAtEnd(): Row[] & Disposable {
  const rows: Row[] = [];
  return Object.assign(rows, { [Symbol.dispose]: () => printTable(rows) });
}
