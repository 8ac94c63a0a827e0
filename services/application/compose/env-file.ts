/** Parses .env, and the files that `env_file` and `label_file` name. Pure. */

import type { Variables } from "../../yaml/source.ts";
import { BYTES_OF_A_VALUE, type Report } from "./report.ts";
import { interpolate, type Lookup } from "./variables.ts";

const SKIPPED = /\s*(?:#[^\n]*)?/y;
const NAME = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[^\S\n]*(?:([=:])|(?=[\n#]|$))/uy;
const QUOTE = /[^\S\n]*(["'])/y;
const ESCAPES: Readonly<Record<string, string>> = {
  ...{ a: "\u0007", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" },
  ...{ "\\": "\\", '"': '"', $: "$$" },
};

export interface EnvFile {
  readonly name: string;
  /** The lines end with "\n". */
  readonly text: string;
}

function closingQuote(text: string, from: number, quote: string): number {
  for (let at = from; at < text.length; at += text[at] === "\\" ? 2 : 1) if (text[at] === quote) return at;
  return -1;
}

/**
 * Adds the file's variables to `into`.
 * @param outer Values may refer to these variables, which take precedence over those in `into`.
 */
export function parseEnvFile(
  { name: file, text }: EnvFile,
  outer: Lookup,
  into: Variables,
  report: Report,
): void {
  const lookup: Lookup = (name) => outer(name) ?? into.get(name);
  let [at, line] = [0, 1];
  const moveTo = (offset: number): void => {
    for (; at < offset; at += 1) if (text[at] === "\n") line += 1;
  };
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match !== null) moveTo(pattern.lastIndex);
    return match;
  };
  const restOfLine = (): string => take(/[^\n]*/y)?.[0] ?? "";

  function value(): string | undefined {
    const place = { file, line };
    const quote = take(QUOTE)?.[1];
    if (quote === undefined)
      return interpolate((restOfLine().split(/[ \t]#/, 1)[0] ?? "").trim(), lookup, place, report);
    const end = closingQuote(text, at, quote);
    const inner = text.slice(at, end);
    moveTo(end < 0 ? text.length : end + 1);
    if (end < 0) return report.mistakeAt(place, "a quote is not closed");
    if (take(/[^\s#][^\n]*/y) !== null)
      return report.mistakeAt(
        place,
        `text follows the closing quote; write \\${quote} for a quote in a value`,
      );
    if (quote === "'") return inner.replaceAll("\\'", "'");
    const unescaped = inner.replaceAll(/\\(.)/gs, (all, sign: string) => ESCAPES[sign] ?? all);
    return interpolate(unescaped, lookup, place, report);
  }

  report.spend({ file, line }, text.length);
  while (at < text.length) {
    if (take(SKIPPED)?.[0] !== "") continue;
    report.spend({ file, line }, BYTES_OF_A_VALUE);
    const [, name, sign] = take(NAME) ?? [];
    if (name === undefined) {
      report.mistakeAt({ file, line }, "expected NAME=VALUE, with a name of letters, digits and _ . -");
      restOfLine();
      continue;
    }
    const found = sign === undefined ? outer(name) : value();
    if (found !== undefined) into.set(name, found);
  }
}

/** In the format "raw", quotes and dollar signs are part of the value. */
export function parseRawEnvFile(
  { name: file, text }: EnvFile,
  outer: Lookup,
  into: Variables,
  report: Report,
): void {
  for (const [at, line] of text.split("\n").entries()) {
    const place = { file, line: at + 1 };
    report.spend(place, line.length + BYTES_OF_A_VALUE);
    if (/^\s*(#|$)/.test(line)) continue;
    const [name = "", value = outer(name)] = line.trimStart().split(/=(.*)/s);
    if (!/^\S+$/.test(name)) report.mistakeAt(place, "expected NAME=VALUE, without spaces in the name");
    else if (value !== undefined) into.set(name, value);
  }
}
