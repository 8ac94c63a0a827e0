/** Stores, lists, reads and deletes backups. catalog.ts says how they are laid out. */

import { Readable } from "node:stream";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import type { BackupConfig } from "../config.ts";
import {
  type Catalog,
  catalogOf,
  doomedIn,
  type Listing,
  partOf,
  partsById,
  type ResticSnapshot,
  tagsOf,
  VERDICT,
} from "./catalog.ts";
import { LONGEST_REWRITE_MS, Restic } from "./restic.ts";

/** The repository answers, but does not give back what a backup has stored. */
export class Damage extends GodwitError {
  readonly reason: string;

  constructor(id: string, reason: string) {
    super("refused", `the backup ${id} is damaged: ${reason}`);
    this.reason = reason;
  }
}

const isOfIndex = (error: unknown): boolean =>
  /index.*(invalid data returned|ciphertext verification failed)/.test(messageOf(error));

const isInterruption = (error: unknown): boolean =>
  /it was killed|signal \w+ received|context canceled|connection (refused|reset)|timeout|no route to host/.test(
    messageOf(error),
  );

export class Repository {
  readonly isAppendOnly: boolean;
  readonly passwordFile: string;
  readonly #restic: Restic;
  /** The parts in the last listing. restic's own search by tags fails if any other snapshot is damaged. */
  #parts = new Map<string, ResticSnapshot[]>();
  #prunedAtMs = -Infinity;

  constructor(config: BackupConfig, cacheFolder: string) {
    this.#restic = new Restic(config, cacheFolder);
    this.isAppendOnly = config.appendOnly === true;
    this.passwordFile = config.passwordFile;
  }

  async init(signal: AbortSignal): Promise<void> {
    await this.#restic.run(["init"], signal);
  }

  /** Removes the locks of restic processes that have died. If a remaining lock blocks the next step, that step reports it. */
  async unlock(signal: AbortSignal): Promise<void> {
    await this.#restic.run(["unlock"], signal).catch(() => signal.throwIfAborted());
  }

  /** One damaged index file makes restic refuse all work, although the index only repeats what the data files say. */
  async #rebuildIndex(cause: unknown, signal: AbortSignal): Promise<void> {
    await this.unlock(signal);
    try {
      await this.#restic.run(["rebuild-index", "--no-cache"], signal, LONGEST_REWRITE_MS);
    } catch (error) {
      signal.throwIfAborted();
      const message = `the repository's index is damaged (${messageOf(cause)}), and 'restic rebuild-index' has failed (${messageOf(error)})`;
      throw new GodwitError("refused", message, { cause });
    }
  }

  /** Stores a part. If `content` fails, nothing is stored. */
  write(
    backup: BackupInfo,
    part: string,
    content: AsyncIterable<Buffer>,
    signal: AbortSignal,
  ): Promise<void> {
    return this.store(backup.container, tagsOf(backup, part), part, content, signal);
  }

  /** Stores a snapshot of one file. */
  async store(
    host: string,
    tags: readonly string[],
    part: string,
    content: AsyncIterable<Buffer>,
    signal: AbortSignal,
  ): Promise<void> {
    const labels = ["--host", host, ...tags.flatMap((tag) => ["--tag", tag])];
    try {
      await this.#restic.feed(["backup", "--stdin", "--stdin-filename", part, ...labels], content, signal);
    } catch (cause) {
      if (!isOfIndex(cause)) throw cause;
      await this.#rebuildIndex(cause, signal);
      throw new GodwitError("refused", "the repository's index was damaged and is repaired now: try again", {
        cause,
      });
    }
  }

  /** Stores the backup's `verifiedAtMs` and `damage`. */
  writeVerdict(backup: BackupInfo, signal: AbortSignal): Promise<void> {
    // The text is unique, so that it never shares a damaged data file with an earlier one.
    const line = `${backup.id} ${new Date(backup.verifiedAtMs).toISOString()} ${backup.damage || "intact"}\n`;
    return this.write(backup, VERDICT, Readable.from([Buffer.from(line)]), signal);
  }

  /**
   * Takes no lock, so it also works with a repository that can only be read.
   * @param isCached false reads everything from the repository, as a new cluster would
   * @throws Damage
   */
  async *read(id: string, part: string, signal: AbortSignal, isCached = true): AsyncGenerator<Buffer> {
    const known = () => this.#parts.get(id)?.find((one) => partOf(one) === part);
    if (known() === undefined) await this.listing(signal);
    const snapshot = known();
    if (snapshot === undefined) throw new Damage(id, `its ${part} is missing or unreadable`);
    yield* this.dump(id, snapshot, signal, isCached);
  }

  /** Reads the one file of a snapshot, like `read`. */
  async *dump(
    id: string,
    snapshot: ResticSnapshot,
    signal: AbortSignal,
    isCached = true,
  ): AsyncGenerator<Buffer> {
    const part = partOf(snapshot);
    const args = ["dump", "--no-lock", ...(isCached ? [] : ["--no-cache"]), snapshot.id, `/${part}`];
    for (let mayRetry = true; ; mayRetry = false) {
      try {
        for await (const bytes of this.#restic.output(args, signal)) {
          mayRetry = false;
          yield bytes;
        }
        return;
      } catch (error) {
        if (GodwitError.from(error).code !== "refused") throw error;
        if (mayRetry && isOfIndex(error)) await this.#rebuildIndex(error, signal);
        else {
          await this.#restic.run(["cat", "config", "--no-lock"], signal); // throws if the fault is not the backup's
          if (isInterruption(error) || !(await this.#failsAgain(args, signal)))
            throw new GodwitError(
              "refused",
              `the reading of the backup ${id} was interrupted (${messageOf(error)}): try again`,
              { cause: error },
            );
          throw new Damage(id, `its ${part} cannot be read (${messageOf(error)})`);
        }
      }
    }
  }

  /** Retries a read to tell damage, which fails every time, from an outage of the store that has just ended. */
  async #failsAgain(args: readonly string[], signal: AbortSignal): Promise<boolean> {
    try {
      for await (const _ of this.#restic.output(args, signal));
      return false;
    } catch (error) {
      if (GodwitError.from(error).code !== "refused") throw error;
      return !isInterruption(error);
    }
  }

  /** `restic snapshots` leaves out what it cannot read and still succeeds, so it is compared with the names of the files. */
  async #listOnce(signal: AbortSignal): Promise<Listing> {
    const [names, json] = await Promise.all([
      this.#restic.run(["list", "snapshots", "--no-lock"], signal),
      this.#restic.run(["snapshots", "--no-lock", "--json"], signal),
    ]);
    const snapshots = (JSON.parse(json) as ResticSnapshot[] | null) ?? [];
    const read = new Set(snapshots.map(({ id }) => id));
    return { snapshots, unreadable: names.split("\n").filter((id) => id !== "" && !read.has(id)) };
  }

  async listing(signal: AbortSignal): Promise<Listing> {
    const first = await this.#listOnce(signal);
    // A snapshot that was written or deleted at that moment is missing only once.
    const { snapshots, unreadable } = first.unreadable.length === 0 ? first : await this.#listOnce(signal);
    const listing = { snapshots, unreadable: unreadable.filter((id) => first.unreadable.includes(id)) };
    this.#parts = partsById(listing);
    return listing;
  }

  async list(signal: AbortSignal): Promise<Catalog> {
    return catalogOf(await this.listing(signal));
  }

  async forget(snapshots: readonly ResticSnapshot[], freesRoom: boolean, signal: AbortSignal): Promise<void> {
    const args = ["forget", ...(freesRoom ? ["--prune"] : []), ...snapshots.map(({ id }) => id)];
    await this.#restic.run(args, signal, LONGEST_REWRITE_MS);
    // Before 0.18.1, restic succeeds although the store has refused.
    const left = await this.#restic.run(["list", "snapshots", "--no-lock"], signal);
    if (snapshots.some(({ id }) => left.includes(id)))
      throw new GodwitError("refused", "the backup repository has refused to delete");
  }

  /**
   * Deletes backups, and the parts that interrupted ones have left. Returns the backups that stay.
   * @param choose returns the ids of the backups to delete
   * @param pruneEveryMs If the last prune was less than this long ago, pruning is left to a later removal.
   */
  async remove(
    choose: (catalog: Catalog) => readonly string[],
    nowMs: number,
    signal: AbortSignal,
    pruneEveryMs = 0,
  ): Promise<Catalog> {
    const listing = await this.listing(signal);
    const catalog = catalogOf(listing);
    const ids = choose(catalog);
    const { manifests, others } = doomedIn(listing, ids, nowMs);
    // The manifests go first, so that an interruption leaves no backup that is listed and lacks a part.
    if (manifests.length > 0) await this.forget(manifests, false, signal);
    // restic cannot prune while a snapshot is unreadable, because it cannot tell which data that snapshot needs.
    const prunes =
      others.length > 0 &&
      listing.unreadable.length === 0 &&
      Math.abs(nowMs - this.#prunedAtMs) >= pruneEveryMs;
    if (others.length > 0)
      await this.forget(others, prunes, signal).catch((cause: unknown) => {
        if (manifests.length === 0 || signal.aborted) throw cause;
        const message = `${ids.join(", ")} cannot be restored any more, but the room was not freed: ${messageOf(cause)}`;
        throw new GodwitError("refused", message, { cause });
      });
    if (prunes) this.#prunedAtMs = nowMs;
    return { ...catalog, backups: catalog.backups.filter(({ id }) => !ids.includes(id)) };
  }
}
