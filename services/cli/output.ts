/** Prints results on standard output: one JSON document, or a table in the style of kubectl. */

import { GodwitError } from "../../shared/error.ts";
import { harmlessJson, oneLine } from "../local/say.ts";

const FORMATS = ["table", "wide", "json"] as const;
export type OutputFormat = (typeof FORMATS)[number];

export function parseFormat(text: string): OutputFormat {
  const format = FORMATS.find((known) => known === text);
  if (format === undefined)
    throw new GodwitError(
      "invalid",
      `unknown output format ${JSON.stringify(text)}; use table, wide or json`,
    );
  return format;
}

export interface Column<T> {
  readonly title: string;
  readonly cell: (item: T) => string;
  /** True for a column that only `-o wide` shows. */
  readonly wide?: boolean;
  readonly right?: boolean;
}

export function printJson(document: unknown): void {
  process.stdout.write(`${jsonText(document, 2)}\n`);
}

/** @param indent Spaces for each level; 0 puts everything on one line. */
export function jsonText(document: unknown, indent = 0): string {
  const json = JSON.stringify(document, null, indent);
  // In ASCII, only DEL is left to escape. This check takes a tenth of the time of the search.
  return Buffer.byteLength(json) === json.length && !json.includes("\u007f") ? json : harmlessJson(json);
}

export async function printList<T>(
  format: OutputFormat,
  items: readonly T[],
  columns: readonly Column<T>[],
  json: (item: T) => unknown,
): Promise<void> {
  if (format === "json") printJson(items.map(json));
  else process.stdout.write(await table(items, columns, format === "wide"));
}

/** Prints "KEY  value" lines. */
export async function printFields(fields: readonly (readonly [string, string])[]): Promise<void> {
  process.stdout.write(
    await aligned(
      fields.map(([key, value]) => [key, oneLine(value)]),
      [false, false],
    ),
  );
}

export async function table<T>(
  items: readonly T[],
  columns: readonly Column<T>[],
  wide: boolean,
): Promise<string> {
  const shown = columns.filter((column) => wide || column.wide !== true);
  const rows = items.map((item) => shown.map((column) => oneLine(column.cell(item))));
  return await aligned(
    [shown.map(({ title }) => title), ...rows],
    shown.map(({ right }) => right === true),
  );
}

/** @param isRight whether each column is aligned to the right */
async function aligned(rows: readonly (readonly string[])[], isRight: readonly boolean[]): Promise<string> {
  // Loading the widths of all characters takes longer than printing most tables.
  const isAscii = rows.every((row) => row.every((cell) => /^[ -~]*$/.test(cell)));
  const widthOf = isAscii ? (cell: string) => cell.length : (await import("string-width")).default;
  const widths = isRight.map((_, at) =>
    rows.reduce((most, row) => Math.max(most, widthOf(row[at] ?? "")), 0),
  );
  const padded = (cell: string, at: number): string => {
    const gap = " ".repeat((widths[at] ?? 0) - widthOf(cell));
    return isRight[at] === true ? gap + cell : cell + gap;
  };
  return rows.map((row) => `${row.map(padded).join("  ").trimEnd()}\n`).join("");
}
