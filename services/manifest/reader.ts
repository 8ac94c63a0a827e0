/** Reads a YAML mapping key by key, and reports each wrong value at its position in the file. */

import { isAlias, isMap, isScalar, isSeq, type Document, type Node, YAMLMap } from "yaml";
import { GodwitError } from "../../shared/error.ts";
import { parseBytes, parseCpuMillis, parseDurationMs } from "../text/quantity.ts";
import { targetOf } from "./aliases.ts";
import { entriesOf } from "./merge-keys.ts";
import { MAX_SHOWN, Source } from "./source.ts";
import { unknownKey } from "./unknown-key.ts";
import { formatList } from "../../shared/text/suggest.ts";
import { listOf } from "../text/words.ts";

/** Thrown when a value is not what is expected there; the message says what was found. */
export class Mismatch extends Error {
  override readonly name = "Mismatch";
  readonly node: Node | undefined;

  constructor(message: string, node?: Node) {
    super(message);
    this.node = node;
  }
}

const duplicate = (key: string): string => `duplicate key ${JSON.stringify(key)}`;

const offsetOf = (node: Node | null | undefined, otherwise: number): number => node?.range?.[0] ?? otherwise;

const shown = (node: Node): string => {
  if (isMap(node)) return "a mapping";
  if (isSeq(node)) return "a list";
  if (!isScalar(node)) return "something else";
  if (node.value === null) return "nothing";
  const text = node.source ?? "";
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
};

/** Returns a scalar as it was written, so that `8080`, `yes` and `0x10` keep their spelling. */
const textOf = (node: Node): string => {
  if (!isScalar(node) || node.value === null) throw new Mismatch(`found ${shown(node)}`, node);
  return typeof node.value === "string" ? node.value : (node.source ?? "");
};

const wholeNumber = (node: Node, least: number, most: number): number => {
  const text = textOf(node);
  const value = Number(text);
  if (!/^[0-9]+$/.test(text) || value < least || value > most)
    throw new Mismatch(`found ${shown(node)}`, node);
  return value;
};

/** Runs one of the command line's parsers on a scalar, and turns its error into a mismatch. */
const parsed = <T>(node: Node, parse: (text: string) => T): T => {
  try {
    return parse(textOf(node));
  } catch (error) {
    if (error instanceof GodwitError) throw new Mismatch(`found ${shown(node)}`, node);
    throw error;
  }
};

/** A path leads from a mapping to something within it, by keys and by indexes of lists. */
export type KeyPath = readonly (string | number)[];

export class MapReader {
  readonly #source: Source;
  readonly #document: Document.Parsed;
  readonly #pairs = new Map<string, { readonly key: Node; readonly value: Node | null }>();
  readonly #known = new Set<string>();
  /** Offset of the mapping's first character in the file. */
  readonly offset: number;

  constructor(source: Source, document: Document.Parsed, map: YAMLMap) {
    this.#source = source;
    this.#document = document;
    this.offset = offsetOf(map, 0);
    for (const pair of entriesOf(source, document, map)) {
      if (!isScalar(pair.key)) {
        source.report(offsetOf(pair.key, this.offset), "a key must be a word");
        continue;
      }
      // A name such as 007 or 1.10 keeps its spelling.
      const key = typeof pair.key.value === "string" ? pair.key.value : (pair.key.source ?? "");
      if (this.#pairs.has(key)) source.report(offsetOf(pair.key, this.offset), duplicate(key));
      else this.#pairs.set(key, { key: pair.key, value: pair.value });
    }
  }

  has(key: string): boolean {
    return this.#pairs.has(key);
  }

  keys(): string[] {
    return [...this.#pairs.keys()];
  }

  /** Returns the offset of the key, or of the mapping if the key is missing. */
  offsetOf(key: string): number {
    return offsetOf(this.#pairs.get(key)?.key, this.offset);
  }

  report(key: string, message: string): void {
    this.#source.report(this.offsetOf(key), message);
  }

  /** Follows the path as far as the file has it, and returns where that key or item begins and ends. */
  #spanOf([first, ...rest]: KeyPath): [begin: number, end: number] {
    const pair = this.#pairs.get(String(first));
    let [begin, node] = [this.offsetOf(String(first)), pair?.value];
    for (const step of rest) {
      const outer = isAlias(node) ? targetOf(this.#document, node) : node;
      const entry = isMap(outer)
        ? entriesOf(new Source("", ""), this.#document, outer).find(
            ({ key }) => isScalar(key) && String(key.value) === step,
          )
        : undefined;
      const item = isSeq(outer) ? (outer.items[Number(step)] as Node | undefined) : undefined;
      if (entry === undefined && item === undefined) break;
      [begin, node] = [offsetOf(entry?.key ?? item, begin), entry?.value ?? item];
    }
    return [begin, node?.range?.[1] ?? begin];
  }

  /** Once a file has more problems than are shown, costly searches for causes and suggestions are left out. */
  get isSwamped(): boolean {
    return this.#source.problems.length > MAX_SHOWN;
  }

  lineAt(path: KeyPath): number {
    return this.#source.lineOf(this.#spanOf(path)[0]);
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
  value<T>(key: string, expected: string, convert: (node: Node) => T): T | undefined {
    this.#known.add(key);
    const pair = this.#pairs.get(key);
    if (pair === undefined) return undefined;
    try {
      const node = this.#resolve(pair.value);
      if (node === undefined) throw new Mismatch("found nothing");
      return convert(node);
    } catch (error) {
      this.#reportMismatch(key, expected, error);
      return undefined;
    }
  }

  #reportMismatch(key: string, expected: string, error: unknown): void {
    if (!(error instanceof Mismatch)) throw error;
    const at = offsetOf(error.node ?? this.#pairs.get(key)?.value, this.offsetOf(key));
    this.#source.report(at, `${key}: expected ${expected}, ${error.message}`);
  }

  /** Follows an alias to the node that it stands for. */
  #resolve(node: Node | null): Node | undefined {
    if (!isAlias(node)) return node ?? undefined;
    const target = targetOf(this.#document, node);
    if (target === undefined)
      throw new Mismatch(`found *${node.source}, which is not defined in this document`, node);
    return target;
  }

  text(key: string, expected = "text"): string | undefined {
    return this.value(key, expected, textOf);
  }
  count(key: string, what: string, least = 0, most = 2 ** 31 - 1): number | undefined {
    const expected = `${what}, a whole number from ${least}${most === 2 ** 31 - 1 ? "" : ` to ${most}`}`;
    return this.value(key, expected, (node) => wholeNumber(node, least, most));
  }
  flag(key: string): boolean | undefined {
    return this.value(key, "true or false", (node) => {
      if (!isScalar(node) || typeof node.value !== "boolean")
        throw new Mismatch(`found ${shown(node)}`, node);
      return node.value;
    });
  }
  durationMs(key: string): number | undefined {
    return this.value(key, "a duration such as 300ms, 45s, 2m or 1h30m", (node) =>
      parsed(node, parseDurationMs),
    );
  }
  bytes(key: string): number | undefined {
    return this.value(key, "a size such as 256m or 1g", (node) => parsed(node, parseBytes));
  }
  cpuMillis(key: string): number | undefined {
    return this.value(key, "a number of cpus such as 0.5 or 2", (node) => parsed(node, parseCpuMillis));
  }
  choice<T extends string>(key: string, words: { readonly [word: string]: T }): T | undefined {
    const all = Object.keys(words);
    return this.value(key, listOf(all), (node) => {
      const word = textOf(node);
      const found = Object.hasOwn(words, word) ? words[word] : undefined;
      if (found !== undefined) return found;
      const { nearest } = formatList(word, all);
      throw new Mismatch(
        `found ${shown(node)}${nearest === undefined ? "" : ` (did you mean ${nearest}?)`}`,
        node,
      );
    });
  }
  texts(key: string, expected = 'a list of texts such as ["sh", "-c", "date"]'): string[] | undefined {
    return this.value(key, expected, (node) => this.#textsOf(node));
  }
  /** Reads a list of texts and adds each with one of the command line's parsers. */
  parsedList<T>(
    key: string,
    expected: string,
    add: (text: string, before: readonly T[]) => T[],
  ): T[] | undefined {
    return this.value(key, expected, (node) => {
      if (!isSeq(node)) throw new Mismatch(`found ${shown(node)}`, node);
      let list: T[] = [];
      let isWhole = true;
      for (const item of node.items as (Node | null)[])
        try {
          const resolved = this.#resolve(item);
          if (resolved === undefined) throw new Mismatch("found nothing in it", node);
          list = parsed(resolved, (text) => add(text, list));
        } catch (error) {
          this.#reportMismatch(key, expected, error);
          isWhole = false;
        }
      return isWhole ? list : undefined;
    });
  }
  /** Reads a text with one of the command line's parsers. */
  parsed<T>(key: string, expected: string, parse: (text: string) => T): T | undefined {
    return this.value(key, expected, (node) => parsed(node, parse));
  }
  /** Reads a text or a list of texts. */
  textOrTexts(key: string, expected: string): string | string[] | undefined {
    return this.value(key, expected, (node) => (isSeq(node) ? this.#textsOf(node) : textOf(node)));
  }
  #textsOf(node: Node): string[] {
    if (!isSeq(node)) throw new Mismatch(`found ${shown(node)}`, node);
    return (node.items as (Node | null)[]).map((item) => {
      const resolved = this.#resolve(item);
      if (resolved === undefined) throw new Mismatch("found nothing in it", node);
      return textOf(resolved);
    });
  }
  /** Reads a mapping of names to texts. */
  assignments(key: string): { [name: string]: string } | undefined {
    return this.value(key, "a mapping of names to texts", (node) => {
      if (!isMap(node)) throw new Mismatch(`found ${shown(node)}`, node);
      const found = new Map<string, string>();
      for (const { key: name, value } of entriesOf(this.#source, this.#document, node)) {
        const resolved = this.#resolve(value);
        if (!isScalar(name)) throw new Mismatch("found a name that is not a word", name);
        const text = textOf(name);
        if (resolved === undefined || (isScalar(resolved) && resolved.value === null))
          throw new Mismatch(`found nothing for ${text} (write "" for empty text)`, resolved ?? name);
        if (found.has(text)) throw new Mismatch(duplicate(text), name);
        found.set(text, textOf(resolved));
      }
      return Object.fromEntries(found);
    });
  }

  /** Reads the mapping under the key with `read`, and reports keys that `read` does not ask for. */
  within<T>(key: string, expected: string, read: (map: MapReader) => T): T | undefined {
    return this.value(key, expected, (node) => this.#mapOf(node, read));
  }
  /** Like `within`, but a key without a value stands for an empty mapping. */
  withinOrEmpty<T>(key: string, expected: string, read: (map: MapReader) => T): T | undefined {
    const pair = this.#pairs.get(key);
    const isEmpty = pair?.value === null || (isScalar(pair?.value) && pair.value.value === null);
    if (!isEmpty) return this.within(key, expected, read);
    this.#known.add(key);
    return this.#mapOf(Object.assign(new YAMLMap(), { range: pair?.key.range }), read);
  }
  /** Reads either a single word or a mapping. */
  wordOrWithin<T>(
    key: string,
    expected: string,
    word: (text: string, mismatch: () => Mismatch) => T,
    read: (map: MapReader) => T,
  ): T | undefined {
    return this.value(key, expected, (node) =>
      isMap(node)
        ? this.#mapOf(node, read)
        : word(textOf(node), () => new Mismatch(`found ${shown(node)}`, node)),
    );
  }
  /** Reads a list of mappings. */
  each<T>(key: string, expected: string, read: (map: MapReader) => T): T[] | undefined {
    return this.value(key, expected, (node) => {
      if (!isSeq(node)) throw new Mismatch(`found ${shown(node)}`, node);
      return (node.items as (Node | null)[]).map((item) => {
        const resolved = this.#resolve(item);
        if (resolved === undefined) throw new Mismatch("found nothing in it", node);
        return this.#mapOf(resolved, read);
      });
    });
  }
  #mapOf<T>(node: Node, read: (map: MapReader) => T): T {
    if (!isMap(node)) throw new Mismatch(`found ${shown(node)}`, node);
    const map = new MapReader(this.#source, this.#document, node);
    const result = read(map);
    map.finish();
    return result;
  }

  /** Reports every key that was never asked for. */
  finish(isIgnored = (_key: string): boolean => false): void {
    for (const [key, { key: node }] of this.#pairs)
      if (!this.#known.has(key) && !isIgnored(key))
        this.#source.report(
          offsetOf(node, this.offset),
          this.isSwamped ? `unknown key ${JSON.stringify(key)}` : unknownKey(key, [...this.#known]),
        );
  }

  /** Reports the key if it is missing, at the position of the mapping. */
  require(key: string, what: string): void {
    if (!this.has(key)) this.#source.report(this.offset, `"${key}" is missing: ${what}`);
  }
}
