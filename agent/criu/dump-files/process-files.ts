/** Finds the files that a process of a dump has open. */

import { existsSync, readFileSync } from "node:fs";

import { imageEntries, numberAt } from "./image-entries.ts";

/** ids-PID.img names a process's table of descriptors, and fdinfo-TABLE.img the file behind each descriptor. */
const TABLE = { magic: 0x5443_2030, id: 2 };
const DESCRIPTOR = { magic: 0x5621_3732, file: 1, number: 4 };

/** A sibling of a crowd has no table, and neither has a process without descriptors. */
const entriesOf = (path: string, magic: number): Uint8Array[] =>
  existsSync(path) ? [...imageEntries(readFileSync(path), magic)] : [];

/** Returns a process's descriptors, each with the id of its file in the dump's list of files. */
export const descriptorsOf = (imagesDir: string, pid: number): { descriptor: number; file: number }[] =>
  entriesOf(`${imagesDir}/ids-${pid}.img`, TABLE.magic)
    .flatMap((table) => entriesOf(`${imagesDir}/fdinfo-${numberAt(table, [TABLE.id])}.img`, DESCRIPTOR.magic))
    .map((entry) => ({
      descriptor: numberAt(entry, [DESCRIPTOR.number]) ?? 0,
      file: numberAt(entry, [DESCRIPTOR.file]) ?? 0,
    }));

export const openFilesOf = (imagesDir: string, pid: number): number[] =>
  descriptorsOf(imagesDir, pid).map(({ file }) => file);
