/**
 * Lets runc and CRIU reach the folders of a system container. Both build its mounts as the container's root
 * user, who may not enter the agent's folders. So these are mounted once more, in a folder below /run that only
 * that user and the host's root can enter.
 */

import { chmodSync, chownSync, lchownSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { setImmediate } from "node:timers/promises";

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { GUEST_ROOT, isGuest } from "../../model/guest.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import type { ContainerPaths } from "../container/paths.ts";

export const stagedPath = ({ staging }: ContainerPaths, folder: string): string =>
  `${staging}/${basename(folder)}`;

/** Returns the path by which runc and CRIU reach a mounted folder of any container. */
export const reachablePath = (spec: ContainerSpec, paths: ContainerPaths, folder: string): string =>
  isGuest(spec) ? stagedPath(paths, folder) : folder;

/** Bind-mounts one of the container's folders or files at its `stagedPath`; recursively if `hasMounts` is set. */
export function stage(paths: ContainerPaths, folder: string, hasMounts = false): void {
  const target = stagedPath(paths, folder);
  const isFile = statSync(folder).isFile();
  mkdirSync(isFile ? paths.staging : target, { recursive: true, mode: 0o700 });
  if (isFile) writeFileSync(target, "");
  for (const parent of [dirname(paths.staging), paths.staging]) {
    chownSync(parent, 0, GUEST_ROOT);
    chmodSync(parent, 0o710);
  }
  mount(folder, target, null, MountFlag.bind | (hasMounts ? MountFlag.recursive : 0));
  // On hosts with systemd the new mount would be a shared peer of the first, and propagate mounts to it.
  mount("none", target, null, MountFlag.private);
}

/**
 * Lets the processes that CRIU restores read their dump. They get the folder as an open descriptor: no path leads
 * there for them, or for any other container.
 *
 * The folder's own files are shared when this returns. Those of earlier rounds follow, which CRIU needs later.
 */
export async function shareDump(folder: string): Promise<void> {
  chownSync(folder, GUEST_ROOT, GUEST_ROOT);
  const entries = readdirSync(folder, { withFileTypes: true });
  for (const entry of entries)
    if (!entry.isDirectory() && entry.name.endsWith(".img"))
      lchownSync(`${folder}/${entry.name}`, GUEST_ROOT, GUEST_ROOT);
  for (const { name } of entries.filter((entry) => entry.isDirectory())) {
    await setImmediate();
    await shareDump(`${folder}/${name}`);
  }
}
