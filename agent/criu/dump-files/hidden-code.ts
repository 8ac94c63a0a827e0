/** Makes the mappings of a dump executable again that agent/c/criu/guarded-code.c has shown to CRIU as plain data. */

import { readFileSync, writeFileSync } from "node:fs";

import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";

import { innerId, readText } from "../../../shared/linux/proc.ts";
import { edited } from "./edited-message.ts";
import { fieldsOf, imageEntries, imageOf } from "./image-entries.ts";
import { MM_MAGIC } from "./pagemap-image.ts";

/** Field numbers of CRIU's mm_entry and vma_entry. */
const MAPPINGS = 14;
const Mapping = { start: 1, access: 5, status: 7 } as const;
const PROT_EXEC = 4;
const REGULAR = 1;

/** The file has a line "PID START" for each mapping. Like CRIU's logs, it is not part of the dump. */
export const hiddenCodeFile = (imagesDir: string): string => `${imagesDir}/hidden-code.log`;

/** The dumped processes must still exist. */
export function restoreHiddenCode(imagesDir: string): void {
  const lines = readText(hiddenCodeFile(imagesDir)).split("\n").filter(Boolean);
  for (const [pid, ofProcess] of Map.groupBy(lines, (line) => parseInt(line, 10))) {
    const starts = new Set(ofProcess.map((line) => Number(line.split(" ")[1])));
    const path = `${imagesDir}/mm-${innerId(pid, pid)}.img`;
    const entries = imageEntries(readFileSync(path), MM_MAGIC).map((entry) => withCodeAt(entry, starts));
    writeFileSync(path, imageOf(MM_MAGIC, entries));
  }
}

function withCodeAt(memory: Uint8Array, starts: ReadonlySet<number>): Uint8Array {
  const [reader, writer] = [new BinaryReader(memory), new BinaryWriter()];
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    writer.tag(field, wireType);
    if (field === MAPPINGS) writer.bytes(asCode(reader.bytes(), starts));
    else writer.raw(reader.skip(wireType));
  }
  return writer.finish();
}

function asCode(mapping: Uint8Array, starts: ReadonlySet<number>): Uint8Array {
  const { numbers } = fieldsOf(mapping);
  // The entry for the guard page itself has the same start, and is not a regular mapping.
  if (!starts.has(numbers.get(Mapping.start) ?? 0) || ((numbers.get(Mapping.status) ?? 0) & REGULAR) === 0)
    return mapping;
  return edited(mapping, [Mapping.access], (numbers.get(Mapping.access) ?? 0) | PROT_EXEC);
}
