/**
 * Knows when each volume was last backed up. Only the repository can say that, and reading it may take minutes, so it
 * is read in the background, and only while somebody asks.
 */

import { projectInName } from "../../../proto/contract/full-names.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { messageOf } from "../../../shared/error.ts";
import type { Repository } from "../backup/repository.ts";

const FRESH_MS = 60_000;

export interface KnownBackups {
  /** Returns 0 if the volume has no intact backup, and undefined if that is not known. */
  readonly takenAtMs: (volume: Pick<Volume, "createdAtMs" | "name" | "project">) => number | undefined;
  /** Says why times are not known, or may be out of date. */
  readonly notice: string;
}

export class BackupTimes {
  readonly #repository: Pick<Repository, "list"> | undefined;
  readonly #stopping: AbortSignal;
  readonly #nowMs: () => number;
  /** The keys are "PROJECT/VOLUME". */
  #newest: ReadonlyMap<string, number> | undefined;
  #notice = "the backup repository is being read";
  #dueAtMs = 0;

  constructor(repository: Pick<Repository, "list"> | undefined, stopping: AbortSignal, nowMs: () => number) {
    this.#repository = repository;
    this.#stopping = stopping;
    this.#nowMs = nowMs;
  }

  /** Returns at once, with the result of the last reading. */
  known(): KnownBackups {
    if (this.#repository === undefined)
      return { takenAtMs: () => 0, notice: "this cluster has no backup repository" };
    if (this.#nowMs() >= this.#dueAtMs) void this.#read(this.#repository);
    const newest = this.#newest;
    return {
      notice: this.#notice,
      takenAtMs: ({ createdAtMs, name, project }) => {
        const atMs = newest?.get(`${project || DEFAULT_PROJECT}/${name}`) ?? 0;
        // A backup that is older than the volume belongs to an earlier volume with this name.
        return newest && (atMs < createdAtMs ? 0 : atMs);
      },
    };
  }

  async #read(repository: Pick<Repository, "list">): Promise<void> {
    this.#dueAtMs = Infinity;
    try {
      const { backups, unreadable } = await repository.list(this.#stopping);
      // The list has the oldest first, so the newest backup of each volume stays in the map.
      this.#newest = new Map(
        backups
          .filter(({ damage }) => damage === "")
          .flatMap(({ container, project = projectInName(container), takenAtMs, volumes }) =>
            volumes.map((name) => [`${project || DEFAULT_PROJECT}/${name}`, takenAtMs]),
          ),
      );
      this.#notice =
        unreadable.length === 0
          ? ""
          : "the backup repository has unreadable files, so backups may be missing here";
    } catch (error) {
      this.#notice = `the backup repository cannot be read: ${messageOf(error)}`;
    }
    this.#dueAtMs = this.#nowMs() + FRESH_MS;
  }
}
