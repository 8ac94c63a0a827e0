/**
 * Reads protobuf messages of which every field must be known. A dump is read twice, here and by CRIU, and
 * both must understand the same. So anything that two readers could interpret differently is refused, such as
 * a repeated field, a number that is too large for its type, or a string with a zero byte. Pure.
 */

import { Cursor, Wire } from "../../criu/dump-files/cursor.ts";
import { refuse as refuseIt } from "../refusal.ts";

const refuse = (what: string): never => refuseIt(`a message with ${what}`);

const TWO_32 = 2 ** 32;
const NONE = Object.freeze([]);

interface Field<T, Many extends boolean = false> {
  readonly number: number;
  readonly wire: number;
  readonly isMany: Many;
  readonly read: (cursor: Cursor) => T;
}

type Fields = Readonly<Record<string, Field<unknown, boolean>>>;
type Value<F> =
  F extends Field<infer T, infer Many> ? (Many extends true ? readonly T[] : T | undefined) : never;
/** The content of a message. Lists may be empty, and everything else may be absent. */
type Content<F extends Fields> = { readonly [Name in keyof F]: Value<F[Name]> };

export interface Message<T> {
  readonly read: (cursor: Cursor) => T;
}
export type ContentOf<M> = M extends Message<infer T> ? T : never;

const field =
  <T>(wire: number, read: (cursor: Cursor) => T) =>
  (number: number): Field<T> => ({ number, wire, isMany: false, read });

export const uint32 = field(Wire.varint, (cursor) => {
  const value = cursor.varint();
  return value < TWO_32 ? value : refuse("a number beyond 32 bits");
});
/** A number that is rounded above 2^53. */
export const uint64 = field(Wire.varint, (cursor) => cursor.varint());
export const sint32 = field(Wire.varint, (cursor) => {
  const value = cursor.varint();
  if (value >= TWO_32) refuse("a number beyond 32 bits");
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
});
/** A string in which each byte is one character, as in a path. */
export const text = field(Wire.bytes, (cursor) => {
  const { at, bytes, end } = cursor.inner();
  const value = Buffer.from(bytes.buffer, bytes.byteOffset + at, end - at).toString("latin1");
  return value.includes("\0") ? refuse("a zero byte in a string") : value;
});
export const bytes = field(Wire.bytes, (cursor) => cursor.part());
export const inside = <T>(number: number, { read }: Message<T>): Field<T> => ({
  number,
  wire: Wire.bytes,
  isMany: false,
  read: (cursor) => read(cursor.inner()),
});
export const many = <T>(one: Field<T>): Field<T, true> => ({ ...one, isMany: true });

/** @param harmless numbers of fields that are known but not checked: whatever they say concerns only the container */
export function message<F extends Fields>(fields: F, harmless: readonly number[] = []): Message<Content<F>> {
  const names = Object.keys(fields);
  const byNumber: ({ readonly name: string; readonly bit: number } & Field<unknown, boolean>)[] = [];
  for (const [index, name] of names.entries()) {
    const described = fields[name];
    if (described !== undefined) byNumber[described.number] = { ...described, name, bit: 1 << index };
  }
  const known = new Set(harmless);
  // Copying this object is several times as fast as adding its properties one by one.
  const blank = Object.fromEntries(
    names.map((name) => [name, fields[name]?.isMany === true ? NONE : undefined]),
  );
  return {
    read: (cursor) => {
      const content: Record<string, unknown> = { ...blank };
      let seen = 0;
      while (cursor.at < cursor.end) {
        const tag = cursor.varint();
        const number = Math.floor(tag / 8);
        const wire = tag % 8;
        const described = byNumber[number];
        if (described === undefined) {
          skip(cursor, number, wire, known);
        } else if (described.isMany) {
          if (content[described.name] === NONE) content[described.name] = [];
          const list = content[described.name] as unknown[];
          if (wire === described.wire) list.push(described.read(cursor));
          else if (wire === Wire.bytes) readPacked(cursor.inner(), described, list);
          else refuse(`the field ${number} as another type`);
        } else {
          if (wire !== described.wire) refuse(`the field ${number} as another type`);
          if ((seen & described.bit) !== 0) refuse(`the field ${number} twice`);
          seen |= described.bit;
          content[described.name] = described.read(cursor);
        }
      }
      return content as Content<F>;
    },
  };
}

function skip(cursor: Cursor, number: number, wire: number, harmless: ReadonlySet<number>): void {
  if (!harmless.has(number) && !cursor.reader.passesUnknown)
    refuse(`the field ${number}, which this version of Godwit does not know`);
  cursor.skip(wire);
}

/**
 * Works like `message` for one whose first fields are numbers of these widths, and is several times as fast.
 * @param make gets the values by the numbers of their fields
 */
export function numbers<T>(
  bits: readonly (32 | 64)[],
  harmless: readonly number[],
  make: (values: readonly (number | undefined)[]) => T,
): Message<T> {
  const known = new Set(harmless);
  const values = Array.from<number | undefined>({ length: bits.length + 1 });
  return {
    read: (cursor) => {
      values.fill(undefined);
      while (cursor.at < cursor.end) {
        const tag = cursor.varint();
        const number = Math.floor(tag / 8);
        const wire = tag % 8;
        if (number < 1 || number > bits.length) skip(cursor, number, wire, known);
        else if (wire !== Wire.varint) refuse(`the field ${number} as another type`);
        else if (values[number] !== undefined) refuse(`the field ${number} twice`);
        else if ((values[number] = cursor.varint()) >= TWO_32 && bits[number - 1] === 32)
          refuse("a number beyond 32 bits");
      }
      return make(values);
    },
  };
}

function readPacked(packed: Cursor, { read }: Field<unknown, boolean>, list: unknown[]): void {
  while (packed.at < packed.end) list.push(read(packed));
}

/** Reads a message that takes up the whole of `content`. */
export const readMessage = <T>({ read }: Message<T>, content: Uint8Array, passesUnknown = false): T =>
  read(new Cursor(content, { fail: refuse, passesUnknown }));
