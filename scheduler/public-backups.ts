/** The scheduler's interface for containers' snapshots and backups. The API copies the files. */

import type { BackupEnded, BackupHealthNoted } from "../proto/gen/godwit/v1/backup.ts";
import type { DefinitionsNoted } from "../proto/gen/godwit/v1/log.ts";

export interface Backups {
  /** Throws if the container cannot go back to a snapshot now. */
  checkRevert(containerId: string): void;
  /** Starts a stopped container with the files of an image. */
  revert(containerId: string, image: string): Promise<void>;
  /** Returns the id of a container whose scheduled backup is due. */
  next(): string | undefined;
  noteEnd(outcome: BackupEnded): Promise<void>;
  /** Records what the API has found in the repository, if it is news. */
  noteHealth(found: BackupHealthNoted): Promise<void>;
  /** 0 ends the schedule. */
  scheduleVerification(everySeconds: number): Promise<void>;
  /** If a verification is due, returns the time since which an earlier one still counts. */
  dueVerification(): number | undefined;
  noteDefinitions(noted: DefinitionsNoted): Promise<void>;
}
