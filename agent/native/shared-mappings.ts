/** Finds the shared mappings of files, which are few among a process's hundreds. */

import { closeSync, openSync } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";
import { readText } from "../../shared/linux/proc.ts";

const ioctl = koffi.load(null).func("int ioctl(int fd, unsigned long request, void *argument)");

/** With this ioctl (Linux 6.11), the kernel need not format the paths of all the other mappings. */
const PROCMAP_QUERY = 0xc068_6611;
const QUERY_WORDS = 13;
const Word = { size: 0, flags: 1, address: 2, start: 3, end: 4 } as const;
const NEXT_SHARED_FILE = 0x08n | 0x10n | 0x20n;

/** Returns the /proc/PID/map_files names of the shared file mappings in the text of /proc/PID/maps. Pure. */
export const sharedMappingsIn = (maps: string): string[] =>
  [...maps.matchAll(/^0*(\w+)-0*(\w+) \S{3}s \S+ \S+ [1-9]\d* +\//gm)].map(
    ([, start, end]) => `${start}-${end}`,
  );

function query(pid: number, maps: number): string[] {
  const names = [];
  const words = new BigUint64Array(QUERY_WORDS);
  words[Word.size] = BigInt(words.byteLength);
  words[Word.flags] = NEXT_SHARED_FILE;
  while (ioctl(maps, PROCMAP_QUERY, words) === 0) {
    const [start = 0n, end = 0n] = [words[Word.start], words[Word.end]];
    names.push(`${start.toString(16)}-${end.toString(16)}`);
    words[Word.address] = end;
  }
  return koffi.errno() === constants.errno.ENOENT ? names : sharedMappingsIn(readText(`/proc/${pid}/maps`));
}

/** Returns the /proc links of a process's shared file mappings. A process that has ended has none. */
export function sharedMappingsOf(pid: number): string[] {
  using opened = new DisposableStack();
  try {
    const maps = opened.adopt(openSync(`/proc/${pid}/maps`, "r"), closeSync);
    return query(pid, maps).map((name) => `/proc/${pid}/map_files/${name}`);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT" && code !== "ESRCH" && code !== "EACCES") throw error;
    return [];
  }
}
