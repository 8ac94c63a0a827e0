/** Options for CRIU that depend only on the container, whatever it is dumped for. */

import { statSync } from "node:fs";

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { DumpInputs } from "../../criu/criu.ts";
import { MASKED_PATHS } from "../../runtime/container/bundle.ts";
import { providedMountsOf } from "../../runtime/container/provided-mounts.ts";
import type { ContainerRuntime } from "../../runtime/container/runtime.ts";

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

/** Lists the mounts that the target makes itself: its own folders, and covers for the masked files of this kernel. */
export function providedIn(runtime: ContainerRuntime, spec: ContainerSpec, initPid: number): string[] {
  const masked = MASKED_PATHS.filter(
    (path) => statSync(`/proc/${initPid}/root${path}`, { throwIfNoEntry: false }) !== undefined,
  );
  return [...providedMountsOf(spec, runtime).map(({ destination }) => destination), ...masked];
}
