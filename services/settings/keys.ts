/** Keys of files of services whose values have a common form. */

import { key, type Key } from "./field.ts";
import { compact, durationText, unlessEmpty, unlessNone } from "./plain.ts";

/** @param expected Description of a valid value, for the error message. */
export const textKey = (name: string, expected: string): Key<string> =>
  key(name, (map) => map.text(name, expected), unlessEmpty);

/** Milliseconds, written as "1m30s". */
export const durationKey = (name: string): Key<number> =>
  key(name, (map) => map.durationMs(name), durationText);

/**
 * A list of texts.
 * @param add Parses a text and adds it to the earlier ones.
 */
export const listKey = <T>(
  name: string,
  expected: string,
  add: (text: string, before: readonly T[]) => T[],
  textOf: (item: T) => string,
): Key<T[]> =>
  key(
    name,
    (map) => map.parsedList(name, expected, add),
    (list) => unlessNone(list.map(textOf)),
  );

interface Assignments {
  [name: string]: string;
}
/** A mapping of names to texts. */
export const assignmentsKey = (name: string): Key<Assignments> =>
  key<Assignments>(name, (map) => map.assignments(name), compact);
