/** Reads, writes, updates, checks and shows a message by the table of its fields. */

import { sameValue } from "../../shared/same-value.ts";
import type { Flag, FlagOption, GivenFlags } from "./flag.ts";
import type { KeyReader } from "./key.ts";
import { inOrder } from "./order.ts";
import { compact, type Fields } from "./plain.ts";
import type { Change, Form, Member, Members, Rows, Table, Update } from "./setting.ts";

/** A table's type has checked each entry against its field, so the functions here need not know their types. */
type Entry = Member<unknown, unknown> & { readonly change?: Change };
const entriesOf = (table: object) => Object.entries(table) as [string, Entry][];
const formOf = (entry: Entry): Form<NonNullable<unknown>> => entry.joint ?? entry;
const fieldOf = (message: unknown, name: string) => (message as Record<string, NonNullable<unknown>>)[name];

/** Joins what each entry returns into one object. */
const gather = <T>(table: object, partOf: (entry: Entry, name: string) => object | undefined): T =>
  Object.assign({}, ...entriesOf(table).map(([name, entry]) => partOf(entry, name))) as T;

/** Returns the fields that a flag's or a key's value sets. */
function fieldsSetBy(value: unknown, { joint, none }: Entry, name: string): object | undefined {
  if (value === undefined) return undefined;
  return joint ? (value as object) : { [name]: value === none ? undefined : value };
}

export const optionsOf = <M>(table: Table<M>): FlagOption[] =>
  entriesOf(table).flatMap(([, entry]) => formOf(entry).flag?.options ?? []);
export const keyNamesOf = <M>(table: Table<M>): string[] =>
  entriesOf(table).flatMap(([, entry]) => formOf(entry).key?.names ?? []);

const build = <M>(table: Table<M>, valueOf: (form: ReturnType<typeof formOf>) => unknown): Partial<M> =>
  gather(table, (entry, name) => fieldsSetBy(valueOf(formOf(entry)) ?? formOf(entry).absent, entry, name));
export const fromFlags = <M>(table: Table<M>, given: GivenFlags): Partial<M> =>
  build(table, (form) => form.flag?.value(given));
/** Reads the keys in the order of the table, which is also their order in error messages. */
export const fromKeys = <M>(table: Table<M>, map: KeyReader): Partial<M> =>
  build(table, (form) => form.key?.read(map));

/** Returns all keys of the table. Those of settings that have their defaults are undefined. */
export function toKeys<M>(table: Table<M>, message: Partial<M>): Fields {
  const written = gather<Fields>(table, (entry, name) => {
    const value = entry.joint ? message : fieldOf(message, name);
    return value === undefined ? undefined : formOf(entry).key?.write(value);
  });
  return Object.fromEntries(inOrder("file", keyNamesOf(table), String).map((name) => [name, written[name]]));
}
/** Returns the keys of the settings that differ from their defaults; undefined if there are none. */
export const sectionOf = <M>(table: Table<M>, message: Partial<M> = {}): Fields | undefined =>
  compact(toKeys(table, message));

/** The flags of a table, for an entry of another table whose value is made from them. */
export const flagsOf = <M, V>(table: Table<M>, valueOf: (given: Partial<M>) => V | undefined): Flag<V> => ({
  options: optionsOf(table),
  value: (given) => valueOf(fromFlags(table, given)),
});

const replacingFlag = (entry: Entry) => (entry.change?.effect === "never" ? undefined : formOf(entry).flag);

export const updateOf = <M>(table: Table<M>): Update<M> => ({
  options: entriesOf(table).flatMap(([, entry]) => (entry.update ?? replacingFlag(entry))?.options ?? []),
  apply: (before, given) => ({
    ...before,
    ...gather<Partial<M>>(table, (entry, name) =>
      entry.update
        ? { [name]: entry.update.apply(fieldOf(before, name), given) }
        : fieldsSetBy(replacingFlag(entry)?.value(given), entry, name),
    ),
  }),
});

/** @throws GodwitError `invalid` for the first wrong field, in the order of the table */
export function checkFields<M>(table: Members<M>, message: M): void {
  for (const name in table) {
    const value = fieldOf(message, name);
    if (value !== undefined) (fieldOf(table, name) as Entry).check?.(value, message);
  }
}

/** Whether a field that the release before lacks has another value than its default. */
export const hasNewField = <M>(table: Members<M>, message: M, defaults: M): boolean =>
  entriesOf(table).some(([name, { isNew }]) => {
    const value = fieldOf(message, name);
    if (isNew === undefined || value === undefined || sameValue(value, fieldOf(defaults, name))) return false;
    return isNew === true || isNew(value);
  });

/** @param unset stands for an absent field; undefined leaves it out of the JSON */
export function jsonOf<M>(table: Members<M>, message: M, unset: null | undefined): Record<string, unknown> {
  const parts = gather<object>(table, ({ json }, name) => {
    const value = fieldOf(message, name);
    return json?.(value) ?? { [name]: value ?? unset };
  });
  return Object.fromEntries(inOrder("json", Object.entries(parts), ([name]) => name));
}

export const rowsOf = <M>(table: Members<M>, message: M): Rows =>
  gather(table, ({ rows }, name) => rows?.(fieldOf(message, name), message));

type KeyNote = [path: string, { meaning: string | undefined; options: readonly FlagOption[] }];

/** Returns what the reference says of each key, with the key's path. */
export const keyNotesOf = (table: object, outer: string): KeyNote[] =>
  entriesOf(table).flatMap(([, entry]): KeyNote[] => {
    const { flag, key, meaning, members } = formOf(entry);
    const paths = key?.names.map((name) => `${outer}.${name}`) ?? [];
    const [first = "", second] = paths;
    if (members && second) return keyNotesOf(members, outer);
    if (members) return [[first, { meaning, options: [] }], ...keyNotesOf(members, first)];
    return paths.map((path, at) => {
      // A setting with several keys has their flags in the same order.
      const options = (second ? flag?.options.slice(at, at + 1) : flag?.options) ?? [];
      const help = options[0]?.description.replace("; can be repeated", "");
      return [path, { meaning: meaning ?? help, options }];
    });
  });
