/** Handles the API's calls about backups of the cluster's definitions, and stores them with each backup of a container. */

import { randomBytes } from "node:crypto";
import { DEFAULT_KEEP, expiredBy } from "../../../../proto/contract/backups.ts";
import { GodwitError, messageOf } from "../../../../shared/error.ts";
import { lookUp } from "../../../../proto/contract/lookup.ts";
import {
  DefinitionOutcome,
  DefinitionResult,
  type Definitions,
  DefinitionsInfo,
  type DefinitionsProgress,
} from "../../../../proto/gen/godwit/v1/definitions.ts";
import type { Image } from "../../../../proto/gen/godwit/v1/spec.ts";
import { imageOf } from "../../../../scheduler/mod.ts";
import { BackupReader } from "../parts.ts";
import type { Repository } from "../repository.ts";
import type { RepositoryTurns } from "../turns.ts";
import { byPrecedence, countsOf, definitionsOf } from "./content.ts";
import { restoreDefinitions, type Source } from "./restore.ts";
import { fingerprintOf, keyOfPassword, resealed } from "./seal.ts";
import { DefinitionStore, imageIn, type Shelf, type StoredDefinitions } from "./store.ts";
import { exportImage } from "../../image/export.ts";
import { ticksUntil } from "../../ticks.ts";
import type { Copying } from "../../service/snapshots.ts";

const KEEP = `10,${DEFAULT_KEEP}`;
const HINT = "'godwit backup definitions ls' lists them";

const newId = (): string => randomBytes(6).toString("hex");

/** The repository, and the queue of the jobs that change it. */
interface Backups {
  /** Throws if no repository is configured. */
  repository(): Repository;
  readonly turns: RepositoryTurns;
}

export class DefinitionService {
  readonly #copying: Copying;
  readonly #backups: Backups;
  readonly #sealKey: string | undefined;

  constructor(copying: Copying, backups: Backups, sealKey: string | undefined) {
    this.#copying = copying;
    this.#backups = backups;
    this.#sealKey = sealKey;
  }

  get #store(): DefinitionStore {
    return new DefinitionStore(this.#backups.repository());
  }

  #shelf(signal: AbortSignal): Promise<Shelf> {
    return this.#store.list(this.#copying.scheduler.state().definitions?.series, signal);
  }

  /** Writes to the log, and returns the cluster's series. The first call chooses the series. */
  async #note(news: { error?: string; takenOver?: string[] } = {}): Promise<string> {
    const { scheduler } = this.#copying;
    const before = scheduler.state().definitions;
    const { error = before?.error ?? "", takenOver = [] } = news;
    if (error !== before?.error || takenOver.length > 0)
      await scheduler.backups.noteDefinitions({ series: newId(), error, takenOver });
    return scheduler.state().definitions?.series ?? "";
  }

  /** Returns the first failure, which must not keep the rest from being stored. */
  async #writeImages(shelf: Shelf, series: string, { jobs, services }: Definitions, signal: AbortSignal) {
    const { layers, scheduler } = this.#copying;
    const templates = new Map(
      [...services, ...jobs].flatMap(({ spec }) =>
        spec?.template ? [[spec.template.imageDigest, spec.template]] : [],
      ),
    );
    let failure: string | undefined;
    for (const [digest, template] of templates) {
      if (imageIn(shelf, series, digest) !== undefined) continue;
      try {
        const image = imageOf({ state: scheduler.state() }, template) as Image | undefined;
        if (image === undefined) throw new GodwitError("not-found", "it does not exist any more");
        await this.#store.writeImage(series, digest, exportImage(image, layers, signal), signal);
      } catch (error) {
        signal.throwIfAborted();
        failure ??= `the image ${template.image} is not stored: ${messageOf(error)}`;
      }
    }
    return failure;
  }

  /** Expires only definitions of this cluster. A failed deletion is retried when the next definitions are stored. */
  async #expire(shelf: Shelf, newest: DefinitionsInfo, signal: AbortSignal): Promise<void> {
    const retained = <T extends DefinitionsInfo>(one: T) => ({
      ...one,
      identity: one.series,
      scheduled: true,
      damage: "",
    });
    const ids = expiredBy(retained(newest), shelf.stored.map(retained), KEEP).map(({ id }) => id);
    if (ids.length === 0 || this.#backups.repository().isAppendOnly) return;
    try {
      const present = await this.#shelf(signal);
      await this.#store.remove(
        present,
        present.stored.filter(({ id }) => ids.includes(id)),
        false,
        signal,
      );
    } catch (error) {
      this.#copying.settings.logger.warn(
        { reason: messageOf(error) },
        "old definitions could not be deleted",
      );
    }
  }

  async #write(definitions: Definitions, signal: AbortSignal): Promise<DefinitionsInfo> {
    const series = await this.#note();
    const key = await keyOfPassword(this.#backups.repository().passwordFile);
    const shelf = await this.#shelf(signal);
    const last = shelf.stored.findLast(({ own }) => own);
    const fingerprint = fingerprintOf(`${key} ${this.#sealKey}`, definitions);
    if (last?.fingerprint !== fingerprint) await this.#backups.repository().unlock(signal);
    let failure = await this.#writeImages(shelf, series, definitions, signal);
    const secrets = definitions.secrets.map((secret) => resealed(secret, this.#sealKey, key));
    const earlierSecrets = definitions.earlierSecrets.map((secret) => resealed(secret, this.#sealKey, key));
    const closed = [...secrets, ...earlierSecrets].find(({ sealed }) => sealed.length === 0);
    if (closed !== undefined)
      failure ??= `the API's sealKey does not open ${closed.name} of the project ${closed.project}`;
    // The newest must stay the newest if another leader's clock is behind.
    const takenAtMs = Math.max(this.#copying.settings.nowMs(), (last?.takenAtMs ?? 0) + 1);
    const info =
      last?.fingerprint === fingerprint
        ? last
        : { id: newId(), series, own: true, takenAtMs, fingerprint, ...countsOf(definitions) };
    if (info !== last) await this.#store.write(info, { ...definitions, secrets, earlierSecrets }, signal);
    if (failure !== undefined) throw new GodwitError("refused", `${info.id} is incomplete: ${failure}`);
    if (info !== last) await this.#expire(shelf, info, signal);
    return DefinitionsInfo.fromPartial(info);
  }

  async #save(definitions: Definitions, signal: AbortSignal): Promise<DefinitionsInfo> {
    this.#backups.repository(); // throws if no repository is configured, which needs no warning
    try {
      const info = await this.#write(definitions, signal);
      await this.#note({ error: "" });
      return info;
    } catch (error) {
      if (!signal.aborted) await this.#note({ error: messageOf(error) });
      throw error;
    }
  }

  /** Runs in the job of a container's backup. The backup continues if this fails, and `godwit status` warns. */
  async saveWithBackup(signal: AbortSignal): Promise<void> {
    const state = this.#copying.scheduler.state();
    const definitions = definitionsOf(state);
    const counts = [...Object.values(countsOf(definitions)), definitions.protections.length];
    if ((state.definitions ?? state.ingress) === undefined && counts.every((count) => count === 0)) return;
    await this.#save(definitions, signal).catch((error: unknown) =>
      this.#copying.settings.logger.warn({ reason: messageOf(error) }, "the definitions were not stored"),
    );
  }

  save(signal: AbortSignal): Promise<DefinitionsInfo> {
    return this.#backups.turns.run(signal, () =>
      this.#save(definitionsOf(this.#copying.scheduler.state()), signal),
    );
  }

  async list(signal: AbortSignal): Promise<DefinitionsInfo[]> {
    return (await this.#shelf(signal)).stored.map((one) => DefinitionsInfo.fromPartial(one));
  }

  async remove(id: string, signal: AbortSignal): Promise<void> {
    const repository = this.#backups.repository();
    if (repository.isAppendOnly)
      throw new GodwitError(
        "refused",
        "the repository is append-only: delete with restic, where that is allowed",
      );
    await this.#backups.turns.run(signal, async () => {
      const shelf = await this.#shelf(signal);
      const doomed = lookUp(shelf.stored, id, "backup of definitions", HINT);
      await repository.unlock(signal);
      await this.#store.remove(shelf, [doomed], true, signal);
    });
  }

  /** Reads the first readable backup of each group. */
  async #sources(
    groups: StoredDefinitions[][],
    report: (outcome: DefinitionOutcome) => void,
    signal: AbortSignal,
  ): Promise<Source[]> {
    const sources: Source[] = [];
    for (const group of groups)
      for (const stored of group)
        try {
          sources.push({ stored, definitions: await this.#store.read(stored, signal) });
          break;
        } catch (error) {
          signal.throwIfAborted();
          const failure = { result: DefinitionResult.FAILED, notes: [messageOf(error)] };
          report(DefinitionOutcome.fromPartial({ kind: "definitions", name: stored.id, ...failure }));
        }
    return sources;
  }

  async #restore(
    id: string,
    { outcomes, readers }: { outcomes: DefinitionOutcome[]; readers: BackupReader[] },
    signal: AbortSignal,
  ): Promise<void> {
    const repository = this.#backups.repository();
    const shelf = await this.#shelf(signal);
    const record = this.#copying.scheduler.state().definitions;
    const groups =
      id === ""
        ? byPrecedence(shelf.stored, record)
        : [[lookUp(shelf.stored, id, "backup of definitions", HINT)]];
    const sources = await this.#sources(groups, (outcome) => outcomes.push(outcome), signal);
    if (sources.length === 0) return;
    const needsBackups = sources.some(
      ({ definitions }) =>
        definitions.services.length + definitions.jobs.length > 0 || definitions.ingress !== undefined,
    );
    const restoring = {
      ...this.#copying,
      signal,
      backups: needsBackups ? (await repository.list(signal)).backups : [],
      open(backup: { id: string }): BackupReader {
        const reader = new BackupReader(repository, backup.id, signal);
        readers.push(reader);
        return reader;
      },
      readImage: (stored: StoredDefinitions, digest: string) =>
        this.#store.readImage(shelf, stored, digest, signal),
    };
    const keys = { ofCluster: this.#sealKey, ofRepository: await keyOfPassword(repository.passwordFile) };
    for await (const outcome of restoreDefinitions(restoring, sources, keys)) outcomes.push(outcome);
    const isComplete = outcomes.every(
      ({ result }) => result === DefinitionResult.RESTORED || result === DefinitionResult.SAME,
    );
    const takenOver = sources.flatMap(({ stored }) =>
      stored.own || record?.takenOver.includes(stored.series) ? [] : stored.series,
    );
    if (isComplete && takenOver.length > 0) await this.#note({ takenOver });
  }

  async *restore(id: string, signal: AbortSignal): AsyncGenerator<DefinitionsProgress> {
    const progress = { outcomes: [] as DefinitionOutcome[], readers: [] as BackupReader[] };
    let sent = 0;
    function* news(): Generator<DefinitionsProgress> {
      const bytes = progress.readers.reduce((sum, reader) => sum + reader.bytes, 0);
      while (sent < progress.outcomes.length) yield { bytes, outcome: progress.outcomes[sent++] };
      yield { bytes, outcome: undefined };
    }
    const done = this.#backups.turns.run(signal, () => this.#restore(id, progress, signal));
    for await (const _ of ticksUntil(done)) yield* news();
    yield* news();
  }
}
