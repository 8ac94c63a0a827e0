/** Reads the memory mappings of a process from /proc/PID/maps. */

import type { AddressRange } from "../native/pagemap-scan.ts";
import { linesOf } from "../../shared/linux/proc.ts";

/** A private mapping. Those that the kernel itself provides (vDSO and the like) are left out. */
export interface Mapping extends AddressRange {
  /** No file is mapped. */
  readonly anonymous: boolean;
  readonly executable: boolean;
}

export interface AnyMapping extends Mapping {
  /** The mapping is private and not one of the kernel's. */
  readonly own: boolean;
  /** The mapping can be read or written, so it may hold data. */
  readonly usable: boolean;
  readonly writable: boolean;
  /** Path of the file, or the kernel's name for the mapping; empty for ordinary memory. */
  readonly name: string;
}

/** vm.mmap_min_addr, and the end of user space on x86_64. */
export const LOWEST_ADDRESS = 0x1_0000;
export const HIGHEST_ADDRESS = 0x7fff_ffff_f000;
const KERNEL_MAPPINGS = new Set(["[vvar]", "[vvar_vclock]", "[vdso]", "[vsyscall]"]);

/** Yields all mappings of a process in parts, sorted by address; none when the process has ended. */
export function* readMappings(pid: number): Generator<AnyMapping[]> {
  for (const lines of linesOf(`/proc/${pid}/maps`)) yield lines.flatMap((line) => parseMapping(line) ?? []);
}

/**
 * Parses a line such as "7f00-7f10 rw-p 00000000 00:00 0 [stack]". Returns undefined for mappings outside of
 * user space. Pure.
 */
export function parseMapping(line: string): AnyMapping | undefined {
  const dash = line.indexOf("-");
  const flags = line.indexOf(" ", dash) + 1;
  const device = line.indexOf(" ", line.indexOf(" ", flags) + 1) + 1;
  const inode = line.indexOf(" ", device) + 1;
  if (dash < 0 || inode === 0) return undefined;
  const end = parseInt(line.slice(dash + 1, flags - 1), 16);
  if (end > HIGHEST_ADDRESS) return undefined;
  const name = line.slice(line.indexOf(" ", inode)).trimStart();
  const anonymous = line.startsWith("0 ", inode);
  return {
    start: parseInt(line.slice(0, dash), 16),
    end,
    anonymous,
    executable: line[flags + 2] === "x",
    own: line[flags + 3] === "p" && !(anonymous && KERNEL_MAPPINGS.has(name)),
    usable: line[flags] === "r" || line[flags + 1] === "w",
    writable: line[flags + 1] === "w",
    name,
  };
}
