/** Stores what a host must know about its copy of a volume without mounting it. */

import { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";

export interface VolumeNotes {
  /** For people who look for files that were set aside. */
  readonly name: string;
  readonly generation: number;
  /** A restored control plane learns these two from here. Earlier versions have not written them. */
  readonly sizeBytes?: number;
  readonly copies?: number;
  /** Another host had the valid files when this one last heard of the volume. */
  readonly isCopy: boolean;
  /** No container has used the volume, so it still gets the files that the image has at its mount point. */
  readonly isUnused?: boolean;
  /** The place where it was last mounted for a container. */
  readonly mountedAt?: string;
  /** Since when the orders no longer name the volume. */
  readonly unlistedAtMs?: number | undefined;
}

export function readNotes(folder: string): VolumeNotes | undefined {
  try {
    return JSON.parse(readFileSync(`${folder}/notes.json`, "utf8")) as VolumeNotes;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** The notes survive a power cut when this returns. */
export function writeNotes(folder: string, notes: VolumeNotes): void {
  writeFileSync(`${folder}/notes.new`, JSON.stringify(notes), { mode: 0o600, flush: true });
  renameSync(`${folder}/notes.new`, `${folder}/notes.json`);
  const opened = openSync(folder, "r");
  try {
    fsyncSync(opened);
  } finally {
    closeSync(opened);
  }
}
