/** Writes CRIU's protobuf messages: new ones, and copies in which single fields are changed. Pure. */

import { BinaryWriter } from "@bufbuild/protobuf/wire";

import { Wire } from "./cursor.ts";
import { cursorIn } from "./image-entries.ts";

/** A list is a repeated field. */
export type FieldValue = number | bigint | string | Uint8Array | readonly FieldValue[];

/** Encodes a message from its fields, by their numbers. */
export function messageOf(fields: Readonly<Record<number, FieldValue>>): Uint8Array {
  const writer = new BinaryWriter();
  for (const [field, value] of Object.entries(fields)) write(writer, Number(field), value);
  return writer.finish();
}

/**
 * Returns a copy of the message with another value in one field. The second argument lists the field numbers that lead to it,
 * from the outermost message on.
 */
export function edited(
  message: Uint8Array,
  [field = 0, ...rest]: readonly number[],
  value: FieldValue,
): Uint8Array {
  const writer = new BinaryWriter();
  let former: Uint8Array = new Uint8Array(0);
  let keptFrom = 0;
  for (const cursor = cursorIn(message); cursor.at < cursor.end;) {
    const [start, tag] = [cursor.at, cursor.varint()];
    const isMeant = tag >>> 3 === field;
    if (isMeant && rest.length > 0) former = cursor.part();
    else cursor.skip(tag % 8);
    if (!isMeant) continue;
    writer.raw(message.subarray(keptFrom, start));
    keptFrom = cursor.at;
  }
  writer.raw(message.subarray(keptFrom));
  write(writer, field, rest.length > 0 ? edited(former, rest, value) : value);
  return writer.finish();
}

/** Returns a copy in which each message at the end of the path is changed. */
export function editedEach(
  message: Uint8Array,
  [field, ...rest]: readonly number[],
  change: (part: Uint8Array) => Uint8Array,
): Uint8Array {
  if (field === undefined) return change(message);
  const writer = new BinaryWriter();
  for (const cursor = cursorIn(message); cursor.at < cursor.end;) {
    const [start, tag] = [cursor.at, cursor.varint()];
    if (tag >>> 3 === field) write(writer, field, editedEach(cursor.part(), rest, change));
    else {
      cursor.skip(tag % 8);
      writer.raw(message.subarray(start, cursor.at));
    }
  }
  return writer.finish();
}

/** Gives the field a value unless it has one. */
export const withDefault = (message: Uint8Array, field: number, value: number): Uint8Array =>
  edited(message, [field], []).length < message.length ? message : edited(message, [field], value);

function write(writer: BinaryWriter, field: number, value: FieldValue): void {
  if (typeof value === "string") writer.tag(field, Wire.bytes).string(value);
  else if (typeof value !== "object") writer.tag(field, Wire.varint).uint64(value);
  else if (value instanceof Uint8Array) writer.tag(field, Wire.bytes).bytes(value);
  else for (const one of value) write(writer, field, one);
}
