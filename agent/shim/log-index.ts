/** Names and index of the files that make up a container's log. */

import { join } from "node:path";

import { readIfExists } from "../../shared/files/missing.ts";

export const CURRENT = "log.current";
export const PREVIOUS = "log.previous";
/** The next log.current, which a rotation is about to put in place. */
export const NEXT = "log.next";
export const INDEX = "log.json";

/** Content of log.json: at which offset of the container's whole log each of its files begins. */
export interface LogIndex {
  readonly files: readonly { readonly inode: number; readonly baseOffset: number }[];
}

const isLogFile = (value: unknown): value is LogIndex["files"][number] => {
  const { baseOffset, inode } = (value ?? {}) as Partial<Record<string, unknown>>;
  return Number.isSafeInteger(inode) && Number.isSafeInteger(baseOffset);
};

/** Parses log.json. Text that is no index, such as that of a missing file, counts as an index without files. */
export function parseIndex(text: string): LogIndex {
  try {
    const value = JSON.parse(text) as { readonly files?: unknown } | null;
    if (Array.isArray(value?.files)) return { files: value.files.filter(isLogFile) };
  } catch {
    // The file is put in place by a rename, so it is damaged only if the disk has lost a block.
  }
  return { files: [] };
}

export function readIndexSync(dir: string): LogIndex {
  return parseIndex(readIfExists(join(dir, INDEX)) ?? "{}");
}
