/** Turns the problems of a YAML file into findings, and findings into lines for people. Pure. */

import { MAX_SHOWN, type Origin, type Source } from "../yaml/source.ts";
import type { Finding, Place } from "./model.ts";

/** No more characters than this are shown of a line. */
const MAX_WIDTH = 160;

export const placeText = ({ file, line }: Place): string => `${file}:${line}`;

export const placeOf = ({ file, offset }: Origin): Place => ({
  file: file.name,
  line: file.positionOf(offset).line,
});

export function findingAt({ file, offset }: Origin, message: string): Finding {
  const { column, line } = file.positionOf(offset);
  const start = file.counter.lineStarts[line - 1] ?? 0;
  const [excerpt = ""] = file.text.slice(start, start + MAX_WIDTH).split("\n", 1);
  return { place: { file: file.name, line }, column, message, excerpt };
}

export function findingsOf(file: Source): Finding[] {
  // A mistake under an anchor is found once for each alias.
  const distinct = new Map(file.problems.map((problem) => [`${problem.offset} ${problem.message}`, problem]));
  return Array.from(distinct.values(), ({ message, offset }) => findingAt({ file, offset }, message));
}

/** Sorts by line within each file, and keeps the files in the order in which they first appear. */
export const inOrder = (findings: readonly Finding[]): Finding[] =>
  [...Map.groupBy(findings, ({ place }) => place.file).values()].flatMap((ofFile) =>
    ofFile.sort((a, b) => a.place.line - b.place.line || (a.column ?? 0) - (b.column ?? 0)),
  );

function linesOf({ column, excerpt, message, place }: Finding): string[] {
  const head = `${placeText(place)}${column === undefined ? "" : `:${column}`}: ${message}`;
  if (column === undefined || excerpt === undefined || column > MAX_WIDTH) return [head];
  return [
    head,
    `${String(place.line).padStart(5)} | ${excerpt.replaceAll("\t", " ")}`,
    `${" ".repeat(5)} | ${" ".repeat(column - 1)}^`,
  ];
}

/** Returns each finding as "web.yaml:7:3: …", followed by the line of the file and a mark under the column. */
export function describeFindings(findings: readonly Finding[]): string[] {
  const shown = inOrder(findings).slice(0, MAX_SHOWN).flatMap(linesOf);
  return findings.length > MAX_SHOWN ? [...shown, `and ${findings.length - MAX_SHOWN} more`] : shown;
}
