/** The folders that hold a host's copies of volumes. Each contains a file system image and notes.json. */

import { mkdirSync, readdirSync, readFileSync, renameSync, statSync } from "node:fs";
import { dirname } from "node:path";

import { unlessMissing } from "../../shared/files/missing.ts";
import { DISK_FOLDER } from "../disks/quota-disk.ts";
import type { VolumeNotes } from "./volume-notes.ts";
import { replaceFileSync, syncFolderSync } from "../../shared/files/replace-file.ts";

export function makeFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

export const foldersIn = (parent: string): string[] => readdirSync(parent);

/** Nothing may be mounted below it. The new name survives a power cut when this returns. */
export function renameFolder(folder: string, to: string): void {
  renameSync(folder, to);
  syncFolderSync(dirname(to));
}

/** Returns how much of the host's disk the copy takes. */
export const bytesIn = (folder: string): number =>
  512 * (statSync(`${folder}/${DISK_FOLDER}/image`, { throwIfNoEntry: false })?.blocks ?? 0);

export function readNotes(folder: string): VolumeNotes | undefined {
  return unlessMissing(() => JSON.parse(readFileSync(`${folder}/notes.json`, "utf8")) as VolumeNotes);
}

/** The notes survive a power cut when this returns. */
export function writeNotes(folder: string, notes: VolumeNotes): void {
  replaceFileSync(`${folder}/notes.json`, JSON.stringify(notes), "synced");
}
