/**
 * Finds folders that a process has read in part. A position in a folder means something else on every file system, so after a
 * move it would skip some files and see others twice. The start and the end can be kept (agent/c/sockets/files.h).
 */

import { closeSync } from "node:fs";

import koffi from "koffi";

import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { readLink } from "../../../shared/linux/proc.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { openFilesOf } from "../../native/open-files.ts";
import { isOnStorage } from "../../volumes/shared-storage.ts";
import { type Obstacle, obstacle } from "./hidden-state.ts";

const getdents = koffi.load("libc.so.6").func("long getdents64(int fd, void *entries, size_t bytes)");
const TOO_SMALL = Buffer.alloc(1);

/** The kernel lists these in the same order everywhere. */
const OF_KERNEL = /^\/(proc|sys)(\/|$)/;

/** Tests for unread entries with a buffer too small for any: getdents then fails without moving the position. */
function hasMore(pid: number, descriptor: number): boolean {
  using taken = new DisposableStack();
  try {
    const folder = taken.adopt(takeDescriptor(pid, descriptor), closeSync);
    return getdents(folder, TOO_SMALL, 1) < 0 && koffi.errno() === koffi.os.errno["EINVAL"];
  } catch {
    return false; // it was closed meanwhile
  }
}

export function halfReadFolder(pid: number, volumes: readonly VolumeMount[]): Obstacle | undefined {
  for (const [descriptor, , position] of openFilesOf(pid, "folder")) {
    if (position === "0") continue;
    const path = readLink(`/proc/${pid}/fd/${descriptor}`);
    if (OF_KERNEL.test(path) || isOnStorage(`${path}/`, volumes) || !hasMore(pid, descriptor)) continue;
    const advice =
      "another host lists the files in another order; try again when it has read on or closed the folder";
    return obstacle(pid, "folder", `has read a part of the folder ${path}`, advice, position);
  }
  return undefined;
}
