/** Makes the mappings of a dump executable again that agent/c/criu/corrections/mappings.c has shown to CRIU as plain data. */

import { readFileSync, writeFileSync } from "node:fs";

import { edited, editedEach } from "./edited-message.ts";
import { fieldsOf, imageEntries, imageOf } from "./image-entries.ts";
import { MM_MAGIC } from "./pagemap-image.ts";
import { reported } from "../report.ts";

/** Field numbers of CRIU's mm_entry and vma_entry. */
const MAPPINGS = 14;
const Mapping = { start: 1, access: 5, status: 7 } as const;
const PROT_EXEC = 4;
const REGULAR = 1;

export function restoreHiddenCode(imagesDir: string): void {
  const lines = reported(imagesDir, "hidden");
  for (const [pid, ofProcess] of Map.groupBy(lines, (line) => parseInt(line, 10))) {
    const starts = new Set(ofProcess.map((line) => Number(line.split(" ")[1])));
    const path = `${imagesDir}/mm-${pid}.img`;
    const entries = imageEntries(readFileSync(path), MM_MAGIC).map((entry) =>
      editedEach(entry, [MAPPINGS], (mapping) => asCode(mapping, starts)),
    );
    writeFileSync(path, imageOf(MM_MAGIC, entries));
  }
}

function asCode(mapping: Uint8Array, starts: ReadonlySet<number>): Uint8Array {
  const { numbers } = fieldsOf(mapping);
  // The entry for the guard page itself has the same start, and is not a regular mapping.
  if (!starts.has(numbers.get(Mapping.start) ?? 0) || ((numbers.get(Mapping.status) ?? 0) & REGULAR) === 0)
    return mapping;
  return edited(mapping, [Mapping.access], (numbers.get(Mapping.access) ?? 0) | PROT_EXEC);
}
