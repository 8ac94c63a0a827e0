/** Verifies and deletes backups, and keeps the scheduler informed of the repository's health. */

import { unreadableWords } from "../../../proto/contract/backup-choice.ts";
import { expiredBy } from "../../../proto/contract/backups.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Copying } from "../service/snapshots.ts";
import type { Catalog } from "./catalog.ts";
import { BackupReader } from "./parts.ts";
import type { Repository } from "./repository.ts";
import { verifyBackup } from "./verify.ts";

/** Pruning locks the repository and reads all of its snapshots, and restores wait meanwhile. */
const PRUNE_EVERY_MS = 3_600_000;

/** The caller runs one of these jobs at a time. */
export class Upkeep {
  readonly #copying: Copying;
  readonly #repository: Repository;

  constructor(copying: Copying, repository: Repository) {
    this.#copying = copying;
    this.#repository = repository;
  }

  async noteDamage({ backups, unreadable }: Catalog): Promise<void> {
    const damaged = backups
      .filter(({ damage }) => damage !== "")
      .map(({ container, damage, id }) => ({ id, container, reason: damage }));
    await this.#copying.scheduler.backups.noteHealth({ damage: { backups: damaged, unreadable } });
  }

  /** Stores in the repository what a restore or a verification has found, and returns the backup with it. */
  async judge(backup: BackupInfo, { damage }: BackupReader, signal: AbortSignal): Promise<BackupInfo> {
    const judged = { ...backup, verifiedAtMs: this.#copying.settings.nowMs(), damage: damage?.reason ?? "" };
    try {
      await this.#repository.writeVerdict(judged, signal);
    } catch (cause) {
      const found = damage?.message ?? `the backup ${backup.id} is intact`;
      throw new GodwitError(
        "refused",
        `${found}, but the repository has not stored that: ${messageOf(cause)}`,
        { cause },
      );
    }
    if (judged.damage !== "" || backup.damage !== "")
      await this.noteDamage(await this.#repository.list(signal));
    return judged;
  }

  readerOf({ id }: BackupInfo, signal: AbortSignal): BackupReader {
    return new BackupReader(this.#repository, id, signal, false);
  }

  /** Returns the backup with its verdict. Throws if no verdict was reached, as when no node has room for a volume. */
  async verify(backup: BackupInfo, reader: BackupReader, signal: AbortSignal): Promise<BackupInfo> {
    await verifyBackup(this.#copying, reader, signal).catch((error: unknown) => {
      if (reader.damage === undefined) throw error;
    });
    return await this.judge(backup, reader, signal);
  }

  /** Deletes the backups that `stored` makes expire. A failure is a warning of its own, because `stored` is safe. */
  async cleanUp(stored: BackupInfo, keep: string, signal: AbortSignal): Promise<void> {
    const cleanUpError = await this.#expire(stored, keep, signal).then(
      () => "",
      (error: unknown) => {
        signal.throwIfAborted();
        return messageOf(error);
      },
    );
    await this.#copying.scheduler.backups.noteHealth({ cleanUpError });
  }

  async #expire(stored: BackupInfo, keep: string, signal: AbortSignal): Promise<void> {
    const catalog = await this.#repository.list(signal);
    await this.noteDamage(catalog);
    if (this.#repository.isAppendOnly) return;
    if (catalog.unreadable.length > 0) throw new GodwitError("refused", unreadableWords(catalog.unreadable));
    // restic stores equal data once, so a new backup may have the damage of an earlier one.
    if (catalog.backups.some(({ damage, identity }) => damage !== "" && identity === stored.identity)) {
      const { damage } = await this.verify(stored, this.readerOf(stored, signal), signal);
      if (damage !== "") return;
    }
    const choose = ({ backups, unreadable }: Catalog): string[] => {
      const listed = backups.find(({ id }) => id === stored.id);
      return listed === undefined || unreadable.length > 0
        ? []
        : expiredBy(listed, backups, keep).map(({ id }) => id);
    };
    await this.#repository.remove(choose, this.#copying.settings.nowMs(), signal, PRUNE_EVERY_MS);
  }
}
