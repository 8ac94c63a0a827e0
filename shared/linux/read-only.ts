/** Asks the kernel whether a file system can be written to. */

import { accessSync, constants, lstatSync } from "node:fs";

/** Returns whether the file system that has this folder refuses all writing. */
export function isReadOnly(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return isShutDown(folder);
  } catch (error) {
    return ["EROFS", "EIO"].includes((error as NodeJS.ErrnoException).code ?? "");
  }
}

/** After an I/O error in its metadata, XFS fails every call with EIO until it is mounted again. */
export function isShutDown(folder: string): boolean {
  try {
    lstatSync(folder, { throwIfNoEntry: false });
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EIO";
  }
}
