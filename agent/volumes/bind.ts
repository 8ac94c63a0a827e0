/** Bind-mounts a volume or a folder of shared storage at the host path from which runc and CRIU mount it. */

import { closeSync, openSync } from "node:fs";

import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { isGuest } from "../model/guest.ts";
import { hasUserNamespace } from "../model/user-ids.ts";
import { bindMount, type BindOptions } from "../native/bind-mount.ts";
import { mount, MountFlag } from "../../shared/linux/process.ts";
import type { ContainerPaths } from "../runtime/container/paths.ts";
import { stage } from "../runtime/guest/staging.ts";

export interface Place {
  readonly target: string;
  readonly paths: ContainerPaths;
  /** The path of the user namespace whose ids the mount shows, if the container has one. */
  readonly mapping: string | undefined;
}

export function placeOf(spec: ContainerSpec, paths: ContainerPaths, target: string): Place {
  // The stored ids of a system container are those of its layer, and not of its volumes.
  const mapping = isGuest(spec) ? paths.userNamespace : paths.storedNamespace;
  return { target, paths, mapping: hasUserNamespace(spec) ? mapping : undefined };
}

/** Files are stored with the uids that the container sees, so one with a user namespace gets an idmapped mount. */
export function bind(source: string, { mapping, paths, target }: Place, options: BindOptions = {}): void {
  using opened = new DisposableStack();
  const userNamespace = mapping === undefined ? undefined : opened.adopt(openSync(mapping, "r"), closeSync);
  bindMount(source, target, { ...options, userNamespace });
  mount("none", target, null, MountFlag.private);
  if (mapping !== undefined) stage(paths, target, options.isRecursive);
}
