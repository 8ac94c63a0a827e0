/**
 * Runs the target's readers of a dump before the first one arrives. Node compiles code only when it has run thousands of times,
 * which a server's mappings and files would otherwise bring about during its blackout.
 */

import { setImmediate } from "node:timers/promises";

import { BinaryWriter } from "@bufbuild/protobuf/wire";

import { Wire } from "../../criu/dump-files/cursor.ts";
import { fieldsOf, imageOf } from "../../criu/dump-files/image-entries.ts";
import { lazyRanges, MM_MAGIC } from "../../criu/dump-files/pagemap-image.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { fileFactsAt } from "../../native/files.ts";
import { Memory, OpenFile } from "../admission/criu-messages.ts";
import { readMessage } from "../admission/strict-message.ts";

const PROCESSES = 40;
const MAPPINGS = 120;
const FILES = 30;
/** V8 compiles different code for such large numbers than for small ones. */
const FIRST_ADDRESS = 0x7f00_0000_0000;

/** Encodes a message from its fields, by their numbers. */
function encoded(fields: Iterable<readonly [number | string, number | Uint8Array]>): Uint8Array {
  const writer = new BinaryWriter();
  for (const [field, value] of fields)
    if (typeof value === "number") writer.tag(Number(field), Wire.varint).uint64(value);
    else writer.tag(Number(field), Wire.bytes).bytes(value);
  return writer.finish();
}

/** CRIU's vma_entry: start, end, offset, file, access, flags and status. */
function mappingAt(at: number): Uint8Array {
  const start = FIRST_ADDRESS + at * PAGE_BYTES;
  const values = [start, start + PAGE_BYTES, at * PAGE_BYTES, at, 3, at % 4 === 0 ? 0x22 : 2, 0x41, 2 ** 53];
  return encoded(values.map((value, index) => [index + 1, value]));
}

let hasRun = false;

export async function warmUpOnce(): Promise<void> {
  if (hasRun) return;
  hasRun = true;
  const memory = Buffer.from(encoded(Array.from({ length: MAPPINGS }, (_, at) => [14, mappingAt(at)])));
  const regular = encoded(
    Object.entries({ 1: 1, 2: 0, 3: 0, 6: Buffer.from("/lib/libc.so.6"), 7: 1, 10: 0o100_755 }),
  );
  const file = Buffer.from(encoded(Object.entries({ 1: 1, 2: 1, 3: regular })));
  for (let process = 0; process < PROCESSES; process += 1) {
    readMessage(Memory, memory);
    lazyRanges(imageOf(MM_MAGIC, [memory]));
    for (let at = 0; at < FILES; at += 1) {
      readMessage(OpenFile, file);
      fieldsOf(file);
    }
    fileFactsAt("/");
    await setImmediate();
  }
}
