/**
 * Decides who may use a volume that a sleeper mounts. The sleeper's dump is valid only while the files that it had open
 * stay unchanged, and meanwhile nobody holds its locks or answers on its sockets. No I/O.
 */

import { isVolume } from "../../proto/contract/volumes.ts";
import type { VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";

/** Says for each volume who may use it. Nobody may use one that is missing here; "writers" includes readers. */
export type Tolerance = Readonly<Record<string, "readers" | "writers">>;

export interface VolumeUse {
  readonly volume: string;
  readonly writes: boolean;
  /** The user's name in messages. */
  readonly by: string;
}

/** Something in a volume that a container's processes depend on, such as an open file. */
export interface Hold {
  readonly volume: string;
  /** These words follow "it", such as "has /data/log open". */
  readonly what: string;
  /** Whether the hold conflicts even with a container that mounts the volume read-only. */
  readonly isExclusive: boolean;
}

export const tolerates = (tolerance: Tolerance | undefined, { volume, writes }: VolumeUse): boolean =>
  tolerance?.[volume] === "writers" || (tolerance?.[volume] === "readers" && !writes);

/** Returns what a sleeper with these holds tolerates in the volumes. Throws if that excludes one of the present uses. */
export function toleranceOf(
  mounts: readonly VolumeMount[],
  found: readonly Hold[],
  uses: readonly VolumeUse[],
): Tolerance {
  const volumes = mounts.filter(isVolume);
  const holds = [
    ...found,
    ...volumes.flatMap(({ name, shared }) =>
      shared ? [] : { volume: name, what: "does not share its files", isExclusive: true },
    ),
  ];
  for (const { by, volume, writes } of uses) {
    const hold = holds.find((one) => one.volume === volume && (writes || one.isExclusive));
    if (hold !== undefined)
      throw new GodwitError(
        "refused",
        `it ${hold.what}, and ${by} ${writes ? "can write to" : "uses"} the volume ${volume} too`,
      );
  }
  return Object.fromEntries(
    volumes.flatMap(({ name: volume }) => {
      const own = holds.filter((one) => one.volume === volume);
      return own.some(({ isExclusive }) => isExclusive)
        ? []
        : [[volume, own.length > 0 ? "readers" : "writers"]];
    }),
  );
}
