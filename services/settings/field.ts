/**
 * Describes a setting of containers once: its flag of `run`, its key in files of services, and its value in
 * the API. A table has such an entry for each field of a message. Pure.
 */

import { Option } from "commander";
import { GodwitError } from "../../shared/error.ts";
import type { MapReader } from "../manifest/reader.ts";
import { listOf } from "../text/words.ts";
import { keysInOrder } from "./order.ts";
import { compact, type Fields, type Plain } from "./plain.ts";

export interface Field<V> {
  /** The flags of `run` for this setting. Undefined means that there is none. */
  readonly flag: Flag<V> | undefined;
  /** The keys in files of services. Undefined means that services do not have this setting. */
  readonly key: Key<V> | undefined;
  /** The value when the flag or the key is left out. */
  readonly absent: V;
}

/** The compiler reports each field of M that has no entry. */
export type Table<M> = { readonly [F in keyof M]-?: Field<M[F]> };

/** Values of the given flags, as commander returns them. */
export type GivenFlags = Readonly<Record<string, unknown>>;

export interface Flag<V> {
  /** The options that make up this flag, usually one. */
  readonly options: readonly Option[];
  /** Returns undefined when the flag was not given. */
  readonly value: (given: GivenFlags) => V | undefined;
}

export interface Key<V> {
  /** Names of the keys that hold this setting, usually one. */
  readonly names: readonly string[];
  /** Returns undefined when the key is missing, or when its value is wrong and was reported. */
  readonly read: (map: MapReader) => V | undefined;
  /** Returns the fields for the file, without those that have their default values. */
  readonly write: (value: V) => Fields;
}

/** @param parse Converts the argument. If the flag is given several times, it also gets the value so far. */
export const flag = <V>(
  flags: string,
  help: string,
  parse: (text: string, before: V | undefined) => V,
): Flag<V> => {
  const option = new Option(flags, help).argParser(parse);
  return { options: [option], value: (given) => given[option.attributeName()] as V | undefined };
};

/** A flag without an argument, which stands for `value`. */
export const bareFlag = <V>(flags: string, help: string, value: V): Flag<V> => {
  const option = new Option(flags, help);
  // Commander stores `--no-NAME` as false under NAME.
  const stored = !option.negate;
  return {
    options: [option],
    value: (given) => (given[option.attributeName()] === stored ? value : undefined),
  };
};

/** Several flags of which one may be given. */
export const oneOf = <V>(...flags: readonly Flag<V>[]): Flag<V> => {
  const options = flags.flatMap((one) => one.options);
  return {
    options,
    value: (given) => {
      const values = flags.map((one) => one.value(given)).filter((value) => value !== undefined);
      const names = options.map(({ long }) => long ?? "");
      if (values.length > 1) throw new GodwitError("invalid", `give only one of ${listOf(names, "and")}`);
      return values[0];
    },
  };
};

export const key = <V>(
  name: string,
  read: (map: MapReader, name: string) => NoInfer<V> | undefined,
  write: (value: V) => Plain | undefined,
): Key<V> => ({
  names: [name],
  read: (map) => read(map, name),
  write: (value) => ({ [name]: write(value) }),
});

type AnyField = Field<unknown>;
const entriesOf = (table: object): [string, AnyField][] => Object.entries(table) as [string, AnyField][];
const build = <M>(table: Table<M>, valueOf: (field: AnyField) => unknown): M =>
  Object.fromEntries(entriesOf(table).map(([name, field]) => [name, valueOf(field) ?? field.absent])) as M;

export const optionsOf = <M>(table: Table<M>): Option[] =>
  entriesOf(table).flatMap(([, field]) => field.flag?.options ?? []);
export const keyNamesOf = <M>(table: Table<M>): string[] =>
  entriesOf(table).flatMap(([, field]) => field.key?.names ?? []);

export const fromFlags = <M>(table: Table<M>, given: GivenFlags): M =>
  build(table, (field) => field.flag?.value(given));
/** Reads the keys in the order of the table, in which messages name them. */
export const fromKeys = <M>(table: Table<M>, map: MapReader): M =>
  build(table, (field) => field.key?.read(map));
export const toKeys = <M>(table: Table<M>, message: M): Fields =>
  keysInOrder(
    Object.assign(
      {},
      ...entriesOf(table).map(([name, field]) => field.key?.write(message[name as keyof M])),
    ) as Fields,
  );

/** The flags of a table, for an entry of another table whose value is made from them. */
export const flagsOf = <M, V>(table: Table<M>, valueOf: (message: M) => V | undefined): Flag<V> => ({
  options: optionsOf(table),
  value: (given) => valueOf(fromFlags(table, given)),
});
/** Writes a table under one key. */
export const sectionOf = <M>(table: Table<M>, message: M): Fields | undefined =>
  compact(toKeys(table, message));

/** Describes a setting that is off unless its flag or the key `name` turns it on. */
export const toggle = (name: string, given: Flag<boolean>): Field<boolean> => ({
  flag: given,
  key: key<boolean>(
    name,
    (map) => map.flag(name),
    (isOn) => isOn || undefined,
  ),
  absent: false,
});

/** Like `toggle`, for a field that is absent when it is off. */
export const optionalToggle = (name: string, given: Flag<boolean>): Field<boolean | undefined> => ({
  flag: given,
  key: key<boolean | undefined>(
    name,
    (map) => map.flag(name) || undefined,
    (isOn) => isOn || undefined,
  ),
  absent: undefined,
});
