/** Measures the disks that hold the cluster's own state. */

import type { Disk } from "../../proto/gen/godwit/v1/scheduler.ts";
import { roomIn } from "../../shared/files/disk-room.ts";

/** Leaves out folders that do not exist or cannot be reached. */
export function disksOf(folders: readonly string[]): Disk[] {
  return folders.flatMap((path) => {
    try {
      const { freeBytes, sizeBytes } = roomIn(path);
      return { path, bytes: sizeBytes, freeBytes };
    } catch {
      return [];
    }
  });
}
