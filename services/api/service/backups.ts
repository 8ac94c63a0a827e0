/** Handles the API's calls about backups, and takes the scheduled ones while this scheduler leads. */

import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import { DEFAULT_KEEP } from "../../../proto/contract/backups.ts";
import { GodwitError, messageOf } from "../../../proto/contract/error.ts";
import { lookUp } from "../../../proto/contract/lookup.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import {
  BackupInfo,
  type BackupProgress,
  type ReadBackupRequest,
  type RestoreBackupRequest,
} from "../../../proto/gen/godwit/v1/backup.ts";
import { fileOf } from "../backup/one-file.ts";
import { FILES, readSpec, volumePart } from "../backup/parts.ts";
import type { Repository } from "../backup/repository.ts";
import { restoreBackup } from "../backup/restore.ts";
import { takeBackup } from "../backup/take.ts";
import { findContainer, findNode } from "../find.ts";
import { pause } from "../nats.ts";
import { ticksUntil } from "../ticks.ts";
import type { Copying } from "./snapshots.ts";

const LOOK_EVERY_MS = 5_000;
const HINT = "'godwit backup ls' lists them";

export class BackupService {
  readonly #copying: Copying;
  readonly #configured: Repository | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(copying: Copying, repository: Repository | undefined) {
    this.#copying = copying;
    this.#configured = repository;
  }

  get #repository(): Repository {
    if (this.#configured !== undefined) return this.#configured;
    throw new GodwitError(
      "refused",
      "there is no backup repository: set backupRepository in the configuration of each API",
    );
  }

  /** Runs one job at a time, because deleting a backup rewrites data that others share. */
  #inTurn<T>(job: () => Promise<T>): Promise<T> {
    const result = this.#last.then(job);
    this.#last = result.catch(() => undefined);
    return result;
  }

  async init(signal: AbortSignal): Promise<void> {
    await this.#repository.init(signal);
  }

  async list(container: string, signal: AbortSignal): Promise<BackupInfo[]> {
    const all = await this.#repository.list(signal);
    return all.filter((backup) => container === "" || backup.container === container);
  }

  /** The name of a container stands for its newest backup. */
  async #find(wanted: string, signal: AbortSignal): Promise<BackupInfo> {
    const newestFirst = (await this.list("", signal)).toReversed();
    const named = newestFirst.map((backup) => ({ id: backup.id, name: backup.container, backup }));
    return lookUp(named, wanted, "backup", HINT).backup;
  }

  #begin(nameOrId: string, scheduled: boolean, signal: AbortSignal) {
    const { scheduler, settings } = this.#copying;
    const { id: containerId, spec } = findContainer(scheduler.state(), nameOrId);
    const backup = BackupInfo.fromPartial({
      id: randomBytes(6).toString("hex"),
      container: spec?.name ?? "",
      scheduled,
    });
    const done = this.#inTurn(async () => {
      try {
        backup.takenAtMs = settings.nowMs();
        await takeBackup(this.#copying, this.#repository, containerId, backup, signal);
        if (scheduled) await this.#expire(backup.container, spec?.backupKeep || DEFAULT_KEEP, signal);
      } catch (error) {
        // A backup that was called off has not failed. The next leader takes a scheduled one again.
        if (!signal.aborted)
          await scheduler.backups.noteEnd({ containerId, backupId: "", error: messageOf(error) });
        throw error;
      }
      await scheduler.backups.noteEnd({ containerId, backupId: backup.id, error: "" });
    });
    return { backup, done };
  }

  async #expire(container: string, keep: string, signal: AbortSignal): Promise<void> {
    try {
      const ids = await this.#repository.expired(container, keep, signal);
      await this.#repository.remove(ids, this.#copying.settings.nowMs(), signal);
    } catch (cause) {
      const message = `it is stored, but old backups could not be deleted: ${messageOf(cause)}`;
      throw new GodwitError("refused", message, { cause });
    }
  }

  async *create(container: string, signal: AbortSignal): AsyncGenerator<BackupProgress> {
    const { backup, done } = this.#begin(container, false, signal);
    for await (const _ of ticksUntil(done)) yield { bytes: backup.bytes, backup: undefined };
    yield { bytes: backup.bytes, backup };
  }

  async *restore(request: RestoreBackupRequest, signal: AbortSignal): AsyncGenerator<BackupProgress> {
    const node = request.node === "" ? "" : findNode(this.#copying.scheduler.state(), request.node).name;
    const backup = await this.#find(request.backup, signal);
    const progress = { bytes: 0, backup: undefined };
    const done = this.#inTurn(() =>
      restoreBackup(
        this.#copying,
        this.#repository,
        { ...request, node, backup: backup.id },
        progress,
        signal,
      ),
    );
    for await (const _ of ticksUntil(done)) yield { ...progress };
    yield { ...progress, backup };
  }

  async *read(request: ReadBackupRequest, signal: AbortSignal): AsyncGenerator<{ data: Buffer }> {
    const { id } = await this.#find(request.backup, signal);
    const path = posix.resolve("/", request.path);
    const [mount] = (await readSpec(this.#repository, id, signal)).volumes
      .filter((one) => `${path}/`.startsWith(`${one.path}/`))
      .sort((a, b) => b.path.length - a.path.length);
    if (mount !== undefined && !isVolume(mount))
      throw new GodwitError("not-found", `${path} is on the storage ${mount.name}, which backups leave out`);
    const open = () => this.#repository.read(id, mount === undefined ? FILES : volumePart(mount), signal);
    async function* content(): AsyncGenerator<Buffer> {
      if (yield* fileOf(open, path.slice(mount?.path.length ?? 0))) return;
      const where =
        mount === undefined ? "among the files that the container has written" : `in ${mount.name}`;
      throw new GodwitError("not-found", `the backup ${id} has no ${path} ${where}`);
    }
    for await (const data of content()) yield { data };
  }

  async remove(wanted: string, signal: AbortSignal): Promise<void> {
    const byId = (await this.list("", signal)).map(({ id }) => ({ id }));
    const { id } = lookUp(byId, wanted, "backup", HINT);
    await this.#inTurn(async () => {
      await this.#repository.unlock(signal);
      await this.#repository.remove([id], this.#copying.settings.nowMs(), signal);
    });
  }

  /** @param term returns a signal that aborts when this scheduler no longer leads */
  async keepSchedule(term: () => AbortSignal, stopping: AbortSignal): Promise<void> {
    const { scheduler, settings } = this.#copying;
    while (!stopping.aborted) {
      const id = scheduler.leads ? scheduler.backups.next() : undefined;
      try {
        if (id !== undefined) {
          await this.#begin(id, true, AbortSignal.any([term(), stopping])).done;
          continue;
        }
      } catch (error) {
        settings.logger.warn({ container: id, reason: messageOf(error) }, "a scheduled backup failed");
      }
      await pause(LOOK_EVERY_MS, stopping).catch(() => undefined); // only a stop ends it early
    }
  }
}
