/** Handles the API's calls about backups, and takes the scheduled ones while this scheduler leads. */

import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  newestNamed,
  newestOfEachIdentity,
  noticesOn,
  unreadableWords,
} from "../../../proto/contract/backup-choice.ts";
import { projectInName } from "../../../proto/contract/full-names.ts";
import { backupNameOf, DEFAULT_KEEP } from "../../../proto/contract/backups.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { lookUp } from "../../../proto/contract/lookup.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { isVolume, mountOfPath } from "../../../proto/contract/volumes.ts";
import {
  BackupInfo,
  type BackupProgress,
  BackupSeries,
  type ListBackupsRequest,
  type ReadBackupRequest,
  type ReadBackupResponse,
  type RemoveBackupResponse,
  type RestoreBackupRequest,
  type VerifyBackupsRequest,
  VerifyProgress,
} from "../../../proto/gen/godwit/v1/backup.ts";
import { ownName, sight } from "../access/scope.ts";
import { type Catalog, FILES, volumePart } from "./catalog.ts";
import { fileOf } from "./one-file.ts";
import { BackupReader } from "./parts.ts";
import type { Repository } from "./repository.ts";
import { restoreBackup } from "./restore.ts";
import { takeBackup, takeVolumeBackup } from "./take.ts";
import { RepositoryTurns } from "./turns.ts";
import { Upkeep } from "./upkeep.ts";
import { removeScratch } from "./verify.ts";
import { findContainer, findNode } from "../find.ts";
import { ticksUntil } from "../ticks.ts";
import { DefinitionService } from "./definitions/handlers.ts";
import type { Copying } from "../service/snapshots.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

const LOOK_EVERY_MS = 5_000;
const ALONE_AFTER_MS = 30_000;
const HINT = "'godwit backup ls' lists them";

function hintFor({ unreadable }: Catalog): string {
  return unreadable.length === 0 ? HINT : unreadableWords(unreadable);
}

/** A container or a volume that is backed up. */
interface Subject {
  readonly name: string;
  readonly project: string | undefined;
  readonly take: (backup: BackupInfo, signal: AbortSignal) => Promise<void>;
  readonly noteEnd: (backupId: string, error: string) => Promise<void>;
  /** Returns the present rule for old backups, which may change while one is taken. */
  readonly keep: () => string;
}

export class BackupService {
  readonly definitions: DefinitionService;
  readonly #copying: Copying;
  readonly #configured: Repository | undefined;
  readonly #turns = new RepositoryTurns();
  /** Says, by the id of each volume whose backup is due, since when that is known. */
  #dueSinceMs = new Map<string, number>();

  constructor(copying: Copying, repository: Repository | undefined, sealKey?: string) {
    const shared = { repository: () => this.#repository, turns: this.#turns };
    this.definitions = new DefinitionService(copying, shared, sealKey);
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

  get #upkeep(): Upkeep {
    return new Upkeep(this.#copying, this.#repository);
  }

  async init(signal: AbortSignal): Promise<void> {
    await this.#repository.init(signal);
  }

  async list({ container, withVolumes }: ListBackupsRequest, signal: AbortSignal): Promise<Catalog> {
    const catalog = await this.#repository.list(signal);
    const sees = sight();
    const all = catalog.backups.filter((backup) => sees(backup.project ?? projectInName(backup.container)));
    const name = ownName(container, (own) => all.some((backup) => backup.container === own));
    const backups = all.filter((backup) => container === "" || backup.container === name);
    for (const backup of withVolumes ? backups : []) {
      if (backup.identity !== "" || backup !== newestNamed(backups, backup.container)) continue;
      const reader = new BackupReader(this.#repository, backup.id, signal);
      try {
        backup.volumes = (await reader.spec()).volumes.filter(isVolume).map(({ name }) => name);
      } catch (error) {
        if (reader.damage === undefined) throw error; // a restore reports the damage
      }
    }
    return { backups, unreadable: catalog.unreadable };
  }

  /** A container's name selects its newest backup, and notices mention the others. */
  async #find(wanted: string, signal: AbortSignal): Promise<{ backup: BackupInfo; notices: string[] }> {
    const catalog = await this.#repository.list(signal);
    const newest = newestNamed(catalog.backups, wanted);
    if (newest !== undefined) return { backup: newest, notices: noticesOn(newest, catalog) };
    const named = catalog.backups.map((backup) => ({ id: backup.id, name: backup.container, backup }));
    return { backup: lookUp(named, wanted, "backup", hintFor(catalog)).backup, notices: [] };
  }

  #containerSubject(nameOrId: string): Subject {
    const { scheduler } = this.#copying;
    const { id: containerId, spec } = findContainer(scheduler.state(), nameOrId);
    return {
      name: spec?.name ?? "",
      project: projectOfSpec(spec),
      take: (backup, signal) => takeBackup(this.#copying, this.#repository, containerId, backup, signal),
      noteEnd: (backupId, error) =>
        scheduler.backups.noteEnd({ containerId, backupId, error, series: BackupSeries.create() }),
      keep: () => scheduler.state().containers[containerId]?.spec?.backupKeep || DEFAULT_KEEP,
    };
  }

  #volumeSubject(given: string): Subject {
    const { id: volumeId, name, project } = this.#copying.volumes.find(given);
    return {
      name: backupNameOf(name),
      project,
      take: (backup, signal) => takeVolumeBackup(this.#copying, this.#repository, name, backup, signal),
      noteEnd: (backupId, error) =>
        this.#copying.scheduler.backups.noteVolumeEnd({ name, volumeId, backupId, error }),
      keep: () => DEFAULT_KEEP,
    };
  }

  #begin({ keep, name, noteEnd, project, take }: Subject, scheduled: boolean, signal: AbortSignal) {
    const { settings } = this.#copying;
    const id = randomBytes(6).toString("hex");
    const backup = BackupInfo.fromPartial({ id, container: name, project, scheduled });
    const done = this.#turns.run(signal, async () => {
      try {
        await this.definitions.saveWithBackup(signal);
        backup.takenAtMs = settings.nowMs();
        await take(backup, signal);
      } catch (error) {
        // A backup that was cancelled has not failed. The next leader takes a scheduled one again.
        if (!signal.aborted) await noteEnd("", messageOf(error));
        throw error;
      }
      await noteEnd(backup.id, "");
      if (scheduled) await this.#upkeep.cleanUp(backup, keep(), signal);
    });
    return { backup, done };
  }

  async *create(container: string, signal: AbortSignal): AsyncGenerator<BackupProgress> {
    const waits = this.#turns.notices();
    const { backup, done } = this.#begin(this.#containerSubject(container), false, signal);
    for await (const _ of ticksUntil(done))
      yield { bytes: backup.bytes, backup: undefined, notices: waits.splice(0) };
    yield { bytes: backup.bytes, backup, notices: [] };
  }

  async *restore(request: RestoreBackupRequest, signal: AbortSignal): AsyncGenerator<BackupProgress> {
    const node = request.node === "" ? "" : findNode(this.#copying.scheduler.state(), request.node).name;
    const { backup, notices } = await this.#find(request.backup, signal);
    yield { bytes: 0, backup: undefined, notices };
    const reader = new BackupReader(this.#repository, backup.id, signal);
    const waits = this.#turns.notices();
    const done = this.#turns.run(signal, async () => {
      try {
        waits.push(...(await restoreBackup(this.#copying, reader, { ...request, node }, signal)));
      } catch (error) {
        if (reader.damage === undefined) throw error;
        await this.#find(backup.id, signal); // it may have expired while this waited
        await this.#upkeep.judge(backup, reader, signal);
        throw error;
      }
    });
    for await (const _ of ticksUntil(done))
      yield { bytes: reader.bytes, backup: undefined, notices: waits.splice(0) };
    yield { bytes: reader.bytes, backup, notices: waits };
  }

  async *read(request: ReadBackupRequest, signal: AbortSignal): AsyncGenerator<ReadBackupResponse> {
    const {
      backup: { id },
      notices,
    } = await this.#find(request.backup, signal);
    if (notices.length > 0) yield { data: Buffer.alloc(0), notices };
    const path = posix.resolve("/", request.path);
    const { inner, mount } = mountOfPath(await new BackupReader(this.#repository, id, signal).spec(), path);
    if (mount !== undefined && !isVolume(mount))
      throw new GodwitError("not-found", `${path} is on the storage ${mount.name}, which backups leave out`);
    const open = () => this.#repository.read(id, mount === undefined ? FILES : volumePart(mount), signal);
    async function* content(): AsyncGenerator<Buffer> {
      if (yield* fileOf(open, inner)) return;
      const where =
        mount === undefined ? "among the files that the container has written" : `in ${mount.name}`;
      throw new GodwitError("not-found", `the backup ${id} has no ${path} ${where}`);
    }
    for await (const data of content()) yield { data, notices: [] };
  }

  remove(wanted: string, signal: AbortSignal): Promise<RemoveBackupResponse> {
    const { scheduler, settings } = this.#copying;
    if (this.#repository.isAppendOnly)
      throw new GodwitError(
        "refused",
        "the backup repository is append-only: delete backups with restic on its server",
      );
    const choose = (catalog: Catalog): string[] => [
      lookUp(
        catalog.backups.map(({ id }) => ({ id })),
        wanted,
        "backup",
        hintFor(catalog),
      ).id,
    ];
    return this.#turns.run(signal, async () => {
      await this.#repository.unlock(signal);
      const left = await this.#repository.remove(choose, settings.nowMs(), signal);
      if (scheduler.leads) await this.#upkeep.noteDamage(left);
      return {
        notices:
          left.unreadable.length === 0
            ? []
            : [`its room is not freed yet: ${unreadableWords(left.unreadable)}`],
      };
    });
  }

  /**
   * Verifies backups. Other jobs may run between two backups.
   * @param sinceMs leaves out the backups that have been verified since then
   */
  async *verify(
    { all, backup: wanted }: VerifyBackupsRequest,
    signal: AbortSignal,
    sinceMs = Infinity,
  ): AsyncGenerator<VerifyProgress> {
    const catalog = await this.#repository.list(signal);
    await this.#upkeep.noteDamage(catalog);
    yield VerifyProgress.fromPartial({ unreadable: catalog.unreadable });
    const everything = all ? catalog.backups : newestOfEachIdentity(catalog.backups);
    const newest = catalog.backups.findLast(({ container }) => container === wanted);
    const chosen = wanted === "" ? everything : [newest ?? (await this.#find(wanted, signal)).backup];
    const round = { endedAtMs: 0, intact: 0, error: "" };
    for (const one of chosen) {
      const { backup, error } =
        one.verifiedAtMs >= sinceMs ? { backup: one, error: "" } : yield* this.#verifyOne(one, signal);
      if (error !== "") round.error ||= `${backup.id} of ${backup.container}: ${error}`;
      else if (backup.damage === "") round.intact += 1;
      yield VerifyProgress.fromPartial({ backup, error });
    }
    if (wanted === "") await this.#copying.scheduler.backups.noteHealth({ round });
  }

  async *#verifyOne(
    chosen: BackupInfo,
    signal: AbortSignal,
  ): AsyncGenerator<VerifyProgress, { backup: BackupInfo; error: string }> {
    let reader: BackupReader | undefined;
    const done = this.#turns
      .run(signal, async () => {
        // If the backup has expired in the meantime, verify the newest one with the same identity.
        const { backups } = await this.#repository.list(signal);
        const backup =
          backups.find(({ id }) => id === chosen.id) ??
          backups.findLast(({ identity }) => identity !== "" && identity === chosen.identity);
        if (backup === undefined) throw new GodwitError("not-found", "it was removed in the meantime");
        reader = this.#upkeep.readerOf(backup, signal);
        return { backup: await this.#upkeep.verify(backup, reader, signal), error: "" };
      })
      .catch((error: unknown) => {
        signal.throwIfAborted();
        return { backup: chosen, error: messageOf(error) };
      });
    for await (const _ of ticksUntil(done)) yield VerifyProgress.fromPartial({ bytes: reader?.bytes ?? 0 });
    return await done;
  }

  async scheduleVerification(everySeconds: number): Promise<void> {
    if (everySeconds > 0) void this.#repository; // throws if no repository is configured
    await this.#copying.scheduler.backups.scheduleVerification(everySeconds);
  }

  async #verifyIfDue(signal: AbortSignal): Promise<void> {
    const { scheduler } = this.#copying;
    await this.#turns.run(signal, () => removeScratch(this.#copying));
    const sinceMs = scheduler.backups.dueVerification();
    if (sinceMs === undefined) return;
    try {
      for await (const _ of this.verify({ backup: "", all: false }, signal, sinceMs));
    } catch (error) {
      signal.throwIfAborted();
      await scheduler.backups.noteHealth({ round: { endedAtMs: 0, intact: 0, error: messageOf(error) } });
    }
  }

  /** @param term returns a signal that aborts when this scheduler no longer leads */
  async keepSchedule(term: () => AbortSignal, stopping: AbortSignal): Promise<void> {
    await Promise.all([this.#keepTaking(term, stopping), this.#keepVerifying(term, stopping)]);
  }

  async #keepVerifying(term: () => AbortSignal, stopping: AbortSignal): Promise<void> {
    const { scheduler, settings } = this.#copying;
    while (!stopping.aborted) {
      try {
        if (scheduler.leads) await this.#verifyIfDue(AbortSignal.any([term(), stopping]));
      } catch (error) {
        settings.logger.warn({ reason: messageOf(error) }, "a scheduled verification of backups failed");
      }
      await delay(LOOK_EVERY_MS, undefined, { signal: stopping }).catch(() => undefined);
    }
  }

  /** Returns a volume that has been due for a while. One that only waits for its next container is left to that. */
  #nextVolume(): string | undefined {
    const { scheduler, settings } = this.#copying;
    const [due, nowMs] = [scheduler.backups.dueVolumes(), settings.nowMs()];
    this.#dueSinceMs = new Map(due.map(({ id }) => [id, this.#dueSinceMs.get(id) ?? nowMs]));
    return due.find(({ id }) => nowMs - (this.#dueSinceMs.get(id) ?? nowMs) >= ALONE_AFTER_MS)?.name;
  }

  async #keepTaking(term: () => AbortSignal, stopping: AbortSignal): Promise<void> {
    const { scheduler, settings } = this.#copying;
    while (!stopping.aborted) {
      // Containers and volumes take turns, so that neither waits for ever.
      const [id, volume] = scheduler.leads ? [scheduler.backups.next(), this.#nextVolume()] : [];
      const subjects = [
        ...(id === undefined ? [] : [() => this.#containerSubject(id)]),
        ...(volume === undefined ? [] : [() => this.#volumeSubject(volume)]),
      ];
      let stored = 0;
      for (const subject of subjects)
        try {
          await this.#begin(subject(), true, AbortSignal.any([term(), stopping])).done;
          stored += 1;
        } catch (error) {
          settings.logger.warn(
            { container: id, volume, reason: messageOf(error) },
            "a scheduled backup failed",
          );
        }
      if (stored > 0) continue;
      await delay(LOOK_EVERY_MS, undefined, { signal: stopping }).catch(() => undefined);
    }
  }
}

export const backupHandlers = (calls: Calls, backups: BackupService) =>
  ({
    saveDefinitions: [inCluster("files"), calls.change((_, signal) => backups.definitions.save(signal))],
    listDefinitions: [
      inCluster("view"),
      calls.unary(async (_, signal) => ({
        definitions: await backups.definitions.list(signal),
      })),
    ],
    restoreDefinitions: [
      inCluster("files"),
      calls.leaderStream(({ id }, signal) => backups.definitions.restore(id, signal)),
    ],
    removeDefinitions: [
      inCluster("files"),
      calls.unary(({ id }, signal) => backups.definitions.remove(id, signal).then(() => ({}))),
    ],
    initBackups: [inCluster("admin"), calls.unary((_, signal) => backups.init(signal).then(() => ({})))],
    createBackup: [
      inProject("files"),
      calls.leaderStream(({ container }, signal) => backups.create(container, signal)),
    ],
    listBackups: [inProject("view"), calls.unary((request, signal) => backups.list(request, signal))],
    verifyBackups: [
      inCluster("files"),
      calls.leaderStream((request, signal) => backups.verify(request, signal)),
    ],
    scheduleVerification: [
      inCluster("admin"),
      calls.change(({ everySeconds }) => backups.scheduleVerification(everySeconds).then(() => ({}))),
    ],
    restoreBackup: [
      inCluster("files"),
      calls.leaderStream((request, signal) => backups.restore(request, signal)),
    ],
    readBackup: [inCluster("files"), calls.bulkStream((request, signal) => backups.read(request, signal))],
    removeBackup: [inCluster("files"), calls.unary(({ id }, signal) => backups.remove(id, signal))],
  }) satisfies Handlers;
