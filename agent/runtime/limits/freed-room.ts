/**
 * Decides when a file system in a sparse file gives the room that it has freed back to the host. Pure.
 *
 * For each fsync, btrfs writes its log to blocks that it has not used for a while, and it frees them within 30 s. If they
 * go back to the host at once, the host has to allocate them again for every commit of a database, and every snapshot
 * waits until it has punched the holes. So some freed room stays in the file.
 */

const MIB = 2 ** 20;
/** The log wanders through a block group of up to 1 GiB, and data that is overwritten after a snapshot may need another. */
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

/** Returns how much freed room a file may keep. The less room the host has, the sooner it gets it back. */
export const keptBytesFor = (hostFreeBytes: number): number =>
  Math.min(MAX_KEPT_BYTES, SHARE_OF_HOST * hostFreeBytes);

export class FreedRoom {
  /** The smallest surplus of the file since the last trim. It is negative if programs have reserved room with fallocate. */
  #baseBytes = 0;

  /** Returns whether more than `keptBytes` have been freed since the last trim. */
  exceeds(keptBytes: number, { fileBytes, usedBytes }: Room): boolean {
    this.#baseBytes = Math.min(this.#baseBytes, fileBytes - usedBytes);
    return fileBytes - usedBytes - this.#baseBytes > Math.max(MIN_BYTES, keptBytes);
  }

  /** A surplus that a trim has left does not cause the next one. */
  trimmed({ fileBytes, usedBytes }: Room): void {
    this.#baseBytes = fileBytes - usedBytes;
  }
}
