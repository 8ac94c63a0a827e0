/** A container's snapshot is an image with a name of this form, and a snapshot of each volume. Pure. */

import { GodwitError } from "../../shared/error.ts";
import { isName } from "./ids.ts";

export const snapshotImageName = (container: string, name: string): string => `snapshot/${container}:${name}`;

/** Returns undefined for an image that is no snapshot. */
export function snapshotOfImage(image: string): { container: string; name: string } | undefined {
  const [, container, name] = /^snapshot\/([a-z0-9.-]+):([a-z0-9-]+)$/.exec(image) ?? [];
  return container === undefined || name === undefined ? undefined : { container, name };
}

/** A restore keeps the files that it replaces in a volume's snapshot of this name. */
export const BEFORE_RESTORE = "before-restore";
/** Volumes have a snapshot of this name during a backup. If the API dies, the next backup removes it. */
export const DURING_BACKUP = "backup-in-progress";

/** Refuses a name that a user cannot give to a snapshot. */
export function checkSnapshotName(name: string): void {
  if (isName(name) && name !== BEFORE_RESTORE && name !== DURING_BACKUP) return;
  throw new GodwitError(
    "invalid",
    `invalid name of a snapshot; use lower-case letters, digits and dashes, but not ${BEFORE_RESTORE} or ${DURING_BACKUP}`,
  );
}
