/**
 * Keeps CRIU from letting processes inherit their parents' mappings. CRIU does that only if both executables are the
 * same entry in the list of open files. So each family gets its own copy of that entry.
 */

import { existsSync, readFileSync } from "node:fs";

import { replaceFileSync } from "../../../shared/files/replace-file.ts";
import { edited } from "./edited-message.ts";
import { fieldsOf, FILES_MAGIC, imageEntries, imageOf, REMAP_MAGIC } from "./image-entries.ts";
import { MM_MAGIC } from "./pagemap-image.ts";

/** Field numbers in CRIU's mm_entry, file_entry, reg_file_entry and remap_file_path_entry. */
const Field = { program: 12, id: 2, regularFile: 3, regularId: 1, remapped: 1 } as const;

const numberIn = (entry: Uint8Array, field: number): number => fieldsOf(entry).numbers.get(field) ?? 0;

/** @param families pids inside the container; the processes of one family run the same program */
export function separateFamilies(imagesDir: string, families: readonly (readonly number[])[]): void {
  if (families.length === 0) return;
  const read = (name: string, magic: number): Uint8Array[] =>
    existsSync(`${imagesDir}/${name}`) ? [...imageEntries(readFileSync(`${imagesDir}/${name}`), magic)] : [];
  // The pager reads these files meanwhile, and must never see half of one.
  const write = (name: string, magic: number, entries: readonly Uint8Array[]): void => {
    if (entries.length > 0) replaceFileSync(`${imagesDir}/${name}`, imageOf(magic, entries), "volatile");
  };
  const files = new Map(read("files.img", FILES_MAGIC).map((entry) => [numberIn(entry, Field.id), entry]));
  // A program that was deleted has an entry here too.
  const remaps = read("remap-fpath.img", REMAP_MAGIC);
  const layouts = new Map<number, Uint8Array>();
  let id = files.keys().reduce((highest, one) => Math.max(highest, one), 0);
  for (const family of families) {
    id += 1;
    let program = 0;
    for (const pid of family)
      for (const layout of read(`mm-${pid}.img`, MM_MAGIC)) {
        program = numberIn(layout, Field.program);
        layouts.set(pid, edited(layout, [Field.program], id));
      }
    const file = edited(files.get(program) ?? new Uint8Array(0), [Field.id], id);
    files.set(id, edited(file, [Field.regularFile, Field.regularId], id));
    const remap = remaps.find((entry) => numberIn(entry, Field.remapped) === program);
    if (remap !== undefined) remaps.push(edited(remap, [Field.remapped], id));
  }
  // In this order the dump is valid after each step, should it have to be restored again after a crash.
  write("files.img", FILES_MAGIC, [...files.values()]);
  write("remap-fpath.img", REMAP_MAGIC, remaps);
  for (const [pid, layout] of layouts) write(`mm-${pid}.img`, MM_MAGIC, [layout]);
}
