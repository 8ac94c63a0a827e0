/**
 * Mounts one file or folder of a volume at a host path of its own, from which runc and CRIU mount it. They never get
 * a path inside the volume, where a container could put a link to a file of the host.
 */

import { lstatSync, mkdirSync, rmdirSync, statSync, unlinkSync, writeFileSync } from "node:fs";

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { hasUserNamespace } from "../../model/user-ids.ts";
import { bindMount, stage, stagedPath } from "../../native/bind-mount.ts";
import { entryOfVolume } from "../../native/read-inside.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { type ContainerPaths, mountSource, volumeFolder } from "../container/paths.ts";

/** The subpath may have been a folder at the last start, and be a file now. */
async function removeMountPoint(path: string): Promise<void> {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return;
  await unmountBelow(path);
  if (found.isDirectory()) rmdirSync(path);
  else unlinkSync(path);
}

/** The whole volume must be mounted at its `volumeFolder`. A system container's idmapping is inherited from there. */
export async function mountSubpath(spec: ContainerSpec, paths: ContainerPaths, index: number): Promise<void> {
  const { name = "", subpath = "" } = spec.volumes[index] ?? {};
  const target = mountSource(paths, { subpath }, index);
  await removeMountPoint(stagedPath(paths, target));
  await removeMountPoint(target);
  using entry = entryOfVolume(volumeFolder(paths, index), subpath);
  if (entry === undefined)
    throw new GodwitError(
      "invalid",
      `the volume ${name} has no file or folder ${subpath}, or a symbolic link there leads out of the volume`,
    );
  if (statSync(entry.path).isDirectory()) mkdirSync(target);
  else writeFileSync(target, "", { flag: "wx" });
  // The descriptor leads to what was checked, whatever another container has done to the path since.
  bindMount(entry.path, target, {});
  if (hasUserNamespace(spec)) stage(paths, target);
}

/** Checks that no other container has replaced a mounted subpath, because the next host looks it up by name. */
export function checkSubpathsUnchanged(spec: ContainerSpec, paths: ContainerPaths): void {
  for (const [index, mount] of spec.volumes.entries()) {
    if (mount.subpath === undefined) continue;
    using entry = entryOfVolume(volumeFolder(paths, index), mount.subpath);
    const [named, mounted] = [entry?.path, mountSource(paths, mount, index)].map((path) =>
      path === undefined ? undefined : statSync(path, { bigint: true }),
    );
    if (named?.ino !== mounted?.ino || named?.dev !== mounted?.dev)
      throw new GodwitError(
        "refused",
        `${mount.subpath} in the volume ${mount.name} was replaced or removed after it was mounted at ${mount.path}: restart the container, or move it cold`,
      );
  }
}
