/**
 * Does one task on shared storage: `storage-main.ts TASK`, with the request as JSON on standard input and a
 * StorageAnswer on standard output. It may block for ever; see storage-process.ts.
 */

import { type BigIntStats, existsSync, lstatSync, statSync } from "node:fs";
import { json } from "node:stream/consumers";

import { GodwitError } from "../../shared/error.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import { fileFactsAt } from "../native/files.ts";
import { listFolder } from "../../shared/linux/proc.ts";
import { folderOfStorage, mountedInside } from "../native/read-inside.ts";
import { bind, type Place } from "./bind.ts";
import { KEPT_BY_NFS } from "./shared-storage.ts";
import type { StorageAnswer } from "./storage-process.ts";

/** The search for one file ends after this many names. */
const MAX_NAMES = 10_000;

interface WantedFolder extends Place {
  readonly node: string;
  readonly root: string;
  readonly folder: string;
  readonly isReadOnly: boolean;
}

function mount({ folder, isReadOnly, node, root, ...place }: WantedFolder): void {
  // The folder is not created: if the storage is not mounted, the container would write to the host's own disk.
  using source = existsSync(root) ? folderOfStorage(root, folder) : undefined;
  if (source === undefined)
    throw new GodwitError("not-found", `there is no folder ${folder} in ${root} on ${node}`);
  bind(source.path, place, { isReadOnly, isRecursive: true });
}

export interface RemovedFile {
  /** The file's link in /proc. */
  readonly place: string;
  /** Whether an NFS client has silly-renamed the file. The temporary name counts as one of its links. */
  readonly isRenamed: boolean;
  /** Folders in the container at which the search for another name begins. */
  readonly folders: readonly string[];
}

function statusAt(path: string, stat: typeof lstatSync): BigIntStats | undefined {
  return orUndefined(() => stat(path, { bigint: true }));
}

/** Returns null for a file that needs no name, because it is closed or has none. The path is "" if none is found. */
function otherName(
  root: string,
  { folders, isRenamed, place }: RemovedFile,
): { inode: string; path: string } | null {
  const file = statusAt(place, statSync);
  if (file === undefined || file.nlink === 0n) return null;
  const path = isRenamed && file.nlink === 1n ? "" : search(root, folders, file);
  return { inode: `${BigInt.asUintN(64, file.ino)}`, path };
}

/** Searches breadth-first, because the other name is usually next to the removed one. */
function search(root: string, first: readonly string[], file: BigIntStats): string {
  const folders = new Set(first); // grows during the loop
  let seen = 0;
  for (const folder of folders) {
    using opened = mountedInside(root, folder);
    if (opened === undefined) continue;
    for (const name of listFolder(opened.path)) {
      if (++seen > MAX_NAMES) return "";
      const path = `${folder}/${name}`;
      const found = statusAt(`${opened.path}/${name}`, lstatSync);
      if (found?.dev !== file.dev || KEPT_BY_NFS.test(name)) continue;
      if (found.ino === file.ino) return path;
      if (found.isDirectory()) folders.add(path);
    }
  }
  return "";
}

const TASKS = {
  mount,
  names: ({ files, root }: { root: string; files: readonly RemovedFile[] }) =>
    files.map((file) => otherName(root, file)),
  facts: (paths: readonly string[]) => paths.map((path) => fileFactsAt(path) ?? null),
};
export type StorageTasks = typeof TASKS;

let answer: StorageAnswer<unknown>;
try {
  answer = { value: TASKS[process.argv[2] as keyof StorageTasks]((await json(process.stdin)) as never) };
} catch (error) {
  const { code, message } = GodwitError.from(error);
  answer = { code, message };
}
process.stdout.write(JSON.stringify(answer));
