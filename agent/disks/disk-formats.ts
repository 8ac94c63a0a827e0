/** The sizes and commands in which the file systems of disk quotas and volumes differ. Pure. */

import type { FileSystem } from "../../proto/contract/volumes.ts";

const MIB = 2 ** 20;

export interface DiskFormat {
  /** The file is this much larger than statfs(2) says that the file system is. */
  readonly hiddenBytes: number;
  readonly smallestBytes: number;
  /** A resize cannot make the file system smaller than this. */
  readonly smallestResizeBytes: number;
  readonly canShrink: boolean;
  /** Base size of the ballast file; half a percent of the quota is added. */
  readonly ballastBytes: number;
  readonly mountOptions: readonly string[];
  /** Arguments of mkfs, before the file. */
  readonly make: readonly string[];
  /** Returns how much of a file system of this size is not available for files. */
  overheadOf(sizeBytes: number): number;
  /** Returns how much of the overhead statfs(2) counts as used. */
  reservedOf(sizeBytes: number): number;
  resize(sizeBytes: number, mounted: string): readonly [program: string, args: string[]];
}

const XFS_LOG_BYTES = 64 * MIB;
/** XFS reserves a pool of blocks, plus enough for its refcount btree to grow to its maximum (measured). */
const xfsReserveOf = (sizeBytes: number): number => Math.ceil(32 * MIB + 0.00698 * sizeBytes);

export const DISK_FORMATS: Readonly<Record<FileSystem, DiskFormat>> = {
  btrfs: {
    hiddenBytes: 0,
    smallestBytes: 32 * MIB,
    smallestResizeBytes: 256 * MIB,
    canShrink: true,
    ballastBytes: 4 * MIB,
    // No copy-on-write, because databases overwrite in place.
    mountOptions: ["nodatacow"],
    // With mixed block groups, all room can be used for either data or inodes.
    make: ["--mixed", "-m", "single", "-d", "single"],
    overheadOf: () => 7 * MIB, // measured
    reservedOf: () => 0,
    resize: (sizeBytes, mounted) => ["btrfs", ["filesystem", "resize", String(sizeBytes), mounted]],
  },
  xfs: {
    hiddenBytes: XFS_LOG_BYTES,
    // A smaller XFS would get a smaller reserve pool, and keep that size when it grows.
    smallestBytes: 640 * MIB - XFS_LOG_BYTES,
    smallestResizeBytes: 0,
    canShrink: false,
    // Each snapshot takes half a KiB for each file.
    ballastBytes: 16 * MIB,
    // A volume that has moved as an image has the UUID of its other copies.
    mountOptions: ["nouuid"],
    // Later versions of mkfs.xfs would turn on the reverse map, which slows down every clone.
    make: [
      "-K",
      "-b",
      "size=4096",
      "-m",
      "reflink=1,rmapbt=0",
      "-i",
      "maxpct=0",
      "-l",
      `size=${XFS_LOG_BYTES}`,
    ],
    overheadOf: xfsReserveOf,
    reservedOf: xfsReserveOf,
    resize: (_sizeBytes, mounted) => ["xfs_growfs", ["-d", mounted]],
  },
};

export const ballastFor = (format: DiskFormat, quotaBytes: number): number =>
  format.ballastBytes + Math.floor(quotaBytes / 200);

/** Returns the size of a file system that has room for this quota and a ballast. */
export function sizeFor(format: DiskFormat, quotaBytes: number): number {
  const usableBytes = quotaBytes + ballastFor(format, quotaBytes);
  const overheadBytes = format.overheadOf(usableBytes + format.overheadOf(usableBytes));
  return Math.max(format.smallestBytes, Math.ceil((usableBytes + overheadBytes) / MIB) * MIB);
}
