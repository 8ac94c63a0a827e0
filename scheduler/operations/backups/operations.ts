/** Container snapshots and backups. The API copies the files; the log records the results. */

import { GodwitError } from "../../../shared/error.ts";
import { MIN_BACKUP_SECONDS } from "../../../proto/contract/backups.ts";
import type {
  BackupEnded,
  BackupHealthNoted,
  VolumeBackupEnded,
} from "../../../proto/gen/godwit/v1/backup.ts";
import type { Container, DefinitionsNoted } from "../../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { command } from "../../state/command.ts";
import { nextEpoch } from "../../state/cluster.ts";
import { roomCheck } from "../../state/resting.ts";
import { allow, Operations } from "../operations.ts";
import { revertCheck } from "../../state/rules/backups.ts";
import { dueVerification, dueVolumes, isNews, nextBackup } from "./schedule.ts";

export class BackupOperations extends Operations {
  #container(id: string): Container {
    const container = this.cluster.state.containers[id];
    if (container === undefined)
      throw new GodwitError("not-found", `container ${id} was removed in the meantime`);
    return container;
  }

  /** Throws if the container cannot go back to a container snapshot now. */
  checkRevert(containerId: string): void {
    const container = this.#container(containerId);
    const { cluster } = this;
    allow(revertCheck(cluster, container, nextEpoch(container)) ?? roomCheck(cluster, containerId));
  }

  /** Starts a stopped container with the files of an image. */
  async revert(containerId: string, image: string): Promise<void> {
    const epoch = nextEpoch(this.#container(containerId));
    await this.record(command("containerReverted", { containerId, image, epoch, checksRoom: true }));
  }

  /** Records what the API has found in the repository, if it has changed. */
  async noteHealth(found: BackupHealthNoted): Promise<void> {
    if (!isNews(this.cluster, found)) return;
    await this.record(command("backupHealthNoted", found));
  }

  /** 0 ends the schedule. */
  async scheduleVerification(verifyEverySeconds: number): Promise<void> {
    if (verifyEverySeconds > 0 && verifyEverySeconds < MIN_BACKUP_SECONDS)
      throw new GodwitError("invalid", "backups can be verified at most once a minute");
    await this.noteHealth({ verifyEverySeconds });
  }

  /** If a verification is due, returns a cutoff time: backups verified since then can be skipped. */
  dueVerification(): number | undefined {
    return dueVerification(this.cluster, this.context.nowMs());
  }

  async noteDefinitions(noted: DefinitionsNoted): Promise<void> {
    await this.record(command("definitionsNoted", noted));
  }

  /** Returns the id of a container whose scheduled backup is due. */
  next(): string | undefined {
    return nextBackup(this.cluster, this.context.nowMs());
  }

  /** Returns the volumes whose backup without a container is due. */
  dueVolumes(): Pick<Volume, "id" | "name">[] {
    // An earlier scheduler could not record it, and would take it for a damaged backup of a container.
    return this.isUpgrading ? [] : dueVolumes(this.cluster, this.context.nowMs());
  }

  async noteVolumeEnd(outcome: VolumeBackupEnded): Promise<void> {
    this.requireUpgrade();
    await this.record(command("volumeBackupEnded", outcome));
  }

  async noteEnd(outcome: BackupEnded): Promise<void> {
    this.#container(outcome.containerId);
    await this.record(command("backupEnded", outcome));
  }
}
