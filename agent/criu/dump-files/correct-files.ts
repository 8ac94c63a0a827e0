/** Corrects the open files and mounts of a dump that was just made, where CRIU would restore them wrongly or not at all. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";

import { LXCFS_FILES } from "../../runtime/container/lxcfs.ts";
import { withCgroupRoots } from "./cgroup-mounts.ts";
import { withoutSizesOf } from "./changing-sizes.ts";
import { keepTimersGoing } from "./files-image.ts";
import { fieldsOf, imageEntries } from "./image-entries.ts";
import { openPinnedPrograms } from "./pinned-programs.ts";
import { orderSocketPairs } from "./socket-pairs.ts";

/** ids-PID.img names a process's table of descriptors, and fdinfo-TABLE.img the file behind each descriptor. */
const TABLE = { magic: 0x5443_2030, field: 2 };
const FILE = { magic: 0x5621_3732, field: 1 };

/** Returns the pids that hold each file, by its id. */
function readHolders(imagesDir: string): Map<number, number[]> {
  const numbersIn = (name: string, { field, magic }: typeof FILE): number[] =>
    Array.from(
      imageEntries(readFileSync(`${imagesDir}/${name}`), magic),
      (entry) => fieldsOf(entry).numbers.get(field) ?? 0,
    );
  const names = new Set(readdirSync(imagesDir));
  const holders = new Map<number, number[]>();
  for (const name of names) {
    const pid = Number(/^ids-(\d+)\.img$/.exec(name)?.[1] ?? 0);
    const table = pid === 0 ? "" : `fdinfo-${numbersIn(name, TABLE)[0]}.img`;
    // A process without descriptors has no such file.
    for (const id of names.has(table) ? numbersIn(table, FILE) : []) {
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
