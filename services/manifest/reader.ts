/** Reads a YAML mapping key by key, and reports each wrong value at its position in the file. */

import { GodwitError } from "../../shared/error.ts";
import { formatList } from "../../shared/text/suggest.ts";
import { parseBytes, parseCpuMillis, parseDurationMs } from "../../shared/text/quantity.ts";
import { MAX_SHOWN, quoted, type Source } from "../yaml/source.ts";
import { isEmpty, KIND_WORDS, type Mapping, startOf, type Tree } from "../yaml/tree.ts";
import { unknownKey } from "./unknown-key.ts";
import { listOf } from "../../shared/text/shorten.ts";

function shown(tree: Tree): string {
  if (tree.kind === "null" && tree.unknownAlias !== undefined)
    return `*${tree.unknownAlias}, which is not defined in this document`;
  return tree.kind === "text" ? quoted(tree.text) : KIND_WORDS[tree.kind];
}

/** This is thrown when a value is not what is expected there; the message says what was found. */
export class Mismatch extends Error {
  override readonly name = "Mismatch";
  readonly offset: number;

  constructor(found: Tree, advice = "") {
    super(`found ${shown(found)}${advice}`);
    this.offset = startOf(found);
  }
}

function ofKind<Kind extends Tree["kind"]>(kind: Kind, tree: Tree): Extract<Tree, { kind: Kind }> {
  if (tree.kind !== kind) throw new Mismatch(tree);
  return tree as Extract<Tree, { kind: Kind }>;
}

const textOf = (tree: Tree): string => ofKind("text", tree).text;

const wholeNumber = (tree: Tree, least: number, most: number): number => {
  const text = textOf(tree);
  const value = Number(text);
  if (!/^[0-9]+$/.test(text) || value < least || value > most) throw new Mismatch(tree);
  return value;
};

/** Runs one of the command line's parsers on a scalar, and turns its error into a mismatch. */
const parsed = <T>(tree: Tree, parse: (text: string) => T): T => {
  try {
    return parse(textOf(tree));
  } catch (error) {
    if (error instanceof GodwitError) throw new Mismatch(tree);
    throw error;
  }
};

function readMapping<T>(tree: Tree, read: (map: MapReader) => T): T {
  const map = new MapReader(ofKind("map", tree));
  const result = read(map);
  map.finish();
  return result;
}

/** A path leads from a mapping to something within it, by keys and by indexes of lists. */
export type KeyPath = readonly (string | number)[];

export class MapReader {
  readonly #source: Source;
  readonly #tree: Mapping;
  readonly #known = new Set<string>();

  constructor(tree: Mapping) {
    this.#source = tree.origin.file;
    this.#tree = tree;
    for (const { message, offset } of tree.faults ?? []) this.#source.report(offset, message);
  }

  has(key: string): boolean {
    return this.#tree.entries.has(key);
  }

  keys(): string[] {
    return [...this.#tree.entries.keys()];
  }

  /** Reports at the key, or at the mapping if the key is missing. */
  report(key: string, message: string): void {
    this.reportAt([key], message);
  }

  /** Follows the path as far as the file has it, and returns where that key or item begins and ends. */
  #spanOf(path: KeyPath): [begin: number, end: number] {
    let found: Tree | undefined;
    for (const step of path) {
      const outer: Tree = found ?? this.#tree;
      const item: Tree | undefined = outer.kind === "list" ? outer.items[Number(step)] : undefined;
      const inner: Tree | undefined = outer.kind === "map" ? outer.entries.get(String(step)) : item;
      if (inner === undefined) break;
      found = inner;
    }
    const begin = found?.origin.offset ?? startOf(this.#tree);
    return [begin, found?.end ?? begin];
  }

  /** Once a file has more problems than are shown, costly searches for causes and suggestions are left out. */
  get isSwamped(): boolean {
    return this.#source.problems.length > MAX_SHOWN;
  }

  placeAt(path: KeyPath): { file: string; line: number } {
    return { file: this.#source.name, line: this.#source.positionOf(this.#spanOf(path)[0]).line };
  }

  reportAt(path: KeyPath, message: string): void {
    this.#source.report(this.#spanOf(path)[0], message);
  }

  hasProblemAt(path: KeyPath): boolean {
    const [begin, end] = this.#spanOf(path);
    return this.#source.problems.some(({ offset }) => begin <= offset && offset <= end);
  }

  /**
   * Converts the value of a key. Undefined means that the key is missing, or that its value was wrong and has
   * been reported.
   */
  value<T>(key: string, expected: string, convert: (tree: Tree) => T): T | undefined {
    this.#known.add(key);
    const tree = this.#tree.entries.get(key);
    return tree && this.#attempt(key, expected, () => convert(tree));
  }

  #attempt<T>(key: string, expected: string, convert: () => T): T | undefined {
    try {
      return convert();
    } catch (error) {
      if (!(error instanceof Mismatch)) throw error;
      this.#source.report(error.offset, `${key}: expected ${expected}, ${error.message}`);
      return undefined;
    }
  }

  text(key: string, expected = "text"): string | undefined {
    return this.value(key, expected, textOf);
  }
  count(key: string, what: string, least = 0, most = 2 ** 31 - 1): number | undefined {
    const expected = `${what}, a whole number from ${least}${most === 2 ** 31 - 1 ? "" : ` to ${most}`}`;
    return this.value(key, expected, (tree) => wholeNumber(tree, least, most));
  }
  flag(key: string): boolean | undefined {
    return this.value(key, "true or false", (tree) => {
      const { flag } = ofKind("text", tree);
      if (flag === undefined) throw new Mismatch(tree);
      return flag;
    });
  }
  durationMs(key: string): number | undefined {
    return this.value(key, "a duration such as 300ms, 45s, 2m or 1h30m", (tree) =>
      parsed(tree, parseDurationMs),
    );
  }
  bytes(key: string): number | undefined {
    return this.value(key, "a size such as 256m or 1g", (tree) => parsed(tree, parseBytes));
  }
  cpuMillis(key: string): number | undefined {
    return this.value(key, "a number of cpus such as 0.5 or 2", (tree) => parsed(tree, parseCpuMillis));
  }
  choice<T extends string>(key: string, words: { readonly [word: string]: T }): T | undefined {
    const all = Object.keys(words);
    return this.value(key, listOf(all), (tree) => {
      const word = textOf(tree);
      const found = Object.hasOwn(words, word) ? words[word] : undefined;
      if (found !== undefined) return found;
      const { nearest } = formatList(word, all);
      throw new Mismatch(tree, nearest === undefined ? "" : ` (did you mean ${nearest}?)`);
    });
  }
  texts(key: string, expected = 'a list of texts such as ["sh", "-c", "date"]'): string[] | undefined {
    return this.value(key, expected, (tree) => ofKind("list", tree).items.map(textOf));
  }
  /** Reads a list of texts and adds each with one of the command line's parsers. */
  parsedList<T>(
    key: string,
    expected: string,
    add: (text: string, before: readonly T[]) => T[],
  ): T[] | undefined {
    return this.value(key, expected, (tree) => {
      let list: T[] = [];
      let isWhole = true;
      for (const item of ofKind("list", tree).items) {
        const longer = this.#attempt(key, expected, () => parsed(item, (text) => add(text, list)));
        if (longer === undefined) isWhole = false;
        else list = longer;
      }
      return isWhole ? list : undefined;
    });
  }
  /** Reads a text with one of the command line's parsers. */
  parsed<T>(key: string, expected: string, parse: (text: string) => T): T | undefined {
    return this.value(key, expected, (tree) => parsed(tree, parse));
  }
  /** Reads a text or a list of texts. */
  textOrTexts(key: string, expected: string): string | string[] | undefined {
    return this.value(key, expected, (tree) =>
      tree.kind === "list" ? tree.items.map(textOf) : textOf(tree),
    );
  }
  /** Reads a mapping of names to texts. */
  assignments(key: string): { [name: string]: string } | undefined {
    return this.value(key, "a mapping of names to texts", (tree) => {
      const { entries, faults: [fault] = [] } = ofKind("map", tree);
      if (fault !== undefined) this.#source.report(fault.offset, `${key}: ${fault.message}`);
      for (const [name, value] of entries)
        if (isEmpty(value)) throw new Mismatch(value, ` for ${name} (write "" for empty text)`);
      return Object.fromEntries(Array.from(entries, ([name, value]) => [name, textOf(value)]));
    });
  }

  /** Reads the mapping under the key with `read`, and reports keys that `read` does not ask for. */
  within<T>(key: string, expected: string, read: (map: MapReader) => T): T | undefined {
    return this.value(key, expected, (tree) => readMapping(tree, read));
  }
  /** Like `within`, but a key without a value stands for an empty mapping. */
  withinOrEmpty<T>(key: string, expected: string, read: (map: MapReader) => T): T | undefined {
    return this.value(key, expected, (tree) =>
      readMapping(isEmpty(tree) ? { kind: "map", entries: new Map(), origin: tree.origin } : tree, read),
    );
  }
  /** Reads either a single word or a mapping. */
  wordOrWithin<T>(
    key: string,
    expected: string,
    word: (text: string, mismatch: () => Mismatch) => T,
    read: (map: MapReader) => T,
  ): T | undefined {
    return this.value(key, expected, (tree) =>
      tree.kind === "map" ? readMapping(tree, read) : word(textOf(tree), () => new Mismatch(tree)),
    );
  }
  /** Reads a list of mappings. */
  each<T>(key: string, expected: string, read: (map: MapReader) => T): T[] | undefined {
    return this.value(key, expected, (tree) =>
      ofKind("list", tree).items.map((item) => readMapping(item, read)),
    );
  }

  /** Reports every key that was never asked for. */
  finish(isIgnored = (_key: string): boolean => false): void {
    for (const key of this.#tree.entries.keys())
      if (!this.#known.has(key) && !isIgnored(key))
        this.report(
          key,
          this.isSwamped ? `unknown key ${JSON.stringify(key)}` : unknownKey(key, [...this.#known]),
        );
  }

  /** Reports the key if it is missing, at the position of the mapping. */
  require(key: string, what: string): void {
    if (!this.has(key)) this.report(key, `"${key}" is missing: ${what}`);
  }
}
