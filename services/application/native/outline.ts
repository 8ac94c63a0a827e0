/** Describes every key of files, by noting what the real readers ask for. Pure. */

import { MapReader } from "../../manifest/reader.ts";
import { Source } from "../../yaml/source.ts";
import { MEANINGS } from "./meanings.ts";
import { SETTINGS } from "../../../proto/settings/all.ts";
import { keyNotesOf } from "../../../proto/settings/table.ts";

export type Schema = Readonly<Record<string, unknown>>;

/** In a mapping whose keys are chosen by the user, this key stands for each of them. */
export const ANY_NAME = "*";

export interface Key {
  readonly name: string;
  /** A path looks like "update.batch", "spread[].over" or "volumes.*.size". */
  readonly path: string;
  /** Errors describe a valid value with these words. */
  readonly expected: string;
  /** The schema of a mapping, or of a list of mappings, lacks their keys. */
  readonly schema: Schema;
  readonly inner: Outline | undefined;
}

export interface Outline {
  readonly keys: readonly Key[];
  readonly required: readonly string[];
}

/** The reader takes a scalar as it is written, so that 8080 and true are texts too. */
const TEXT = { type: ["string", "number", "boolean"] };
const TEXTS = { type: "array", items: TEXT };

/** Reads an empty mapping, and notes each key that is asked for, also those of nested mappings. */
class Recorder extends MapReader {
  readonly #keys: Key[] = [];
  readonly #required: string[] = [];
  readonly #prefix: string;
  #schema: Schema = TEXT;

  constructor(prefix: string) {
    super({ kind: "map", entries: new Map(), origin: { file: new Source("", ""), offset: 0 } });
    this.#prefix = prefix;
  }

  outline(read: (map: MapReader) => unknown): Outline {
    read(this);
    return { keys: this.#keys, required: this.#required };
  }

  /** All reading methods call this one. Those that expect something other than a text set `#schema` first. */
  override value(name: string, expected: string, _?: unknown, inner?: Outline): undefined {
    this.#keys.push({ name, path: `${this.#prefix}${name}`, expected, schema: this.#schema, inner });
    this.#schema = TEXT;
  }
  override keys(): string[] {
    return this.#keys.length === 0 ? [ANY_NAME] : [];
  }
  override require(key: string): void {
    // A health check may have tcp or http instead.
    if (!`${this.#prefix}${key}`.endsWith("health.command")) this.#required.push(key);
  }
  override count(key: string, _: string, minimum = 0, maximum?: number): undefined {
    this.#schema = { type: ["integer", "string"], pattern: "^[0-9]+$", minimum, maximum };
    this.value(key, `a whole number from ${minimum}${maximum === undefined ? "" : ` to ${maximum}`}`);
  }
  override flag(key: string): undefined {
    this.#schema = { type: "boolean" };
    super.flag(key);
  }
  override durationMs(key: string): undefined {
    // The only valid number without a unit is 0.
    this.#schema = { type: ["string", "integer"], maximum: 0 };
    super.durationMs(key);
  }
  override choice<T extends string>(key: string, words: { readonly [word: string]: T }): undefined {
    this.#schema = { enum: Object.keys(words) };
    super.choice(key, words);
  }
  override texts(key: string, expected?: string): undefined {
    this.#schema = TEXTS;
    super.texts(key, expected);
  }
  override parsedList(key: string, expected: string): undefined {
    this.texts(key, expected.startsWith("a list") ? expected : `a list, in which each item is ${expected}`);
  }
  override textOrTexts(key: string, expected: string): undefined {
    this.#schema = { ...TEXTS, type: [...TEXT.type, "array"] };
    this.value(key, expected);
  }
  override assignments(key: string): undefined {
    this.#schema = { type: "object", additionalProperties: TEXT };
    super.assignments(key);
  }
  #nested(
    key: string,
    expected: string,
    type: string | string[],
    read: (map: MapReader) => unknown,
  ): undefined {
    const inner = new Recorder(`${this.#prefix}${key}${type === "array" ? "[]" : ""}.`).outline(read);
    this.#schema = { type };
    this.value(key, expected, undefined, inner);
  }
  override within<T>(key: string, _: string, read: (map: MapReader) => T): undefined {
    this.#nested(key, "a mapping", "object", read);
  }
  override withinOrEmpty<T>(key: string, _: string, read: (map: MapReader) => T): undefined {
    this.#nested(key, "a mapping", ["object", "null"], read);
  }
  override wordOrWithin<T>(key: string, _: string, __: unknown, read: (map: MapReader) => T): undefined {
    this.#nested(key, "a word or a mapping", ["object", "string"], read);
  }
  override each<T>(key: string, expected: string, read: (map: MapReader) => T): undefined {
    this.#nested(key, expected, "array", read);
  }
}

export const outlineOf = (read: (map: MapReader) => unknown): Outline => new Recorder("").outline(read);

/** Lists each key before the keys within it. */
export const allKeysOf = ({ keys }: Outline): Key[] =>
  keys.flatMap((key) => [key, ...(key.inner === undefined ? [] : allKeysOf(key.inner))]);

export const SETTING_NOTES = new Map(keyNotesOf(SETTINGS, "container"));

export function meaningOf({ path }: Key): string | undefined {
  const own = path.replace(/^services\.\*\.|^jobs\.\*\.(?=build)/, "");
  return MEANINGS[own] ?? SETTING_NOTES.get(own)?.meaning;
}
