/** Finds the files that a process of a dump has open. */

import { existsSync, readFileSync } from "node:fs";

import { imageEntries, numberAt } from "./image-entries.ts";

/** ids-PID.img names a process's table of descriptors, and fdinfo-TABLE.img the file behind each descriptor. */
const TABLE = { magic: 0x5443_2030, field: 2 };
const FILE = { magic: 0x5621_3732, field: 1 };

const numbersIn = (path: string, { field, magic }: typeof FILE): number[] =>
  Array.from(imageEntries(readFileSync(path), magic), (entry) => numberAt(entry, [field]) ?? 0);

/** A process without descriptors has no such file. */
function tableOf(imagesDir: string, pid: number): string[] {
  const name = `fdinfo-${numbersIn(`${imagesDir}/ids-${pid}.img`, TABLE)[0]}.img`;
  return existsSync(`${imagesDir}/${name}`) ? [name] : [];
}

/** Returns the ids, in the dump's list of files, of those that a process has open. */
export const openFilesOf = (imagesDir: string, pid: number): number[] =>
  tableOf(imagesDir, pid).flatMap((name) => numbersIn(`${imagesDir}/${name}`, FILE));
