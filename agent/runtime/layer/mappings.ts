/** Finds files that may change although their times do not. */

import { constants, lstatSync, readlinkSync } from "node:fs";
import { readFile } from "node:fs/promises";

import { statOf } from "../../native/cached-status.ts";
import { longTurns } from "../../native/fair-turns.ts";
import { listFolder } from "../../native/proc.ts";

/** A write sets the file's times when it begins. One that a slow disk has held up for longer than this is missed. */
const LONGEST_WRITE_MS = 60_000;

/**
 * Returns the files that a process maps shared and writable.
 *
 * A write through such a mapping does not change the times of the file until the kernel next cleans the page.
 * So compareLayers cannot tell whether the file has changed, and it must always be sent again with the final
 * pass.
 *
 * Takes the text of /proc/PID/maps (latin1). Paths are those of the process's mount namespace, relative and
 * as byte strings. Deleted files are left out, because CRIU dumps them.
 *
 * @param mayBecomeWritable is asked about read-only mappings, by their names in /proc/PID/map_files
 */
export function sharedWritableFiles(
  maps: string,
  mayBecomeWritable: (name: string) => boolean = () => false,
): string[] {
  const paths = new Set<string>();
  for (const line of maps.split("\n")) {
    const match = /^0*(\w+)-0*(\w+) (\S{3})s \S+ \S+ (\d+) +(\/.*)$/.exec(line);
    const [, start, end, flags = "", inode = "0", path = ""] = match ?? [];
    if (inode === "0" || path.endsWith(" (deleted)")) continue;
    if (flags[1] === "w" || mayBecomeWritable(`${start}-${end}`))
      paths.add(path.slice(1).replaceAll("\\012", "\n"));
  }
  return [...paths];
}

/** Returns these files for all of a container's processes. */
export async function findSharedWritableFiles(pids: Iterable<number>): Promise<string[]> {
  const paths = new Set<string>();
  for (const pid of pids) {
    const maps = (await readFile(`/proc/${pid}/maps`, "latin1").catch(ifGone)) ?? "";
    for (const path of sharedWritableFiles(maps, (name) =>
      isOpenForWriting(`/proc/${pid}/map_files/${name}`),
    ))
      paths.add(path);
  }
  return [...paths];
}

/** Returns the files to which a write may be under way, whose data can arrive after the file was read. */
export async function findFilesBeingWritten(pids: Iterable<number>): Promise<string[]> {
  const paths = new Set<string>();
  const turn = longTurns();
  for (const pid of pids)
    for (const descriptor of listFolder(`/proc/${pid}/fd`)) {
      await turn();
      const link = `/proc/${pid}/fd/${descriptor}`;
      try {
        const path = readlinkSync(link, "latin1");
        if (!path.startsWith("/") || !isOpenForWriting(link)) continue;
        const stats = statOf(link);
        if (stats?.kind === "file" && Date.now() - stats.ctimeMs < LONGEST_WRITE_MS) paths.add(path.slice(1));
      } catch (error) {
        ifGone(error);
      }
    }
  return [...paths];
}

/** The mode of a link in /proc shows how its file was opened. */
function isOpenForWriting(link: string): boolean {
  try {
    return (lstatSync(link).mode & constants.S_IWUSR) !== 0;
  } catch (error) {
    return ifGone(error) ?? false;
  }
}

/** A process or a descriptor that has gone meanwhile has no file. Other errors are thrown again. */
function ifGone(error: unknown): undefined {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== "ENOENT" && code !== "ESRCH" && code !== "EACCES") throw error;
  return undefined;
}
