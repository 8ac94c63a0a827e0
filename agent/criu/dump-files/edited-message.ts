/** Changes single fields of protobuf messages and leaves all others as they are. Pure. */

import { BinaryWriter } from "@bufbuild/protobuf/wire";

import { cursorIn } from "./image-entries.ts";

export type FieldValue = number | string | Uint8Array | readonly number[];

/**
 * Returns a copy of the message with another value in one field.
 * @param path Field numbers that lead to the field, from the outermost message on.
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
  const values = rest.length > 0 ? [edited(former, rest, value)] : isList(value) ? value : [value];
  for (const one of values)
    if (typeof one === "number") writer.tag(field, 0).uint64(one);
    else if (typeof one === "string") writer.tag(field, 2).string(one);
    else writer.tag(field, 2).bytes(one);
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
    if (tag >>> 3 === field) writer.tag(field, 2).bytes(editedEach(cursor.part(), rest, change));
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

const isList = (value: FieldValue): value is readonly number[] => Array.isArray(value);
