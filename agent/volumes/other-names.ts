/**
 * Finds names for open files on shared storage whose own name was removed. For such a file CRIU would add a
 * link to the storage, and remove it again before the target can open it.
 */

import type { BigIntStats } from "node:fs";
import { lstat, readdir, stat } from "node:fs/promises";
import { basename, dirname } from "node:path";

import type { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { readMappings } from "../memory/mappings.ts";
import { longTurns } from "../native/fair-turns.ts";
import { namesIn, readLink } from "../native/proc.ts";
import { mountedInside } from "../native/read-inside.ts";
import { storagePathsOf } from "./shared-storage.ts";

const DELETED = " (deleted)";
/** An NFS client renames an open file to this instead of removing it, until the file is closed on that host. */
const KEPT_BY_NFS = /^\.nfs[0-9a-f]{24}$/;
/** The search for one file ends after this many names. */
const MOST_NAMES = 10_000;

export interface OtherName {
  /** The link in /proc names the file by this path. */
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
  const storagePaths = storagePathsOf(mounts);
  const names = new Map<string, OtherName>();
  const turn = longTurns();
  for (const pid of storagePaths.length === 0 ? [] : pids)
    for (const [place, link] of linksOf(pid)) {
      await turn();
      if (!link.endsWith(DELETED) && !KEPT_BY_NFS.test(basename(link))) continue;
      const top = storagePaths
        .filter((path) => link.startsWith(`${path}/`))
        .toSorted()
        .at(-1);
      const file = top === undefined ? undefined : await stat(place, { bigint: true }).catch(() => undefined);
      if (top === undefined || file === undefined || file.nlink === 0n || names.has(`${file.ino} ${link}`))
        continue;
      const hasOther = link.endsWith(DELETED) || file.nlink > 1n;
      const path = hasOther ? await search(`/proc/${initPid}/root`, [dirname(link), top], file) : undefined;
      if (path === undefined)
        return {
          names: [],
          obstacle: `it has a removed file on shared storage open (${link.replace(DELETED, "")}), and no other name of it was found`,
        };
      names.set(`${file.ino} ${link}`, { link, inode: BigInt.asUintN(64, file.ino), path });
    }
  return { names: [...names.values()] };
}

/** Yields the links in /proc to a process's files, each with what it says. */
function* linksOf(pid: number): Generator<readonly [place: string, link: string]> {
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

/** Searches level by level, because the other name is usually next to the removed one. */
async function search(
  root: string,
  first: readonly string[],
  file: BigIntStats,
): Promise<string | undefined> {
  const folders = new Set(first); // grows during the loop
  let seen = 0;
  for (const folder of folders) {
    using opened = mountedInside(root, folder);
    if (opened === undefined) continue;
    for (const name of await readdir(opened.path).catch(() => [])) {
      if (++seen > MOST_NAMES) return undefined;
      const path = `${folder}/${name}`;
      const found = await lstat(`${opened.path}/${name}`, { bigint: true }).catch(() => undefined);
      if (found?.dev !== file.dev || KEPT_BY_NFS.test(name)) continue;
      if (found.ino === file.ino) return path;
      if (found.isDirectory()) folders.add(path);
    }
  }
  return undefined;
}
