/** Mounts volumes and folders of storage at the places on the host from which they are bound into a container. */

import { closeSync, mkdirSync, openSync } from "node:fs";

import { GodwitError } from "../../proto/contract/error.ts";
import { isVolume } from "../../proto/contract/volumes.ts";
import type { ContainerSpec, VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { AgentContext } from "../agent-context.ts";
import { isGuest } from "../model/guest.ts";
import { mustRun } from "../native/command.ts";
import { mountIdmapped } from "../native/idmapped-mount.ts";
import { mount, MountFlag } from "../native/process.ts";
import { folderInside } from "../native/read-inside.ts";
import { unmountBelow } from "../native/remove-tree.ts";
import { type ContainerPaths, volumeFolder } from "../runtime/container/paths.ts";
import { reachablePath, stage } from "../runtime/guest/staging.ts";
import { statEntry } from "../runtime/layer/scan.ts";
import type { LocalVolume } from "./local-volume.ts";

const COPY_MS = 3_600_000;

interface Container {
  readonly spec: ContainerSpec;
  readonly paths: ContainerPaths;
}

/** Makes empty places, which are enough for the placeholder of a container that is still on its way. */
export function prepareVolumeFolders({ paths, spec }: Container): void {
  for (const index of spec.volumes.keys()) {
    mkdirSync(volumeFolder(paths, index), { recursive: true });
    if (isGuest(spec)) stage(paths, volumeFolder(paths, index));
  }
}

/** The container's root file system must be mounted, and nothing of it may run. */
export async function mountVolumes(host: AgentContext, container: Container): Promise<void> {
  for (const [index, wanted] of container.spec.volumes.entries()) {
    const target = volumeFolder(container.paths, index);
    await unmountBelow(target);
    mkdirSync(target, { recursive: true });
    if (!isVolume(wanted)) {
      using source = storageFolder(host, wanted);
      bind(source.path, target, container);
      continue;
    }
    const volume = host.volumes.find(wanted, VolumeRole.HOME, VolumeRole.ARRIVING);
    await volume.change(async () => {
      if (volume.isInUse(target))
        throw new GodwitError(
          "unavailable",
          `the volume ${wanted.name} is still mounted in a container that is being removed`,
        );
      if (volume.notes?.mountedAt !== target) volume.note({ mountedAt: target });
      bind(volume.files.live, target, container);
      if (volume.notes?.isUnused === true) await fillFromImage(volume, wanted, target, container);
      if (volume.order.role === VolumeRole.HOME) await volume.enforce();
    });
  }
}

function storageFolder(
  { config }: AgentContext,
  { folder, name }: VolumeMount,
): NonNullable<ReturnType<typeof folderInside>> {
  const root =
    config.storage !== undefined && Object.hasOwn(config.storage, name) ? config.storage[name] : undefined;
  if (root === undefined) throw new GodwitError("unavailable", `${config.node} has no storage ${name}`);
  // The folder is not created: if the storage is not mounted, the container would write to the host's own disk.
  const found = statEntry(Buffer.from(root)) === undefined ? undefined : folderInside(root, folder);
  if (found === undefined)
    throw new GodwitError("not-found", `there is no folder ${folder} in ${root} on ${config.node}`);
  return found;
}

/** Files keep the owners that a container sees, so a system container gets an idmapped mount. */
function bind(source: string, target: string, { paths, spec }: Container): void {
  if (isGuest(spec)) {
    const namespace = openSync(paths.userNamespace, "r");
    try {
      mountIdmapped(source, target, namespace, true);
    } finally {
      closeSync(namespace);
    }
  } else mount(source, target, null, MountFlag.bind);
  mount("none", target, null, MountFlag.private);
  if (isGuest(spec)) stage(paths, target);
}

/** Copies the image's folder into a new volume, with its owner and mode. Docker does so, and images rely on it. */
async function fillFromImage(
  volume: LocalVolume,
  { path }: VolumeMount,
  target: string,
  { paths, spec }: Container,
): Promise<void> {
  if (statEntry(Buffer.from(paths.rootfs + path))?.isDirectory() === true) {
    const [from, to] = [reachablePath(spec, paths, paths.rootfs) + path, reachablePath(spec, paths, target)];
    const asRoot = isGuest(spec) ? [`--user=${paths.userNamespace}`] : [];
    await mustRun("nsenter", [...asRoot, "cp", "-a", `${from}/.`, to], { timeoutMs: COPY_MS });
    await volume.files.sync();
  }
  volume.note({ isUnused: false });
}
