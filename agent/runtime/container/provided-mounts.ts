/**
 * Lists the host's folders that are bound into a container. CRIU does not dump them: each host provides its own
 * at the same places.
 */

import { mkdirSync } from "node:fs";

import { isInVolume, isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { isGuest, LXCFS_FILES } from "../../model/guest.ts";
import { hasUserNamespace, rootIdOf } from "../../model/user-ids.ts";
import { stage } from "../../native/bind-mount.ts";
import { delegateCgroup } from "./delegation.ts";
import { beginStaging, reachablePath } from "./staging.ts";
import { CGROUP_MOUNT, type ProvidedMount } from "./bundle.ts";
import type { ContainerCgroup } from "./cgroup.ts";
import { LXCFS } from "./lxcfs.ts";
import { memoryMountsOf, memoryTreesOf } from "./memory-mounts.ts";
import { type ContainerPaths, mountSource } from "./paths.ts";

interface Place {
  readonly paths: ContainerPaths;
  readonly cgroup: ContainerCgroup;
}

const RESTRICTED = ["nosuid", "noexec", "nodev"];

/** Returns the mounts in which programs such as Java look for their limits, and an init keeps its services. */
function cgroupMountsOf(spec: ContainerSpec, { cgroup, paths }: Place): ProvidedMount[] {
  if (spec.sandbox === undefined) return [];
  if (isGuest(spec)) return [{ destination: CGROUP_MOUNT, source: cgroup.v2Folder, options: RESTRICTED }];
  const options = [...RESTRICTED, "ro"];
  const folders = [...cgroup.v1LimitFolders];
  return [
    {
      destination: CGROUP_MOUNT,
      source: folders.length === 0 ? cgroup.v2Folder : reachablePath(spec, paths, paths.cgroupMounts),
      options,
    },
    ...folders.map(([controller, source]) => ({
      destination: `${CGROUP_MOUNT}/${controller}`,
      source,
      options,
    })),
  ];
}

const volumeMountsOf = (spec: ContainerSpec, paths: ContainerPaths): ProvidedMount[] =>
  spec.volumes.map((mount, index) => ({
    destination: mount.path,
    source: reachablePath(spec, paths, mountSource(paths, mount, index)),
    options: ["nodev", ...(mount.readOnly ? ["ro"] : []), ...(isVolume(mount) ? [] : ["rbind"])],
  }));

const tmpfsMountsOf = (spec: ContainerSpec, paths: ContainerPaths): ProvidedMount[] =>
  memoryMountsOf(spec, paths).map(({ destination, folder, options }) => ({
    destination,
    source: reachablePath(spec, paths, folder),
    options,
  }));

/** A placeholder lacks these mounts, because their sources or their mount points arrive with a volume. */
export const lateMountsOf = (spec: ContainerSpec, paths: ContainerPaths): ProvidedMount[] =>
  [...volumeMountsOf(spec, paths), ...tmpfsMountsOf(spec, paths)].filter(
    ({ destination }, index) => spec.volumes[index]?.subpath !== undefined || isInVolume(spec, destination),
  );

export function providedMountsOf(spec: ContainerSpec, place: Place): ProvidedMount[] {
  const ofLxcfs = (spec.sandbox?.lxcfs === true ? LXCFS_FILES : []).map((destination) => ({
    destination,
    source: LXCFS + destination,
    options: [],
  }));
  return [
    ...tmpfsMountsOf(spec, place.paths),
    ...volumeMountsOf(spec, place.paths).filter(({ destination }) => destination !== "/"),
    ...ofLxcfs,
    ...cgroupMountsOf(spec, place),
  ];
}

/** Creates the sources of the provided mounts. The container's tmpfs mounts must exist. */
export async function prepareProvidedMounts(spec: ContainerSpec, { cgroup, paths }: Place): Promise<void> {
  if (isGuest(spec)) delegateCgroup(cgroup.v2Folder, rootIdOf(spec));
  const controllers = isGuest(spec) || spec.sandbox === undefined ? [] : [...cgroup.v1LimitFolders.keys()];
  for (const controller of controllers) mkdirSync(`${paths.cgroupMounts}/${controller}`, { recursive: true });
  if (!hasUserNamespace(spec)) return;
  await beginStaging(spec, paths);
  for (const { folder } of memoryTreesOf(spec, paths)) stage(paths, folder);
  if (controllers.length > 0) stage(paths, paths.cgroupMounts);
}
