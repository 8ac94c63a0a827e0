/** Shows a container its own memory and CPUs in /proc, through the host's lxcfs. */

import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { readText } from "../../../shared/linux/proc.ts";

/** Where Debian's lxcfs service mounts it. */
export const LXCFS = "/var/lib/lxcfs";
/** Reads the mount table instead of touching lxcfs, which may hang. */
export const hasLxcfs = (): boolean =>
  parseMountinfo(readText("/proc/self/mountinfo")).some(
    ({ fileSystem, mountPoint }) => mountPoint === LXCFS && fileSystem === "fuse.lxcfs",
  );
