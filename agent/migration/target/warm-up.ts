/**
 * Warms up the JIT for the code that reads dumps, before the first dump arrives. V8 optimizes code only after thousands of runs,
 * which would otherwise happen during the blackout of a server with many mappings and files.
 */

import { setImmediate } from "node:timers/promises";

import { messageOf } from "../../criu/dump-files/edited-message.ts";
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

/** CRIU's vma_entry: start, end, offset, file, access, flags and status. */
function mappingAt(at: number): Uint8Array {
  const start = FIRST_ADDRESS + at * PAGE_BYTES;
  const values = [start, start + PAGE_BYTES, at * PAGE_BYTES, at, 3, at % 4 === 0 ? 0x22 : 2, 0x41, 2 ** 53];
  return messageOf(Object.fromEntries(values.map((value, index) => [index + 1, value])));
}

let hasRun = false;

export async function warmUpOnce(): Promise<void> {
  if (hasRun) return;
  hasRun = true;
  const memory = Buffer.from(messageOf({ 14: Array.from({ length: MAPPINGS }, (_, at) => mappingAt(at)) }));
  const regular = messageOf({ 1: 1, 2: 0, 3: 0, 6: "/lib/libc.so.6", 7: 1, 10: 0o100_755 });
  const file = Buffer.from(messageOf({ 1: 1, 2: 1, 3: regular }));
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
