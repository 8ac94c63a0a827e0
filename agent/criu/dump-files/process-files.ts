/** Names the files of a dump that describe a single process. CRIU completes them before it goes on to the next one. */

import { existsSync, readFileSync } from "node:fs";

import { imageEntries, numberAt } from "./image-entries.ts";

/** ids-PID.img names a process's table of descriptors, and fdinfo-TABLE.img the file behind each descriptor. */
const TABLE = { magic: 0x5443_2030, field: 2 };
const FILE = { magic: 0x5621_3732, field: 1 };

export const isProcessFile = (name: string): boolean => /^(core|fdinfo|fs|ids|mm)-\d+\.img$/.test(name);

const numbersIn = (path: string, { field, magic }: typeof FILE): number[] =>
  Array.from(imageEntries(readFileSync(path), magic), (entry) => numberAt(entry, [field]) ?? 0);

/** A process without descriptors has no such file. */
function tableOf(imagesDir: string, pid: number): string[] {
  const name = `fdinfo-${numbersIn(`${imagesDir}/ids-${pid}.img`, TABLE)[0]}.img`;
  return existsSync(`${imagesDir}/${name}`) ? [name] : [];
}

/** Processes may share their table of descriptors. */
export const filesOfProcess = (imagesDir: string, pid: number): string[] => [
  ...["core", "fs", "ids", "mm"].map((kind) => `${kind}-${pid}.img`),
  ...tableOf(imagesDir, pid),
];

/** Returns the ids, in the dump's list of files, of those that a process has open. */
export const openFilesOf = (imagesDir: string, pid: number): number[] =>
  tableOf(imagesDir, pid).flatMap((name) => numbersIn(`${imagesDir}/${name}`, FILE));
