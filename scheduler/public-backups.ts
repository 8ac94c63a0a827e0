/** The scheduler's interface for containers' snapshots and backups. The API copies the files. */

import type { BackupEnded } from "../proto/gen/godwit/v1/backup.ts";

export interface Backups {
  /** Throws if the container cannot go back to a snapshot now. */
  checkRevert(containerId: string): void;
  /** Starts a stopped container with the files of an image. */
  revert(containerId: string, image: string): Promise<void>;
  /** Returns the id of a container whose scheduled backup is due. */
  next(): string | undefined;
  noteEnd(outcome: BackupEnded): Promise<void>;
}
