/** Notes where a volume is mounted, so that it is known to be in use also after a restart of the agent. */

import { GodwitError } from "../../shared/error.ts";
import type { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { hasOwnFileSystem } from "../../shared/linux/mountinfo.ts";
import type { LocalVolume } from "./local-volume.ts";

type Sharing = Pick<VolumeMount, "shared">;

/** Whether another container has the volume mounted in a way that excludes this mount. */
export function isTaken(volume: LocalVolume, target: string, { shared }: Sharing): boolean {
  if (!shared) return volume.isInUse(target);
  const { mountedAt = target } = volume.notes ?? {};
  return mountedAt !== target && hasOwnFileSystem(mountedAt);
}

/** Notes that the volume is mounted at `target` from now on. Throws if a container has it that does not share it. */
export function claim(volume: LocalVolume, target: string, sharing: Sharing = {}): void {
  if (isTaken(volume, target, sharing))
    throw new GodwitError(
      "unavailable",
      `the volume ${volume.order.name} is still mounted in a container that is being removed`,
    );
  const { mountedAt, sharedAt = [] } = volume.notes ?? {};
  if (!sharing.shared) {
    if (mountedAt !== target) volume.note({ mountedAt: target });
  } else if (!sharedAt.includes(target)) {
    // Incoming containers claim their places long before they mount them.
    const others =
      volume.order.role === VolumeRole.ARRIVING
        ? sharedAt
        : sharedAt.filter((place) => hasOwnFileSystem(place));
    volume.note({ sharedAt: [...others, target] });
  }
}
