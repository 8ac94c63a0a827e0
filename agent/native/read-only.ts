/** Asks the kernel whether a file system can be written to. */

import { accessSync, constants } from "node:fs";

/** Returns whether the file system that has this folder refuses all writing. */
export function isReadOnly(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return false;
  } catch (error) {
    return ["EROFS", "EIO"].includes((error as NodeJS.ErrnoException).code ?? "");
  }
}
