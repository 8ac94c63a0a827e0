/** Works with files that need not exist. Every other error, such as that of a failing disk, is thrown. */

import { readFileSync } from "node:fs";

/** Meant for the `catch` of a promise. */
export function ignoreMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
}

/** Returns the result of synchronous work, or undefined if its file does not exist. */
export function unlessMissing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    return ignoreMissing(error);
  }
}

export const readIfExists = (path: string): string | undefined =>
  unlessMissing(() => readFileSync(path, "utf8"));
