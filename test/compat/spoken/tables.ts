/** Finds the columns of the tables that commands print. */

import { speak } from "./conversation.ts";
import type { StandInApi } from "./stand-in-api.ts";

/** For each call, the headings of each table that it prints. */
export interface Tables {
  readonly [call: string]: readonly (readonly string[])[];
}

const isHeading = (cell: string): boolean => /^[A-Z][^a-z]*$/.test(cell);

function headingsIn(call: string, output: string): string[][] {
  const lines = output.split("\n");
  if (call.endsWith("-o csv")) return [lines[0]?.split(",") ?? []];
  return lines
    .map((line) => line.trim().split(/ {2,}/))
    .filter((cells) => cells.length > 1 && cells.every(isHeading));
}

/** Leaves out the calls that print no table. */
export async function tablesOf(
  tree: string,
  calls: readonly string[],
  api: StandInApi,
  files: string,
): Promise<Tables> {
  const tables: { [call: string]: string[][] } = {};
  for await (const { line, stdout } of speak(tree, api.address, calls, { files })) {
    const headings = headingsIn(line, stdout);
    if (headings.length > 0) tables[line] = headings;
  }
  return tables;
}
