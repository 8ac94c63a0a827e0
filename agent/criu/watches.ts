/** Finds the files that a container watches with inotify, and the paths by which CRIU can open them. */

import { basename, dirname } from "node:path";

import { fairTurns } from "../../shared/async/fair-turns.ts";
import type { WatchedFile } from "./dump-files/watched-files.ts";
import { statOf } from "../native/cached-status.ts";
import { listFolder, namesIn, readLink, readText } from "../../shared/linux/proc.ts";
import { folderInside } from "../native/read-inside.ts";

/** A file that a process watches with inotify, according to its fdinfo. */
export interface Watch {
  /** "device:inode" in decimal, as stat(2) reports them. */
  readonly file: string;
  /** The watch ends with its first event (IN_ONESHOT). CRIU does not restore that. */
  readonly once: boolean;
}

const IN_ONESHOT = 0x80000000;

/** Parses the text of /proc/PID/fdinfo/FD. Pure. */
export function parseWatches(fdinfo: string): Watch[] {
  const watches: Watch[] = [];
  for (const match of fdinfo.matchAll(
    /^inotify wd:\S+ ino:([0-9a-f]+) sdev:([0-9a-f]+) mask:([0-9a-f]+)/gm,
  )) {
    const [, inode = "", device = "", mask = ""] = match;
    watches.push({
      file: `${userDevice(parseInt(device, 16))}:${BigInt(`0x${inode}`)}`,
      once: (parseInt(mask, 16) & IN_ONESHOT) !== 0,
    });
  }
  return watches;
}

/**
 * Converts the kernel's internal device number (12 bits major, 20 bits minor) to the one that stat(2)
 * reports.
 */
function userDevice(device: number): number {
  const minor = device & 0xfffff;
  return ((device >>> 20) << 8) | (minor & 0xff) | ((minor & ~0xff) << 12);
}

/** Lists one inotify watch for each file that these processes watch. Any number of descriptors may show the same watches. */
export async function watchesOf(pids: Iterable<number>, signal: AbortSignal): Promise<Watch[]> {
  const [watches, turn] = [new Map<string, Watch>(), fairTurns(signal)];
  for (const pid of pids)
    for (const descriptor of listFolder(`/proc/${pid}/fd`)) {
      if (/^anon_inode:\[?inotify\]?$/.test(readLink(`/proc/${pid}/fd/${descriptor}`)))
        for (const watch of parseWatches(readText(`/proc/${pid}/fdinfo/${descriptor}`)))
          watches.set(watch.file, watch);
      await turn();
    }
  return [...watches.values()];
}

/** The search for watched files stops after this many files. A long path counts as several, for its memory. */
const MAX_FILES = 300_000;
const USUAL_PATH_BYTES = 256;

/**
 * Finds paths by which a container's watched files can be opened. CRIU cannot open the file handles of an
 * overlay, so it must be told where the files are. Paths are remembered for as long as they are right.
 */
export class WatchedPaths {
  readonly #known = new Map<string, string>();

  /** Number of files that the last search found. */
  get count(): number {
    return this.#known.size;
  }

  /** `missing` lists the watches whose files were not found. */
  async find(
    initPid: number,
    watches: readonly Watch[],
  ): Promise<{ readonly files: readonly WatchedFile[]; readonly missing: readonly Watch[] }> {
    const root = `/proc/${initPid}/root`;
    const device = String(statOf(root)?.dev);
    // Other file systems, such as /dev/shm, have file handles that can be opened.
    const wanted = new Set(
      watches.map(({ file }) => file).filter((file) => file.slice(0, file.indexOf(":")) === device),
    );
    const found = new Map<string, string>();
    for (const file of wanted) {
      const path = this.#known.get(file);
      if (path !== undefined && fileInside(root, path)?.file === file) found.set(file, path);
    }
    if (found.size < wanted.size) await search(root, device, wanted, found);
    this.#known.clear();
    for (const [file, path] of found) this.#known.set(file, path);
    return {
      files: Array.from(found, ([file, path]) => ({ file, path })),
      missing: watches.filter(({ file }) => wanted.has(file) && !found.has(file)),
    };
  }
}

/** Searches level by level, because watched files are rarely deep in the tree. */
async function search(
  root: string,
  device: string,
  wanted: ReadonlySet<string>,
  found: Map<string, string>,
): Promise<void> {
  const turn = fairTurns();
  let seen = 0;
  const folders = ["/."]; // grows during the loop
  const top = fileAt(`${root}/.`);
  if (top !== undefined && wanted.has(top.file)) found.set(top.file, "/.");
  for (const folder of folders) {
    const prefix = folder === "/." ? "" : folder;
    using opened = folderInside(root, folder);
    for (const name of opened === undefined ? [] : namesIn(opened.path)) {
      const path = `${prefix}/${name}`;
      seen += Math.ceil(path.length / USUAL_PATH_BYTES);
      if (seen > MAX_FILES) return;
      await turn();
      const entry = fileAt(`${opened?.path}/${name}`);
      if (entry === undefined || !entry.file.startsWith(`${device}:`)) continue;
      if (wanted.has(entry.file) && !found.has(entry.file)) found.set(entry.file, path);
      if (found.size === wanted.size) return;
      if (entry.isFolder) folders.push(path);
    }
  }
}

function fileInside(root: string, path: string): ReturnType<typeof fileAt> {
  using folder = folderInside(root, dirname(path));
  return folder === undefined ? undefined : fileAt(`${folder.path}/${basename(path)}`);
}

function fileAt(path: string): { readonly file: string; readonly isFolder: boolean } | undefined {
  const found = statOf(path, { follows: false });
  return found && { file: `${found.dev}:${found.ino}`, isFolder: found.kind === "folder" };
}
