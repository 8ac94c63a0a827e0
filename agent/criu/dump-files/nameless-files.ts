/** Finds the files of O_TMPFILE in a dump, for agent/c/criu/corrections/nameless-files.c. */

import { existsSync, readFileSync } from "node:fs";

import type { Entry } from "../plan.ts";
import { FILES_MAGIC, imageEntries, numberAt, REMAP_MAGIC, regularFileOf } from "./image-entries.ts";

/** Field numbers of CRIU's remap_file_path_entry, file_entry and reg_file_entry. */
const Remap = { file: 1, ghost: 2, type: 3 } as const;
const [FILE_ID, NAME] = [2, 6];
const GHOST = 1;
/** The kernel names an O_TMPFILE file after its inode number. */
const NAMELESS = /\/#\d+( \(deleted\))?$/;

export function namelessFiles(imagesDir: string): Entry[] {
  const remaps = `${imagesDir}/remap-fpath.img`;
  if (!existsSync(remaps)) return [];
  const ghosts = new Map(
    imageEntries(readFileSync(remaps), REMAP_MAGIC)
      .filter((remap) => numberAt(remap, [Remap.type]) === GHOST)
      .map((remap) => [numberAt(remap, [Remap.file]), numberAt(remap, [Remap.ghost])]),
  );
  const found = new Map<number, Entry>();
  for (const file of imageEntries(readFileSync(`${imagesDir}/files.img`), FILES_MAGIC)) {
    const ghost = ghosts.get(numberAt(file, [FILE_ID]));
    if (ghost === undefined || found.has(ghost)) continue;
    const name = Buffer.from(regularFileOf(file)?.bytes.get(NAME) ?? []);
    if (NAMELESS.test(name.toString("latin1")))
      found.set(ghost, { kind: "nameless", file: found.size, text: name.subarray(1) });
  }
  return [...found.values()];
}
