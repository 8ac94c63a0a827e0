/**
 * Finds other hard links to open files on shared storage that were unlinked. For such a file CRIU would add a link on
 * the storage, and remove it again before the target can open it.
 */

import { basename, dirname } from "node:path";

import type { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { readMappings } from "../memory/mappings.ts";
import { statOf } from "../native/cached-status.ts";
import { fairTurns } from "../../shared/async/fair-turns.ts";
import { namesIn, readLink } from "../../shared/linux/proc.ts";
import { KEPT_BY_NFS, storagePathsOf } from "./shared-storage.ts";
import type { RemovedFile } from "./storage-main.ts";
import { askStorage } from "./storage-process.ts";

const DELETED = " (deleted)";

export interface OtherName {
  /** The path that the file's link in /proc shows. */
  readonly link: string;
  readonly inode: bigint;
  /** A path in the container that leads to the same file. */
  readonly path: string;
}

export interface OtherNames {
  readonly names: readonly OtherName[];
  /** Why another host could not open one of the files; undefined if it can open all. */
  readonly obstacle?: string;
}

/**
 * Looks at the open, mapped and executed files of these processes. A file without any name is left out, because
 * CRIU copies it.
 */
export async function findOtherNames(
  initPid: number,
  pids: readonly number[],
  mounts: readonly VolumeMount[],
): Promise<OtherNames> {
  const files = await removedFiles(pids, storagePathsOf(mounts));
  const found = files.length === 0 ? [] : await askStorage("names", { root: `/proc/${initPid}/root`, files });
  const names: OtherName[] = [];
  for (const [at, { link }] of files.entries()) {
    const other = found[at];
    if (other?.path === "")
      return {
        names: [],
        obstacle: `it has a removed file on shared storage open (${link.replace(DELETED, "")}), and no other name of it was found`,
      };
    if (other) names.push({ link, inode: BigInt(other.inode), path: other.path });
  }
  return { names };
}

/** Lists the removed files that may have another name, without touching the storage. */
async function removedFiles(
  pids: readonly number[],
  storagePaths: readonly string[],
): Promise<(RemovedFile & { readonly link: string })[]> {
  const files = new Map<string, RemovedFile & { readonly link: string }>();
  const turn = fairTurns();
  for (const pid of storagePaths.length === 0 ? [] : pids)
    for (const [place, link] of linksOf(pid)) {
      await turn();
      const isRenamed = KEPT_BY_NFS.test(basename(link));
      if (!link.endsWith(DELETED) && !isRenamed) continue;
      const top = storagePaths
        .filter((path) => link.startsWith(`${path}/`))
        .toSorted()
        .at(-1);
      const file = statOf(place);
      if (top !== undefined && file !== undefined && file.nlink > 0)
        files.set(`${file.ino} ${link}`, { link, place, isRenamed, folders: [dirname(link), top] });
    }
  return [...files.values()];
}

/** Yields the /proc links to a process's files, each with its target. */
export function* linksOf(pid: number): Generator<readonly [place: string, link: string]> {
  for (const descriptor of namesIn(`/proc/${pid}/fd`)) {
    const place = `/proc/${pid}/fd/${descriptor}`;
    yield [place, readLink(place)];
  }
  for (const part of readMappings(pid))
    for (const { end, name, start } of part) {
      if (!name.endsWith(DELETED) && !name.includes("/.nfs")) continue;
      const place = `/proc/${pid}/map_files/${start.toString(16)}-${end.toString(16)}`;
      yield [place, readLink(place)];
    }
}
