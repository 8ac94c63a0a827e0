/**
 * Reads and writes CRIU's dump files: two magic numbers, then messages, each with a 32-bit length before it.
 * Pure.
 */

import { GodwitError } from "../../../shared/error.ts";
import { Cursor, LENIENT, Wire } from "./cursor.ts";

export const COMMON_MAGIC = 0x54564319;
/** Second magic number of the file that lists all open files. */
export const FILES_MAGIC = 0x56303138;
export const CORE_MAGIC = 0x5505_3847;
export const REMAP_MAGIC = 0x5913_3954;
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
  const all = [...entries];
  const image = Buffer.allocUnsafe(all.reduce((sum, entry) => sum + 4 + entry.byteLength, HEAD_BYTES));
  let at = image.writeUInt32LE(magic, image.writeUInt32LE(first));
  for (const entry of all) {
    image.set(entry, image.writeUInt32LE(entry.byteLength, at));
    at += 4 + entry.byteLength;
  }
  return image;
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

export const cursorIn = (message: Uint8Array): Cursor => new Cursor(message, LENIENT);

export function fieldsOf(message: Uint8Array): Fields {
  const numbers = new Map<number, number>();
  const bytes = new Map<number, Uint8Array>();
  for (const cursor = cursorIn(message); cursor.at < cursor.end;) {
    const tag = cursor.varint();
    if (tag % 8 === Wire.varint) numbers.set(tag >>> 3, cursor.varint());
    else if (tag % 8 === Wire.bytes) bytes.set(tag >>> 3, cursor.part());
    else cursor.skip(tag % 8);
  }
  return { numbers, bytes };
}

/** Returns a number in a message without decoding the other fields. The path leads to it from the outermost message. */
export const numberAt = (message: Uint8Array, path: readonly number[]): number | undefined =>
  cursorAt(message, path)?.varint();

/** Returns a cursor positioned just before the number at this path. */
export function cursorAt(message: Uint8Array, path: readonly number[]): Cursor | undefined {
  let cursor = cursorIn(message);
  for (let depth = 0; cursor.at < cursor.end;) {
    const tag = cursor.varint();
    const isLast = depth === path.length - 1;
    if (tag !== (path[depth] ?? 0) * 8 + (isLast ? Wire.varint : Wire.bytes)) cursor.skip(tag % 8);
    else if (isLast) return cursor;
    else [cursor, depth] = [cursor.inner(), depth + 1];
  }
  return undefined;
}

/** These are types of the entries in the list of open files (fdinfo.proto). */
export const FileType = {
  regular: 1,
  inetSocket: 4,
  unixSocket: 5,
  terminal: 11,
  timer: 17,
  memfd: 18,
} as const;

/** Checks an entry's type without decoding it. CRIU writes the type field first. */
export const isOfType = (entry: Uint8Array, type: number): boolean => entry[1] === type;

/** The field of an entry in the list of open files that describes a regular file (fdinfo.proto). */
export const REGULAR_FILE = 3;

/** Returns the fields of a regular file (regfile.proto), or undefined for an entry of another type. */
export function regularFileOf(entry: Uint8Array): Fields | undefined {
  const regular = isOfType(entry, FileType.regular) ? fieldsOf(entry).bytes.get(REGULAR_FILE) : undefined;
  return regular && fieldsOf(regular);
}
