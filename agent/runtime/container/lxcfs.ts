/** Shows a container its own memory and CPUs in /proc, through the host's lxcfs. */

import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { readText } from "../../../shared/linux/proc.ts";

/** The place where Debian's service mounts it. */
export const LXCFS = "/var/lib/lxcfs";
/** /proc/uptime is left out: lxcfs counts from the start of the first process, so each move would look like a reboot. */
export const LXCFS_FILES = ["/proc/cpuinfo", "/proc/meminfo", "/proc/stat"];

/** This asks the kernel and not lxcfs, which may hang. */
export const hasLxcfs = (): boolean =>
  parseMountinfo(readText("/proc/self/mountinfo")).some(
    ({ fileSystem, mountPoint }) => mountPoint === LXCFS && fileSystem === "fuse.lxcfs",
  );
