/** The form in which a portrait keeps what is known of one task or descriptor, and how two of them are compared. Pure. */

import { harmless } from "../../../../shared/text/harmless.ts";
import { shorten } from "../../../../shared/text/shorten.ts";
import { exceptionFor, isCompared } from "./exceptions.ts";

/** The facts of each subject, such as "descriptor 3 of process 1", as lines of a field, a tab and a value. */
export type Portrait = Record<string, string>;

/** A value with this ending is its host's default. Each host may have another. */
export const USUAL = " (the default)";

export class Facts {
  text = "";

  add(field: string, value: string | number | bigint | boolean | undefined): void {
    if (value !== undefined && isCompared(field))
      this.text += `${field}\t${String(value).replaceAll(/[\n\t]/g, " ")}\n`;
  }
}

/** Yields the lines "NAME: VALUE" of a file in /proc. */
export const pairsIn = (text: string): IteratorObject<[string, string]> =>
  text.matchAll(/^([\w -]+):[ \t]*(.*)$/gm).map(([, name = "", value = ""]) => [name, value.trim()]);

const fieldsIn = (text: string): Map<string, string> =>
  new Map(text.split("\n").map((line) => line.split("\t") as [string, string]));

function isExcused(field: string, before: string, after: string): boolean {
  if (
    before.replace(USUAL, "") === after.replace(USUAL, "") ||
    (before.endsWith(USUAL) && after.endsWith(USUAL))
  )
    return true;
  const exception = exceptionFor(field);
  return exception !== undefined && (exception.allows?.(before, after) ?? true);
}

/** Long lists mostly differ in a few items. */
function quoted(value: string, other: string): string {
  const shared = new Set(other.split(", "));
  return `'${shorten(
    harmless(
      value
        .split(", ")
        .filter((item) => !shared.has(item))
        .join(", "),
    ),
    100,
  )}'`;
}

/** A field that only one host's kernel or agent knows is not compared. */
export function stateDifferences(expected: Portrait, found: Portrait): string[] {
  const differences = Object.keys(found).flatMap((subject) =>
    Object.hasOwn(expected, subject) ? [] : `${subject} exists only on the target`,
  );
  for (const [subject, text] of Object.entries(expected)) {
    if (!Object.hasOwn(found, subject)) differences.push(`${harmless(subject)} is missing`);
    else if (found[subject] !== text) {
      const before = fieldsIn(text);
      for (const [field, value] of fieldsIn(found[subject] ?? "")) {
        const old = before.get(field);
        if (old !== undefined && !isExcused(field, old, value))
          differences.push(
            `${subject} has ${quoted(value, old)} instead of ${quoted(old, value)} as its ${field}`,
          );
      }
    }
  }
  return differences;
}
