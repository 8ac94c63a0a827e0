/** Hands folders of shared storage over in a move. They are not copied: the target mounts the same ones. */

import { type FileHandle, open } from "node:fs/promises";

import { isVolume } from "../../proto/contract/volumes.ts";
import type { ContainerSpec, VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { longTurns } from "../native/fair-turns.ts";
import { syncFileSystem } from "../native/files.ts";
import { namesIn, readLink, readText } from "../native/proc.ts";
import { type ContainerPaths, volumeFolder } from "../runtime/container/paths.ts";

const MOST_DESCRIPTORS = 100_000;

/** Returns the paths in the container at which shared storage is mounted. */
export const storagePathsOf = (mounts: readonly VolumeMount[]): string[] =>
  mounts.filter((mount) => !isVolume(mount)).map(({ path }) => path);

export interface HeldStorage extends AsyncDisposable {
  /** Writes out what this host has cached, so that the next one finds it. */
  readonly flush: () => Promise<void>;
}

/** Opens the folders of storage to which the container may write. */
export async function holdStorage({ volumes }: ContainerSpec, paths: ContainerPaths): Promise<HeldStorage> {
  await using undo = new AsyncDisposableStack();
  const folders: FileHandle[] = [];
  for (const [index, mount] of volumes.entries())
    if (!isVolume(mount) && !mount.readOnly) folders.push(undo.use(await open(volumeFolder(paths, index))));
  const opened = undo.move();
  return {
    flush: async () => {
      for (const { fd } of folders) await syncFileSystem(fd);
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/**
 * Returns why the container's use of its storage prevents a live move. The frozen copy keeps its locks until the
 * restored one runs, which would wait for them.
 */
export async function lockOnStorage(
  pids: readonly number[],
  mounts: readonly VolumeMount[],
): Promise<string | undefined> {
  const storagePaths = storagePathsOf(mounts);
  if (storagePaths.length === 0) return undefined;
  const turn = longTurns();
  let seen = 0;
  for (const pid of pids)
    for (const descriptor of namesIn(`/proc/${pid}/fd`)) {
      if (++seen > MOST_DESCRIPTORS) return "it has too many open files to look for locks on shared storage";
      const file = readLink(`/proc/${pid}/fd/${descriptor}`);
      const isShared = storagePaths.some((path) => `${file}/`.startsWith(`${path}/`));
      if (isShared && /^lock:/m.test(readText(`/proc/${pid}/fdinfo/${descriptor}`)))
        return `it holds a lock on ${file}, which is on shared storage`;
      await turn();
    }
  return undefined;
}
