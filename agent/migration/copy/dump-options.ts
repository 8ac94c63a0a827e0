/** Options for CRIU that depend only on the container, whatever it is dumped for. */

import { realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { DumpInputs } from "../../criu/criu.ts";
import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { statOf } from "../../native/cached-status.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { bootIdOf } from "../../runtime/container/boot-id.ts";
import { checkSubpathsUnchanged } from "../../runtime/mounts/subpath.ts";
import { boundFilesOf } from "../../runtime/container/bound-files.ts";
import { BOOT_ID, MASKED_PATHS } from "../../runtime/container/bundle.ts";
import { mayMount } from "../../runtime/container/confinement.ts";
import { boundFolder, memoryMountsOf } from "../../runtime/container/memory-mounts.ts";
import { volumeFolder } from "../../runtime/container/paths.ts";
import { providedMountsOf } from "../../runtime/container/provided-mounts.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";

export const dumpOptionsOf = (
  runtime: ContainerRuntime,
  spec: ContainerSpec,
  initPid: number,
): Pick<
  DumpInputs,
  "initPid" | "rootfs" | "imagesDir" | "freezerPath" | "netnsInode" | "externalMounts"
> => ({
  initPid,
  rootfs: runtime.paths.rootfs,
  imagesDir: runtime.paths.images,
  freezerPath: runtime.cgroup.freezerPath,
  netnsInode: statSync(runtime.attachment.namespacePath).ino,
  externalMounts: providedIn(runtime, spec, initPid),
});

/** Lists the mounts that the target creates itself: its own folders, and the masks over this kernel's masked paths. */
export function providedIn(runtime: ContainerRuntime, spec: ContainerSpec, initPid: number): string[] {
  checkSubpathsUnchanged(spec, runtime.paths);
  const files = boundFilesOf(spec, runtime.paths);
  if (mayMount(spec)) {
    const volumes = spec.volumes.map(({ path }, index) => ({
      destination: path,
      folder: volumeFolder(runtime.paths, index),
    }));
    const belowRoot = volumes.filter(({ destination }) => destination !== "/");
    const single = files.map(({ destination, name }) => ({
      destination,
      folder: boundFolder(runtime.paths),
      file: `/${name}`,
    }));
    checkUnreplaced([...memoryMountsOf(spec, runtime.paths), ...belowRoot, ...single], initPid);
  }
  const masked = MASKED_PATHS.filter((path) => statOf(`/proc/${initPid}/root${path}`) !== undefined);
  const bootId = bootIdOf(runtime.paths) === undefined ? [] : [BOOT_ID];
  return [
    ...[...providedMountsOf(spec, runtime), ...files].map(({ destination }) => destination),
    ...masked,
    ...bootId,
  ];
}

/** CRIU recognizes the host's mounts by their paths alone. It would drop the files of another mount at such a path. */
function checkUnreplaced(
  provided: readonly { destination: string; folder: string; file?: string }[],
  initPid: number,
): void {
  const mounts = parseMountinfo(readText(`/proc/${initPid}/mountinfo`));
  const own = parseMountinfo(readText("/proc/self/mountinfo"));
  for (const { destination, file, folder } of provided) {
    // The folder itself is not looked at, because it may be shared storage.
    const place = join(realpathSync(dirname(folder)), basename(folder));
    const source = own.findLast(({ mountPoint }) => mountPoint === place);
    for (const { device, mountPoint, root } of mounts)
      if (mountPoint === destination && (device !== source?.device || root !== (file ?? source.root)))
        throw new GodwitError(
          "refused",
          `the container has mounted something else at ${destination}; unmount it first`,
        );
  }
}
