/**
 * Reads and writes CRIU's dump files: two magic numbers, then messages, each with a 32-bit length before it.
 * Pure.
 */

import { GodwitError } from "../../../proto/contract/error.ts";

export const COMMON_MAGIC = 0x54564319;
/** Second magic number of the file that lists all open files. */
export const FILES_MAGIC = 0x56303138;
export const MEMFD_MAGIC = 0x4845_3499;
/** First magic number of files that CRIU keeps for itself and that are not part of a dump. */
export const SERVICE_MAGIC = 0x55105940;
const HEAD_BYTES = 8;

/** Yields views of the messages in a dump file; none when the file does not have these magic numbers. */
export function* imageEntries(image: Uint8Array, magic: number): Generator<Uint8Array> {
  const view = new DataView(image.buffer, image.byteOffset, image.byteLength);
  if (image.byteLength < HEAD_BYTES) return;
  if (view.getUint32(0, true) !== COMMON_MAGIC || view.getUint32(4, true) !== magic) return;
  for (let at = HEAD_BYTES; at + 4 <= image.byteLength;) {
    const length = view.getUint32(at, true);
    yield image.subarray(at + 4, at + 4 + length);
    at += 4 + length;
  }
}

/**
 * Runs `read` on the messages of a dump file. They may come from another host, so damaged ones are reported
 * as a `corrupt` error.
 */
export function readMessages<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new GodwitError("corrupt", "a file of CRIU's dump is damaged", { cause });
  }
}

export function imageOf(magic: number, entries: Iterable<Uint8Array>, first = COMMON_MAGIC): Buffer {
  const parts: Uint8Array[] = [words(first, magic)];
  for (const entry of entries) parts.push(words(entry.byteLength), entry);
  return Buffer.concat(parts);
}

/** Encodes 32-bit numbers. */
export function words(...values: number[]): Uint8Array {
  const bytes = Buffer.alloc(values.length * 4);
  values.forEach((value, index) => bytes.writeUInt32LE(value, index * 4));
  return bytes;
}

/**
 * Fields of a message that are numbers or have a length (messages and strings). The last value of each field
 * counts.
 */
export interface Fields {
  readonly numbers: ReadonlyMap<number, number>;
  readonly bytes: ReadonlyMap<number, Uint8Array>;
}

export function fieldsOf(message: Uint8Array): Fields {
  const numbers = new Map<number, number>();
  const bytes = new Map<number, Uint8Array>();
  eachField(message, (field, value) =>
    typeof value === "number" ? numbers.set(field, value) : bytes.set(field, value),
  );
  return { numbers, bytes };
}

/** Bytes of the wire types that have a fixed size. */
const FIXED_BYTES: Readonly<Record<number, number>> = { 1: 8, 5: 4 };

/**
 * Visits the fields that are numbers or have a length. A blackout reads tens of thousands, for which the reader of the protobuf
 * library is slow, because it makes bigints. Numbers above 2^53 are rounded.
 */
export function eachField(
  message: Uint8Array,
  visit: (field: number, value: number | Uint8Array) => unknown,
): void {
  let at = 0;
  const varint = (): number => {
    for (let value = 0, weight = 1; at < message.length && weight <= 2 ** 63; weight *= 128) {
      const byte = message[at++] ?? 0;
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
    throw new RangeError("a number does not end");
  };
  while (at < message.length) {
    const tag = varint();
    const length = tag % 8 === 0 ? 0 : tag % 8 === 2 ? varint() : (FIXED_BYTES[tag % 8] ?? Infinity);
    if ((at += length) > message.length) throw new RangeError("a field does not end");
    if (tag % 8 === 0) visit(tag >>> 3, varint());
    else if (tag % 8 === 2) visit(tag >>> 3, message.subarray(at - length, at));
  }
}
