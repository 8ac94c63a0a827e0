/**
 * Decides when a file system in a sparse file is trimmed, to return its freed space to the host. Pure.
 *
 * For each fsync, btrfs writes its log to blocks that it has not used for a while, and it frees them within 30 s. If
 * they were discarded at once, the host would have to allocate them again for every commit of a database, and every
 * snapshot would wait until the holes are punched. So some freed space stays in the file.
 */

const MIB = 2 ** 20;
/** The btrfs log cycles through a block group of up to 1 GiB; data overwritten after a snapshot may need another. */
const MAX_KEPT_BYTES = 2048 * MIB;
const SHARE_OF_HOST = 1 / 16;
/** Less than this is not worth a trim. */
const MIN_BYTES = 4 * MIB;

export interface Room {
  /** The blocks that the file has on the host's disk. */
  readonly fileBytes: number;
  /** The blocks that the file system inside it uses. */
  readonly usedBytes: number;
}

/** Returns how much freed space a file may keep. The less free space the host has, the less that is. */
export const keptBytesFor = (hostFreeBytes: number): number =>
  Math.min(MAX_KEPT_BYTES, SHARE_OF_HOST * hostFreeBytes);

export class FreedRoom {
  /** Minimum of fileBytes - usedBytes since the last trim. It is negative if programs have used fallocate. */
  #baseBytes = 0;

  /** Returns whether more than `keptBytes` have been freed since the last trim. */
  exceeds(keptBytes: number, { fileBytes, usedBytes }: Room): boolean {
    this.#baseBytes = Math.min(this.#baseBytes, fileBytes - usedBytes);
    return fileBytes - usedBytes - this.#baseBytes > Math.max(MIN_BYTES, keptBytes);
  }

  /** Resets the baseline, so that what a trim could not free does not trigger the next one. */
  trimmed({ fileBytes, usedBytes }: Room): void {
    this.#baseBytes = fileBytes - usedBytes;
  }
}
