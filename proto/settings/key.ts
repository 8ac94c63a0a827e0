/** Describes the keys of settings in files. */

import type { Fields, Plain } from "./plain.ts";
import { wordOf } from "./words.ts";

/**
 * The methods that settings need from the reader of a mapping (services/manifest). Each returns undefined when the key
 * is missing, or when its value is invalid and was reported. `expected` describes a valid value for that report.
 */
export interface KeyReader {
  has(key: string): boolean;
  report(key: string, message: string): void;
  require(key: string, what: string): void;
  text(key: string, expected: string): string | undefined;
  texts(key: string): string[] | undefined;
  textOrTexts(key: string, expected: string): string | string[] | undefined;
  assignments(key: string): Record<string, string> | undefined;
  flag(key: string): boolean | undefined;
  count(key: string, what: string, least: number, most: number): number | undefined;
  durationMs(key: string): number | undefined;
  choice<T extends string>(key: string, words: { readonly [word: string]: T }): T | undefined;
  bytes(key: string): number | undefined;
  cpuMillis(key: string): number | undefined;
  parsed<T>(key: string, expected: string, parse: (text: string) => T): T | undefined;
  parsedList<T>(
    key: string,
    expected: string,
    add: (text: string, before: readonly T[]) => T[],
  ): T[] | undefined;
  within<T>(key: string, expected: string, read: (map: KeyReader) => T): T | undefined;
  wordOrWithin<T>(
    key: string,
    expected: string,
    word: (text: string, mismatch: () => Error) => T,
    read: (map: KeyReader) => T,
  ): T | undefined;
}

export interface Key<V> {
  /** Names of the keys that hold this setting, usually one. */
  readonly names: readonly string[];
  readonly read: (map: KeyReader) => V | undefined;
  /** Returns the fields for the file, without those that have their default values. */
  readonly write: (value: V) => Fields;
}

export const key = <V>(
  name: string,
  read: (map: KeyReader, name: string) => NoInfer<V> | undefined,
  write: (value: V) => Plain | undefined,
): Key<V> => ({
  names: [name],
  read: (map) => read(map, name),
  write: (value) => ({ [name]: write(value) }),
});

/** @param usual This value is not written, and neither is one that has no word. */
export const choiceKey = <E extends string>(
  name: string,
  words: Readonly<Record<string, E>>,
  usual?: E,
): Key<E> =>
  key(
    name,
    (map) => map.choice(name, words),
    (value) => (value === usual ? undefined : wordOf(words, value)),
  );
