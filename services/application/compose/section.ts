/** Reads a mapping of a compose file. It remembers which keys were used, so that none is dropped silently. Pure. */

import { GodwitError } from "../../../shared/error.ts";
import { listOf } from "../../../shared/text/shorten.ts";
import { nearestWord } from "../../../shared/text/suggest.ts";
import { parseBytes, parseCount, parseDurationMs } from "../../../shared/text/quantity.ts";
import type { Place } from "../model.ts";
import { type Origin, quoted } from "../../yaml/source.ts";
import { placeOf } from "../findings.ts";
import type { Report } from "./report.ts";
import { asMapping, childOf, entriesOf, itemsOf, KIND_WORDS, type Tree } from "../../yaml/tree.ts";

const FLAGS = new Map([
  ...["true", "yes", "y", "on"].map((word) => [word, true] as const),
  ...["false", "no", "n", "off"].map((word) => [word, false] as const),
]);

/** The value of a key, or an entry of its list. It may be absent, and then reads as undefined or as empty. */
export class Value {
  readonly tree: Tree | undefined;
  readonly origin: Origin;
  /** The thing that the value belongs to, such as "web" or "volume data". It is empty at the top of the file. */
  readonly owner: string;
  /** The keys below the owner, such as "deploy.mode". */
  readonly key: string;
  readonly report: Report;
  #section: Section | undefined;
  readonly #inner: Value[] = [];

  constructor(
    tree: Tree | undefined,
    { key, origin, owner, report }: Pick<Value, "key" | "origin" | "owner" | "report">,
  ) {
    this.tree = tree?.kind === "null" ? undefined : tree;
    this.origin = tree?.origin ?? origin;
    this.owner = owner;
    this.key = key;
    this.report = report;
  }

  get isGiven(): boolean {
    return this.tree !== undefined;
  }
  get place(): Place {
    return placeOf(this.origin);
  }
  #said(message: string): string {
    return [this.owner, this.key, message].filter(Boolean).join(": ");
  }
  mistake(message: string): undefined {
    this.report.mistake(this.origin, this.#said(message));
  }
  remark(message: string): undefined {
    this.report.remark(this.place, this.#said(message));
  }
  /** Reports that Godwit does not support the value. */
  lose(why: string, instead = "it is left out"): undefined {
    this.report.loss(this.origin, this.key, this.#said(why), instead);
  }
  #expected(what: string): undefined {
    if (this.tree !== undefined) this.mistake(`expected ${what}, found ${KIND_WORDS[this.tree.kind]}`);
  }

  /** Makes a value whose unused keys are reported together with this one's. */
  child(tree: Tree | undefined, key = this.key, owner = this.owner): Value {
    const value = new Value(tree, { key, owner, origin: this.origin, report: this.report });
    if (value.isGiven) this.#inner.push(value);
    return value;
  }

  /** Runs `work`, and reports its GodwitError as a mistake in this value. */
  attempt<T>(work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof GodwitError)) throw error;
      return this.mistake(error.message);
    }
  }

  text(): string | undefined {
    return this.tree?.kind === "text" ? this.tree.text : this.#expected("a text");
  }
  /** Reports the value if it is missing. Always returns "", as a placeholder with which reading can continue. */
  required(): string {
    if (!this.isGiven) this.mistake('a value is missing; write "" for an empty one');
    return "";
  }
  /** An empty text counts as absent, because a variable that is not set leaves one. */
  parsed<T>(parse: (text: string) => T): T | undefined {
    const text = this.text();
    return text ? this.attempt(() => parse(text)) : undefined;
  }
  flag(): boolean | undefined {
    return this.parsed(
      (text) =>
        FLAGS.get(text.toLowerCase()) ?? this.mistake(`expected true or false, found ${quoted(text)}`),
    );
  }
  count(): number | undefined {
    return this.parsed((text) => parseCount(text, "number"));
  }
  bytes(): number | undefined {
    return this.parsed(parseBytes);
  }
  durationMs(): number | undefined {
    return this.parsed((text) => Math.min(parseDurationMs(text), 2 ** 32 - 1));
  }
  choice<T>(words: Readonly<Record<string, T>>): T | undefined {
    return this.parsed((text) =>
      Object.hasOwn(words, text)
        ? words[text]
        : this.mistake(`expected ${listOf(Object.keys(words))}, found ${quoted(text)}`),
    );
  }
  items(): Value[] {
    return itemsOf(this.tree).map((tree) => this.child(tree));
  }
  /** Reads a mapping whose keys the user chooses, or the list of NAME=VALUE that stands for it. */
  entries(): [string, Value][] {
    const mapping = this.tree && asMapping(this.tree);
    if (mapping?.kind !== "map") this.#expected("a mapping, or a list of texts");
    return entriesOf(mapping).map(([name, tree]) => [name, this.child(tree)]);
  }
  /** Reads one key of a mapping, without having its other keys reported as unused. */
  peek(key: string): Value {
    return this.child(childOf(this.tree, key), key);
  }
  /** Reads a mapping whose keys the specification names. */
  section(): Section {
    if (this.tree?.kind !== "map") this.#expected("a mapping");
    return (this.#section ??= new Section(this));
  }

  /** Reports the keys that were never read, including those of nested values. */
  finish(): void {
    this.#section?.finish();
    for (const value of this.#inner) value.finish();
  }
}

export class Section {
  readonly value: Value;
  readonly #asked = new Map<string, Value>();

  constructor(value: Value) {
    this.value = value;
  }

  get(key: string): Value {
    const { value } = this;
    const child =
      this.#asked.get(key) ??
      value.child(childOf(value.tree, key), value.key === "" ? key : `${value.key}.${key}`);
    this.#asked.set(key, child);
    return child;
  }

  within(key: string): Section {
    return this.get(key).section();
  }

  /** Accepts keys that make no difference in a cluster. */
  ignore(...keys: string[]): void {
    for (const key of keys) this.get(key);
  }

  /** Reports these keys as unsupported, unless their value is empty or one of `harmless`. */
  refuse(keys: readonly string[], why: string, harmless: readonly string[] = []): void {
    for (const value of keys.map((key) => this.get(key))) {
      const { tree } = value;
      const isEmpty = tree?.kind === "map" ? tree.entries.size === 0 : itemsOf(tree).length === 0;
      const isHarmless = tree?.kind === "text" && ["", ...harmless].includes(tree.text);
      if (!isEmpty && !isHarmless) value.lose(why);
    }
  }

  finish(): void {
    const known = [...this.#asked.keys()];
    for (const [key] of entriesOf(this.value.tree)) {
      if (this.#asked.has(key) || key.startsWith("x-")) continue;
      const nearest = nearestWord(key, known);
      this.get(key).lose(
        `Godwit does not know this key${nearest === undefined ? "" : ` (did you mean ${nearest}?)`}`,
      );
    }
  }
}
