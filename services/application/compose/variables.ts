/** Replaces $NAME and ${NAME…} in a text, as the Compose specification says. Pure. */

import type { Place } from "../model.ts";
import { quoted } from "../../yaml/source.ts";
import type { Report } from "./report.ts";

export type Lookup = (name: string) => string | undefined;

const MAX_NESTING = 16;
const REFERENCE = /\$(?:(\$)|([A-Za-z_]\w*)|\{(?:([A-Za-z_]\w*)(\}|:?[-+?]))?)/g;

/** Returns the offset of the brace that closes a default, or -1. */
function closingBrace(text: string, from: number): number {
  for (let [at, open] = [from, 1]; at < text.length; at += 1) {
    if (text[at] === "{") open += 1;
    if (text[at] === "}") open -= 1;
    if (open === 0) return at;
  }
  return -1;
}

export function interpolate(text: string, lookup: Lookup, place: Place, report: Report, level = 0): string {
  const refuse = (message: string): string => report.mistakeAt(place, message) ?? "";
  const valueOf = (name: string): string =>
    lookup(name) ?? report.remark(place, `the variable ${name} is not set, so it is empty`) ?? "";

  function withOperator(name: string, operator: string, argument: string): string {
    const value = lookup(name);
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    // The argument is not looked at unless it is needed, so it may require variables of its own.
    const other = (): string => interpolate(argument, lookup, place, report, level + 1);
    if (operator.endsWith("+")) return isSet ? other() : "";
    if (isSet) return value;
    if (operator.endsWith("-")) return other();
    return refuse(`the variable ${name} needs a value${argument === "" ? "" : `: ${other()}`}`);
  }

  if (level > MAX_NESTING) return refuse(`variables are nested more than ${MAX_NESTING} levels deep`);
  const references = new RegExp(REFERENCE);
  let [result, done] = ["", 0];
  for (let match = references.exec(text); match !== null; match = references.exec(text)) {
    const [, dollar, plain, name, operator = ""] = match;
    const after = references.lastIndex;
    const isWhole = dollar !== undefined || plain !== undefined || operator === "}";
    const end = isWhole ? after - 1 : name === undefined ? -1 : closingBrace(text, after);
    if (end < 0) {
      const start = /^\$\{\w*.?/su.exec(text.slice(match.index))?.[0] ?? "";
      return refuse(
        `${quoted(start)} does not begin a variable such as \${NAME} or \${NAME:-default}; write $$ for a dollar sign`,
      );
    }
    const value =
      dollar ??
      (isWhole ? valueOf(plain ?? name ?? "") : withOperator(name ?? "", operator, text.slice(after, end)));
    report.spend(place, value.length);
    result += text.slice(done, match.index) + value;
    done = references.lastIndex = end + 1;
  }
  return result + text.slice(done);
}
