/** Lists the files and folders that a process holds, with the numbers by which programs recognize them. */

import { statOf } from "../../native/cached-status.ts";
import { namesIn, readLink } from "../../../shared/linux/proc.ts";

/** A device number and an inode number of 64 bits each, as they lie in memory. */
export const FILE_ID_BYTES = 16;
/** Stands for a process's working directory where a descriptor is expected, as AT_FDCWD does. */
export const WORKING_DIRECTORY = -100;

export interface HeldFile {
  /** The pid on the host. */
  readonly pid: number;
  readonly descriptor: number;
  /** The device number comes first. */
  readonly id: Buffer;
}

/** An address in a process's memory that holds the id of a file. */
export interface IdInMemory {
  readonly address: number;
  readonly file: HeldFile;
  readonly inodeFirst: boolean;
}

export const withInodeFirst = (id: Buffer): Buffer => Buffer.concat([id.subarray(8), id.subarray(0, 8)]);

/** Returns undefined if the descriptor is closed, or is neither a regular file nor a folder. */
export function heldFile(pid: number, descriptor: number): HeldFile | undefined {
  const link = `/proc/${pid}/${descriptor === WORKING_DIRECTORY ? "cwd" : `fd/${descriptor}`}`;
  if (!readLink(link).startsWith("/")) return undefined;
  const status = statOf(link);
  if (status?.kind !== "file" && status?.kind !== "folder") return undefined;
  return { pid, descriptor, id: Buffer.from(BigUint64Array.of(BigInt(status.dev), status.ino).buffer) };
}

/** @param step is awaited for each descriptor */
export async function openFilesOf(pid: number, step: () => Promise<void>): Promise<HeldFile[]> {
  const files: HeldFile[] = [];
  for (const name of namesIn(`/proc/${pid}/fd`)) {
    await step();
    const file = heldFile(pid, Number(name));
    if (file !== undefined) files.push(file);
  }
  return files;
}
