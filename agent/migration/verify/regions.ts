/** Describes an address space so that it reads the same however the kernel has split it into mappings. Pure. */

import type { ByteRange } from "./page-sums.ts";

export interface Region extends ByteRange {
  /** As in /proc/PID/maps: "rw-p". */
  readonly access: string;
  readonly name: string;
  /** Identifies the mapped file or shared memory; empty for plain memory. */
  readonly object: string;
  /** Position of `start` in the object. */
  readonly offset: number;
  /** The name in /proc/PID/map_files of a mapping in it. */
  readonly mapping: string;
  /** False if the kernel counts no page of the process's own in it. */
  readonly hasOwnPages: boolean;
}

/** Each host's kernel provides its own version of these mappings. */
const KERNEL = /^\[(vdso|vvar|vvar_vclock|vsyscall|uprobes)\]$/;
const HEAD = /^([0-9a-f]+)-([0-9a-f]+) (\S{4}) ([0-9a-f]+) (\S+ \d+) *(.*)/;

/** Parses /proc/PID/smaps. Memory that the kernel may drop at any time (MAP_DROPPABLE) is left out. */
export function regionsIn(smaps: string): Region[] {
  return smaps.split(/^(?=[0-9a-f]+-)/m).flatMap((text) => {
    const [, start = "", end = "", access, offset = "", file = "", name = ""] = HEAD.exec(text) ?? [];
    if (access === undefined || KERNEL.test(name) || /^VmFlags:.* dp /m.test(text)) return [];
    // A private mapping of /dev/zero is plain memory. System V segments have inode numbers of their own kind.
    const isPlain = file === "00:00 0" || (name === "/dev/zero" && access.endsWith("p"));
    return {
      start: parseInt(start, 16),
      end: parseInt(end, 16),
      access,
      name,
      object: isPlain ? "" : `${file}${name.startsWith("/SYSV") ? " SYSV" : ""}`,
      offset: parseInt(offset, 16),
      mapping: [start, end].map((address) => address.replace(/^0+/, "")).join("-"),
      hasOwnPages: /^(Anonymous|Swap|Private_Hugetlb): +[1-9]/m.test(text),
    };
  });
}

/** Returns the parts of the regions that lie in the ranges. Both lists are sorted by address. */
export function regionsWithin(regions: readonly Region[], ranges: readonly ByteRange[]): Region[] {
  const parts: Region[] = [];
  for (let [one, other] = [0, 0]; ;) {
    const [region, range] = [regions[one], ranges[other]];
    if (region === undefined || range === undefined) return parts;
    const [start, end] = [Math.max(region.start, range.start), Math.min(region.end, range.end)];
    if (start < end) parts.push({ ...region, start, end, offset: region.offset + start - region.start });
    if (region.end <= range.end) one += 1;
    else other += 1;
  }
}

/** Joins regions that continue each other. */
export function joinedRegions(regions: readonly Region[]): Region[] {
  const joined: Region[] = [];
  for (const region of regions) {
    const last = joined.at(-1);
    const continues =
      last?.end === region.start &&
      last.access === region.access &&
      last.object === region.object &&
      (last.object === "" || last.offset + last.end - last.start === region.offset);
    if (continues)
      joined[joined.length - 1] = {
        ...last,
        end: region.end,
        hasOwnPages: last.hasOwnPages || region.hasOwnPages,
      };
    else joined.push(region);
  }
  return joined;
}
