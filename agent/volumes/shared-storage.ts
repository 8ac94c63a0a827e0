/** Finds out what a container does with shared storage, without touching that storage. */

import { isVolume } from "../../proto/contract/volumes.ts";
import type { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { fairTurns } from "../../shared/async/fair-turns.ts";
import { namesIn, readLink, readText } from "../../shared/linux/proc.ts";

const MAX_DESCRIPTORS = 100_000;
/** NFS silly rename: a client gives an unlinked open file such a name until the file is closed on that host. */
export const KEPT_BY_NFS = /^\.nfs[0-9a-f]{24}$/;

/** Returns the paths in the container at which shared storage is mounted. */
export const storagePathsOf = (mounts: readonly VolumeMount[]): string[] =>
  mounts.filter((mount) => !isVolume(mount)).map(({ path }) => path);

/** @param file a path in the container */
export const isOnStorage = (file: string, mounts: readonly VolumeMount[]): boolean =>
  mounts.some((mount) => !isVolume(mount) && `${file}/`.startsWith(`${mount.path}/`));

/**
 * Returns why the container's use of shared storage prevents a live move. The frozen copy holds its file locks until
 * the restored one runs, and the restored one would block on them.
 */
export async function lockOnStorage(
  pids: readonly number[],
  mounts: readonly VolumeMount[],
): Promise<string | undefined> {
  if (mounts.every(isVolume)) return undefined;
  const turn = fairTurns();
  let seen = 0;
  for (const pid of pids)
    for (const descriptor of namesIn(`/proc/${pid}/fd`)) {
      if (++seen > MAX_DESCRIPTORS) return "it has too many open files to look for locks on shared storage";
      const file = readLink(`/proc/${pid}/fd/${descriptor}`);
      if (isOnStorage(file, mounts) && /^lock:/m.test(readText(`/proc/${pid}/fdinfo/${descriptor}`)))
        return `it holds a lock on ${file}, which is on shared storage`;
      await turn();
    }
  return undefined;
}
