/** Bind-mounts a volume or a folder of shared storage at the host path from which runc and CRIU mount it. */

import { closeSync, openSync } from "node:fs";

import { bindMount, type BindOptions, stage, type Staging } from "../native/bind-mount.ts";
import { mount, MountFlag } from "../../shared/linux/process.ts";

export interface Place {
  readonly target: string;
  readonly paths: Staging;
  /** The path of the user namespace whose ids the mount shows, if the container has one. */
  readonly mapping: string | undefined;
}

/** Files are stored with the uids that the container sees, so one with a user namespace gets an idmapped mount. */
export function bind(source: string, { mapping, paths, target }: Place, options: BindOptions = {}): void {
  using opened = new DisposableStack();
  const userNamespace = mapping === undefined ? undefined : opened.adopt(openSync(mapping, "r"), closeSync);
  bindMount(source, target, { ...options, userNamespace });
  mount("none", target, null, MountFlag.private);
  if (mapping !== undefined) stage(paths, target, options.isRecursive);
}
