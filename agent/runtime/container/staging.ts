/**
 * Lets runc and CRIU reach the folders of a container with a user namespace. Both build its mounts as the container's root
 * user, who may not enter the agent's folders. So these are mounted once more, in a folder below /run that only
 * that user and the host's root can enter.
 */

import { chmodSync, chownSync, lchownSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { setImmediate } from "node:timers/promises";

import { isIsolated } from "../../../proto/contract/isolation.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { isGuest } from "../../model/guest.ts";
import { hasUserNamespace, rootIdOf } from "../../model/user-ids.ts";
import { stagedPath } from "../../native/bind-mount.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import type { Place } from "../../volumes/bind.ts";
import type { ContainerPaths } from "./paths.ts";

/** Returns the path by which runc and CRIU reach a mounted folder of any container. */
export const reachablePath = (spec: ContainerSpec, paths: ContainerPaths, folder: string): string =>
  hasUserNamespace(spec) ? stagedPath(paths, folder) : folder;

/** Recreates the staging folder. Its gid also marks the container's user ids as in use on this host. */
export async function beginStaging(spec: ContainerSpec, { staging }: ContainerPaths): Promise<void> {
  await unmountBelow(staging);
  const [parent, rootId] = [dirname(staging), rootIdOf(spec)];
  mkdirSync(staging, { recursive: true, mode: 0o700 });
  const hasSameIds = (id: string): boolean =>
    id !== basename(staging) && statSync(`${parent}/${id}`, { throwIfNoEntry: false })?.gid === rootId;
  // The scheduler assigns distinct ids, but may reuse those of a container that this host has yet to remove.
  if (isIsolated(spec) && readdirSync(parent).some(hasSameIds))
    throw new GodwitError(
      "unavailable",
      `another container of this host still has the user ids of ${spec.name}`,
    );
  chmodSync(parent, 0o711);
  chownSync(staging, 0, rootId);
  chmodSync(staging, 0o710);
}

/** Says how a volume or a folder of shared storage is mounted at `target` for this container. */
export function placeOf(spec: ContainerSpec, paths: ContainerPaths, target: string): Place {
  // In a system container, the mapping of stored ids applies only to the layer, and not to volumes.
  const mapping = isGuest(spec) ? paths.userNamespace : paths.storedNamespace;
  return { target, paths, mapping: hasUserNamespace(spec) ? mapping : undefined };
}

/**
 * Lets the processes that CRIU restores read their dump. They get the folder as an open descriptor: no path leads
 * there for them, or for any other container.
 *
 * The folder's own files are shared synchronously. The subfolders of earlier rounds, which CRIU needs later, follow.
 */
export async function shareDump(folder: string, rootId: number): Promise<void> {
  chownSync(folder, rootId, rootId);
  const entries = readdirSync(folder, { withFileTypes: true });
  for (const entry of entries)
    if (!entry.isDirectory() && entry.name.endsWith(".img"))
      lchownSync(`${folder}/${entry.name}`, rootId, rootId);
  for (const { name } of entries.filter((entry) => entry.isDirectory())) {
    await setImmediate();
    await shareDump(`${folder}/${name}`, rootId);
  }
}
