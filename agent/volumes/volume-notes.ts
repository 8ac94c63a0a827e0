/** These notes tell a host about its copy of a volume without mounting it. Pure. */

export interface VolumeNotes {
  readonly name: string;
  readonly generation: number;
  /** A kept copy and a restored control plane get these three from here. Earlier versions have not written them. */
  readonly sizeBytes?: number;
  readonly copies?: number;
  readonly project?: string;
  /** Absent: btrfs. */
  readonly fileSystem?: "xfs" | undefined;
  /** Another host had the valid files when this one last heard of the volume. */
  readonly isCopy: boolean;
  /** Id of the move that brings the volume here. The container may have run here before `isCopy` says so. */
  readonly arrival?: string | undefined;
  /** The target of a move that may still be taken back. This replica has writes that were made there. */
  readonly filledBy?: string | undefined;
  /** Ids of the volumes that this replica is updated together with, and its own. */
  readonly group?: readonly string[] | undefined;
  /** The moment whose files the replica had when it became the volume. The others of its group take the same. */
  readonly takenOverAtMs?: number | undefined;
  /** No container has used the volume, so it still gets the files that the image has at its mount point. */
  readonly isUnused?: boolean;
  /** The place where it was last mounted for a container. */
  readonly mountedAt?: string;
  /** Since when the orders no longer name the volume. */
  readonly unlistedAtMs?: number | undefined;
  /** For how long agents have seen it so. Unlike the time of day, this cannot jump. */
  readonly unlistedForMs?: number | undefined;
  /** A user has removed the volume. */
  readonly isRemoved?: true | undefined;
}

/** Whether the copy may have writes that no other host has got. */
export const mayBeUnique = ({ arrival, filledBy, isCopy }: VolumeNotes): boolean =>
  !isCopy || arrival !== undefined || filledBy !== undefined;
