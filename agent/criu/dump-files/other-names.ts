/** Tells agent/c/criu/corrections.c under which names CRIU is to dump files whose own names were removed. */

import { writeFileSync } from "node:fs";

import type { OtherNames } from "../../volumes/other-names.ts";
import { DumpRefused } from "../dump-refused.ts";

/** CRIU works in the folder of the dump, and finds the file there. It is not a part of the dump. */
export const OTHER_NAMES = "godwit-names";

/** @throws DumpRefused if a file has no name by which another host could open it */
export function noteOtherNames(imagesDir: string, { names, obstacle }: OtherNames): void {
  if (obstacle !== undefined) throw new DumpRefused(obstacle);
  if (names.length === 0) return;
  const entries = names.map(({ inode, link, path }) => `${inode} ${link}\0${path}\0`);
  writeFileSync(`${imagesDir}/${OTHER_NAMES}`, entries.join(""), { mode: 0o600 });
}
