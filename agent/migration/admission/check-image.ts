/**
 * Compares CRIU's own files with the rules of this host. Pure, except for what it asks about the container's files.
 */

import type { HostRules } from "./host-rules.ts";
import type { Image } from "./image.ts";
import { checkMemory } from "./mappings.ts";
import { checkMountPoints, checkMounts } from "./mounts.ts";
import { checkNamespaces } from "./namespaces.ts";
import { checkFiles, type LookAt } from "./open-files.ts";
import { checkOwnMounts } from "./own-mounts.ts";
import { checkTasks } from "./tasks.ts";

export interface Surroundings {
  /** Name by which CRIU is given the container's network namespace. */
  readonly networkKey: string;
  /** Looks at a path in the container, with the mounts that this host provides. */
  readonly lookAt: LookAt;
  /** Looks at a mount point, and sees what is underneath the mount. */
  readonly lookBelow: LookAt;
}

/** @throws GodwitError `refused` when the dump contains anything that no container of this host would have */
export function checkImage(
  image: Image,
  rules: HostRules,
  { lookAt, lookBelow, networkKey }: Surroundings,
): void {
  const alive = checkTasks(image, rules);
  const own = checkNamespaces(image, alive, networkKey, rules);
  (rules.mayMount ? checkOwnMounts : checkMounts)(image.mountpoints, own.mnt, rules.mounts);
  checkMountPoints(rules, lookBelow);
  checkMemory(image, alive);
  checkFiles(image, own, rules, lookAt);
}
