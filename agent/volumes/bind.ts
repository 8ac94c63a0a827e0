/** Bind-mounts a volume or a folder of shared storage at the host path from which runc and CRIU mount it. */

import { closeSync, openSync } from "node:fs";

import { bindMount, type BindOptions } from "../native/bind-mount.ts";
import { mount, MountFlag } from "../../shared/linux/process.ts";
import type { ContainerPaths } from "../runtime/container/paths.ts";
import { stage } from "../runtime/guest/staging.ts";

export interface Place {
  readonly target: string;
  readonly paths: ContainerPaths;
  readonly isGuest: boolean;
}

/** Files are stored with the uids that the container sees, so a system container gets an idmapped mount. */
export function bind(source: string, { isGuest, paths, target }: Place, options: BindOptions = {}): void {
  using opened = new DisposableStack();
  const userNamespace = isGuest ? opened.adopt(openSync(paths.userNamespace, "r"), closeSync) : undefined;
  bindMount(source, target, { ...options, userNamespace });
  mount("none", target, null, MountFlag.private);
  if (isGuest) stage(paths, target, options.isRecursive);
}
