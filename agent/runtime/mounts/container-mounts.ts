/** Mounts volumes at the host paths from which they are bind-mounted into a container. */

import { mkdirSync, opendirSync } from "node:fs";

import { isRootVolume, isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import { hasUserNamespace } from "../../model/user-ids.ts";
import type { VolumeHost } from "../../volumes/volume-host.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { hasOwnFileSystem } from "../../../shared/linux/mountinfo.ts";
import { stage } from "../../native/bind-mount.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { type ContainerPaths, volumeFolder } from "../container/paths.ts";
import { reachablePath, placeOf } from "../container/staging.ts";
import { statEntry } from "../layer/scan.ts";
import { bind } from "../../volumes/bind.ts";
import { claim, isTaken } from "../../volumes/claim.ts";
import type { LocalVolume } from "../../volumes/local-volume.ts";
import { mountSubpath } from "./subpath.ts";

const COPY_MS = 3_600_000;

interface Container {
  readonly spec: ContainerSpec;
  readonly paths: ContainerPaths;
  /** Set when a sleeper wakes. An empty shared volume is then not filled from the image. */
  readonly wakes?: boolean;
}

/**
 * Creates empty mount points, which are enough for the placeholder of an incoming container. Incoming volumes are
 * claimed now, because that waits for an fsync, which must not happen while the container is frozen.
 */
export async function prepareVolumeFolders(host: VolumeHost, { paths, spec }: Container): Promise<void> {
  for (const [index, wanted] of spec.volumes.entries()) {
    if (!isVolume(wanted)) continue;
    const target = volumeFolder(paths, index);
    mkdirSync(target, { recursive: true });
    if (hasUserNamespace(spec)) stage(paths, target);
    const volume = host.volumes.all.find(
      ({ order }) => order.name === wanted.name && order.role === VolumeRole.ARRIVING,
    );
    await volume?.change(() => isTaken(volume, target, wanted) || claim(volume, target, wanted));
  }
}

/** The container's root file system must be mounted, and none of its processes may be running. */
export async function mountVolumes(host: VolumeHost, container: Container): Promise<void> {
  for (const [index, wanted] of container.spec.volumes.entries()) {
    if (!isVolume(wanted) || isRootVolume(wanted)) continue;
    const target = volumeFolder(container.paths, index);
    // Reading the table of mounts would add to a move's blackout.
    if (hasOwnFileSystem(target)) await unmountBelow(target);
    mkdirSync(target, { recursive: true });
    const volume = host.volumes.find(wanted, VolumeRole.HOME, VolumeRole.ARRIVING);
    await volume.change(async () => {
      claim(volume, target, wanted);
      bind(volume.files.live, placeOf(container.spec, container.paths, target));
      if (wanted.subpath !== undefined) await mountSubpath(container.spec, container.paths, index);
      else if (volume.notes?.isUnused === true || (wanted.shared && !container.wakes && isStillEmpty(volume)))
        await fillFromImage(volume, wanted, target, container);
      if (volume.order.role === VolumeRole.HOME) await volume.enforce();
    });
  }
}

/** Whether a shared volume can still be filled from an image: earlier containers left it empty, and it is not moving. */
function isStillEmpty({ files, order }: LocalVolume): boolean {
  if (order.migrationId !== "") return false;
  using folder = opendirSync(files.live);
  return folder.readSync() === null;
}

/**
 * Copies the image's folder into a new volume, with its owner and mode. Docker does so, and images rely on it.
 * A mounted folder hides the image's instead.
 */
async function fillFromImage(
  volume: LocalVolume,
  { path }: VolumeMount,
  target: string,
  { paths, spec }: Container,
): Promise<void> {
  if (!volume.order.isBind && statEntry(Buffer.from(paths.rootfs + path))?.isDirectory() === true) {
    const [from, to] = [reachablePath(spec, paths, paths.rootfs) + path, reachablePath(spec, paths, target)];
    const [words, limit] = [["-a", `${from}/.`, to], { timeoutMs: COPY_MS }];
    if (hasUserNamespace(spec))
      await mustRun("nsenter", [`--user=${paths.userNamespace}`, "cp", ...words], limit);
    else await mustRun("cp", words, limit);
    await volume.files.sync();
  }
  volume.note({ isUnused: false });
}
