/**
 * Corrects mounts of single cgroup files. systemd binds a unit's memory.pressure onto itself to keep it writable,
 * but CRIU records each mount of cgroups as one of their whole tree. Pure.
 */

import { edited } from "./edited-message.ts";
import { fieldsOf, imageEntries, imageOf, readMessages } from "./image-entries.ts";

export const MOUNTS_MAGIC = 0x5556_3928;
const Field = { type: 1, root: 6, path: 7 } as const;
const CGROUP2 = 23;

/** Returns the part of a container's cgroup tree that will be mounted at this path after a move; "" is all of it. */
export const cgroupMountedAt = (path: string): string => /^\/sys\/fs\/cgroup(\/.*)$/s.exec(path)?.[1] ?? "";

/** @param file CRIU's list of the mounts of one namespace */
export function withCgroupRoots(file: Uint8Array): Buffer {
  const corrected = (mount: Uint8Array): Uint8Array => {
    const { bytes, numbers } = fieldsOf(mount);
    const root = cgroupMountedAt(Buffer.from(bytes.get(Field.path) ?? []).toString());
    return numbers.get(Field.type) === CGROUP2 && root !== "" ? edited(mount, [Field.root], root) : mount;
  };
  return readMessages(() => imageOf(MOUNTS_MAGIC, imageEntries(file, MOUNTS_MAGIC).map(corrected)));
}
