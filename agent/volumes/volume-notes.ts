/** Metadata about a host's copy of a volume, which can be read without mounting the copy. Pure. */

export interface VolumeNotes {
  readonly name: string;
  readonly generation: number;
  /** Kept copies and a restored control plane read these three fields. They are absent until `tidyVolume` has run. */
  readonly sizeBytes?: number;
  readonly copies?: number;
  readonly project?: string;
  /** Absent: btrfs. */
  readonly fileSystem?: "xfs" | undefined;
  /** Another host had the valid files when this one last heard of the volume. */
  readonly isCopy: boolean;
  /** Id of the move that brings the volume here. The container may have run here before `isCopy` says so. */
  readonly arrival?: string | undefined;
  /** The target of a move that may still be rolled back. This replica has writes that were made there. */
  readonly filledBy?: string | undefined;
  /** Ids of the volumes that this replica is updated together with, and its own. */
  readonly group?: readonly string[] | undefined;
  /** Time of the snapshot that the replica was promoted from. The other volumes of its group use the same time. */
  readonly takenOverAtMs?: number | undefined;
  /** No container has used the volume, so it still gets the files that the image has at its mount point. */
  readonly isUnused?: boolean;
  /** The place where it was last mounted for a container. */
  readonly mountedAt?: string;
  /** The places where it was mounted for containers that share it. */
  readonly sharedAt?: readonly string[];
  /** Since when the orders no longer name the volume. */
  readonly unlistedAtMs?: number | undefined;
  /** How long agents have seen the volume unlisted. Unlike the wall clock, this cannot jump. */
  readonly unlistedForMs?: number | undefined;
  /** Deleted marks may still pin up to this much space. While it is set, the volume is measured even without marks. */
  readonly markedBytes?: number | undefined;
  /** A user has removed the volume. */
  readonly isRemoved?: true | undefined;
}

/** Whether the copy may have writes that no other host has got. */
export const mayBeUnique = ({ arrival, filledBy, isCopy }: VolumeNotes): boolean =>
  !isCopy || arrival !== undefined || filledBy !== undefined;
