/** Corrects the open files and mounts of a dump that was just made, where CRIU would restore them wrongly or not at all. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";

import { withCgroupRoots } from "./cgroup-mounts.ts";
import { withoutSizesOf } from "./changing-sizes.ts";
import { keepTimersGoing } from "./files-image.ts";
import { openPinnedPrograms } from "./pinned-programs.ts";
import { openFilesOf } from "./process-files.ts";
import { orderSocketPairs } from "./socket-pairs.ts";
import { LXCFS_FILES } from "../../model/guest.ts";

/** Returns the pids that hold each file, by its id. */
function readHolders(imagesDir: string): Map<number, number[]> {
  const holders = new Map<number, number[]>();
  for (const name of readdirSync(imagesDir)) {
    const pid = Number(/^ids-(\d+)\.img$/.exec(name)?.[1] ?? 0);
    for (const id of pid === 0 ? [] : openFilesOf(imagesDir, pid)) {
      const pids = holders.get(id);
      if (pids === undefined) holders.set(id, [pid]);
      else pids.push(pid);
    }
  }
  return holders;
}

export function correctFiles(imagesDir: string, { isGuest }: { readonly isGuest: boolean }): void {
  const path = `${imagesDir}/files.img`;
  const dumped = readFileSync(path);
  const timers = keepTimersGoing(dumped);
  // The container is frozen, so the holders are read only if it has a pair of sockets.
  let holders: Map<number, number[]> | undefined;
  const ordered = orderSocketPairs(dumped, (id) => (holders ??= readHolders(imagesDir)).get(id) ?? []);
  const corrected = withoutSizesOf(isGuest ? openPinnedPrograms(ordered) : ordered, LXCFS_FILES);
  if (timers > 0 || corrected !== dumped) writeFileSync(path, corrected);
  for (const name of isGuest ? readdirSync(imagesDir) : [])
    if (name.startsWith("mountpoints-"))
      writeFileSync(`${imagesDir}/${name}`, withCgroupRoots(readFileSync(`${imagesDir}/${name}`)));
}
