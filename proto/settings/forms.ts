/** Makes the flags, keys and updates that several settings have in common. */

import { GodwitError } from "../../shared/error.ts";
import { parseDurationMs, parseSeconds } from "../../shared/text/quantity.ts";
import { bareFlag, camelName, type Flag, flag, type GivenFlags, listFlag } from "./flag.ts";
import { type Key, key } from "./key.ts";
import { compact, durationText, unlessEmpty, unlessNone } from "./plain.ts";
import type { Form, Table, Update } from "./setting.ts";
import { flagsOf, fromKeys, keyNamesOf, sectionOf, toKeys } from "./table.ts";
import type { Assignments } from "./parse/assignment.ts";

/** Marks a field that has no flag or key of its own. */
export const UNWRITTEN = { flag: undefined, key: undefined } as const;

/** Declares one flag and one key for several fields of a message. The other fields are UNWRITTEN. */
export const jointly = <M>(joint: Form<Partial<M>>) => ({ ...UNWRITTEN, joint });

export const toggleKey = (name: string): Key<boolean> =>
  key(
    name,
    (map) => map.flag(name) || undefined,
    (isOn) => isOn || undefined,
  );

/** The setting is off unless its flag or its key turns it on. */
export const toggle = (flags: string, help: string, name = camelName(flags)) => ({
  flag: bareFlag(flags, help, true),
  key: toggleKey(name),
});

/** The field is true if `--no-NAME` or `NAME: false` is given. */
export const optOut = (name: string, help: string) => ({
  flag: bareFlag(`--no-${name}`, help, true),
  key: key<boolean>(
    name,
    (map) => map.flag(name) === false,
    (isOff) => (isOff ? false : undefined),
  ),
});

/** @param expected describes a valid value, for the error in a file */
export const plainText = (flags: string, help: string, expected: string): Form<string> => ({
  flag: flag(flags, help, String),
  key: key(camelName(flags), (map, name) => map.text(name, expected), unlessEmpty),
});

/** Users write a duration such as "1m30s", and the field has milliseconds. */
export const inMs = (flags: string, help: string, name = camelName(flags)): Form<number> => ({
  flag: flag(flags, help, parseDurationMs),
  key: key(name, (map) => map.durationMs(name), durationText),
});

const wholeSeconds = (ms: number | undefined): number | undefined => ms && Math.ceil(ms / 1_000);
/** Like `inMs`, for a field of whole seconds. It rounds up. */
export const inSeconds = (flags: string, help: string): Form<number> => ({
  flag: flag(flags, help, parseSeconds),
  key: key(
    camelName(flags),
    (map, name) => wholeSeconds(map.durationMs(name)),
    (seconds) => durationText(seconds * 1_000),
  ),
});

/** The flag can be repeated, and the key takes a list of the same texts. */
export const list = <T>(
  [name, expected]: readonly [string, string],
  flags: string,
  help: string,
  parse: (text: string) => T,
  textOf: (item: T) => string = String,
) => ({
  flag: listFlag(flags, help, parse),
  key: key<T[]>(
    name,
    (map) => map.parsedList<T>(name, expected, (text, before) => [...before, parse(text)]),
    (items) => unlessNone(items.map(textOf)),
  ),
});

/** Shows a list in `inspect`: under `name` in its JSON, and in a row unless it is empty. */
export const shownAs = <T>(name: string, title: string, textOf: (item: T) => string, between = ", ") => ({
  json: (items: T[]) => ({ [name]: items.map(textOf) }),
  rows: (items: T[]) => ({ [title]: unlessEmpty(items.map(textOf).join(between)) }),
});

/** Declares a group whose keys are not nested in files, but are at the same level as those of other settings. */
export const flat = <M, V>(
  members: Table<M>,
  join: (given: Partial<M>) => V | undefined,
  split: (value: V) => M,
): Form<V> => ({
  members,
  flag: flagsOf(members, join),
  key: {
    names: keyNamesOf(members),
    read: (map) => join(fromKeys(members, map)),
    write: (value) => toKeys(members, split(value)),
  },
});

/** A group with only default values is left out, so that older clusters, which do not know it, accept the container. */
export function group<M>(members: Table<M>, type: { create(given: Partial<M>): M }): Form<M> {
  const unlessDefault = (given: Partial<M>): M | undefined => sectionOf(members, given) && type.create(given);
  return flat<M, M>(members, unlessDefault, (message) => message);
}

/** Only the API changes such a setting. */
export const NO_UPDATE = { options: [], apply: <V>(before: V): V => before };

/** `update` has this flag instead of that of `run`. */
export const replacedBy = <V>({ options, value }: Flag<V>): Update<V> => ({
  options,
  apply: (before, given) => value(given) ?? before,
});

/** In an update, `set` replaces the value and `unset` removes it. */
export const removable = <V>(set: Flag<V>, unset: Flag<true>): Update<V | undefined> => ({
  options: [...unset.options, ...set.options],
  apply: (before, given) => (unset.value(given) ? undefined : (set.value(given) ?? before)),
});

/** Removes the items with these ids. Then it adds the others, each of which replaces an item with the same id. */
export function merged<T>(
  what: string,
  idOf: (item: T) => string,
  before: readonly T[] = [],
  removed: readonly string[] = [],
  added: readonly T[] = [],
): T[] {
  const items = new Map(before.map((item) => [idOf(item), item]));
  for (const id of new Set(removed))
    if (!items.delete(id)) throw new GodwitError("not-found", `the container has no ${what} ${id}`);
  for (const item of added) items.set(idOf(item), item);
  return [...items.values()];
}

/** The setting maps names to texts, and an update changes single entries. */
export const assignments = (name: string, what: string, set: Flag<Assignments>, unset: Flag<string[]>) => ({
  flag: set,
  key: key<Assignments>(name, (map) => map.assignments(name), compact),
  update: {
    options: [...unset.options, ...set.options],
    apply: (before: Assignments, given: GivenFlags) => {
      const added = Object.entries(set.value(given) ?? {});
      return Object.fromEntries(
        merged(what, ([id]) => id, Object.entries(before), unset.value(given), added),
      );
    },
  },
});
