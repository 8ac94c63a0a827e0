/** Matches paths within a build's context, by the rules of .dockerignore. Pure. */

import { posix } from "node:path";
import { GodwitError } from "../../../shared/error.ts";

const WILDCARDS: Readonly<Record<string, string>> = { "*": "[^/]*", "?": "[^/]" };
const CLASSES: Readonly<Record<string, string>> = {
  ...{ alnum: "0-9A-Za-z", alpha: "A-Za-z", blank: "\\t ", digit: "0-9", lower: "a-z" },
  ...{ space: "\\t-\\r ", upper: "A-Z", word: "\\w", xdigit: "0-9A-Fa-f" },
};

const literal = (part: string): string => RegExp.escape(part.replace(/^\\(?=.)/s, ""));

/** A class without an entry in `CLASSES` makes the expression invalid. */
const setOf = (part: string): string =>
  part.replace(/\[:(\w+):\]|\\./gsu, (one, name?: string) =>
    name ? (CLASSES[name] ?? "\\c") : literal(one),
  );

/** As in Docker, "**" stands for whole folders, except at the end, and at the start if no other wildcard follows. */
function expressionOf(pattern: string): RegExp {
  const isSuffix = /^\*\*[^/*?[\]\\][^*?[\]\\]*$/.test(pattern);
  const source = pattern.replace(/\*\*\/?|\[(?:\[:\w+:\]|\\.|[^\]\\])+\]|\\?./gsu, (part, at: number) => {
    if (part.startsWith("**")) return isSuffix || at + part.length === pattern.length ? ".*" : "(.*/)?";
    return WILDCARDS[part] ?? (/^\[./s.test(part) ? setOf(part) : literal(part));
  });
  try {
    return new RegExp(`^${source || ".*"}(/|$)`, "su");
  } catch (cause) {
    throw new GodwitError("invalid", `invalid pattern ${JSON.stringify(pattern)}`, { cause });
  }
}

/** Paths are relative to the context, and have no slash at either end. */
export class Pattern {
  readonly #whole: RegExp;
  /** One expression for each path segment. A segment with "**" is undefined, because it matches any number of names. */
  readonly #parts: readonly (RegExp | undefined)[];

  constructor(text: string) {
    const clean = posix.resolve("/", text).slice(1);
    this.#whole = expressionOf(clean);
    this.#parts = (clean.match(/[^/]+/g) ?? []).map((part) =>
      part.includes("**") ? undefined : expressionOf(part),
    );
  }

  /** Returns true if it matches the path, or a folder above it. */
  covers(path: string): boolean {
    return this.#whole.test(path);
  }

  /** Returns true if it matches the path, or may match something below it. */
  passes(path: string): boolean {
    for (const [at, name] of path.split("/").entries()) {
      const part = this.#parts[at];
      if (part === undefined) return at < this.#parts.length;
      if (!part.test(name)) return false;
    }
    return true;
  }
}

export class IgnoreRules {
  readonly #rules: readonly { readonly pattern: Pattern; readonly isException: boolean }[];

  constructor(text: string) {
    this.#rules = text
      .split("\n")
      .filter((line) => !line.startsWith("#"))
      .map((line) => ({ given: line.replace(/^\s*!/, "").trim(), isException: /^\s*!/.test(line) }))
      // Docker ignores a rule that names the context itself.
      .filter(({ given }) => posix.resolve("/", given) !== "/" && !given.startsWith("../"))
      .map(({ given, isException }) => ({ pattern: new Pattern(given), isException }));
  }

  ignores(path: string): boolean {
    return this.#rules.findLast(({ pattern }) => pattern.covers(path))?.isException === false;
  }

  mayExceptBelow(folder: string): boolean {
    return this.#rules.some(({ isException, pattern }) => isException && pattern.passes(folder));
  }
}
