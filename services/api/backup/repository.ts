/**
 * Stores backups with restic. A backup has several parts, each of which is a restic snapshot of one file. A tag
 * holds them together, and restic's host name is the container's name.
 */

import { text } from "node:stream/consumers";
import { parseKeep } from "../../../proto/contract/backups.ts";
import { GodwitError, messageOf } from "../../../proto/contract/error.ts";
import { outputOf, runWithInput } from "../../../proto/contract/piped-command.ts";
import type { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import type { BackupConfig } from "../config.ts";

export const MANIFEST = "manifest.json";
/** A part without a manifest may belong to a backup that another cluster is still writing. */
const ABANDONED_MS = 2 * 86_400_000;
/** restic has no limit of its own for a server that accepts a connection and then says nothing. */
const SILENT_MS = 900_000;
const LONGEST_PRUNE_MS = 6 * 3_600_000;

interface ResticSnapshot {
  readonly id: string;
  readonly time: string;
  readonly hostname: string;
  readonly paths: readonly string[];
  readonly tags: readonly string[];
}

const tagOf = ({ tags }: ResticSnapshot, key: string): string =>
  tags.find((tag) => tag.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
const isManifest = ({ paths }: ResticSnapshot): boolean => paths[0] === `/${MANIFEST}`;

function explained(error: unknown): GodwitError {
  const failure = GodwitError.from(error);
  if (failure.code !== "internal") return failure;
  const message = messageOf(error);
  if (message.includes("ENOENT"))
    return new GodwitError("refused", "restic is not installed on the API's machine");
  if (message.includes("Is there a repository"))
    return new GodwitError(
      "refused",
      "the backup repository cannot be opened; if it is new, run 'godwit backup init'",
      { cause: error },
    );
  return new GodwitError("refused", message, { cause: error });
}

/** Aborts when `refresh` has not been called for a while. */
function watchdog(given: AbortSignal, patienceMs: number) {
  const silence = new AbortController();
  const reason = new GodwitError("deadline", "the backup repository does not answer");
  const timer = setTimeout(() => silence.abort(reason), patienceMs);
  return {
    signal: AbortSignal.any([given, silence.signal]),
    refresh: (): void => void timer.refresh(),
    [Symbol.dispose]: (): void => clearTimeout(timer),
  };
}

export class Repository {
  readonly #flags: readonly string[];

  constructor({ passwordFile, repository }: BackupConfig, cacheFolder: string) {
    this.#flags = [
      "--quiet",
      "--repo",
      repository,
      "--password-file",
      passwordFile,
      "--cache-dir",
      cacheFolder,
    ];
  }

  async *#output(
    args: readonly string[],
    given: AbortSignal,
    patienceMs = SILENT_MS,
  ): AsyncGenerator<Buffer> {
    using watch = watchdog(given, patienceMs);
    await using output = outputOf("restic", [...this.#flags, ...args], watch.signal);
    try {
      for await (const bytes of output) {
        yield bytes;
        watch.refresh();
      }
    } catch (error) {
      watch.signal.throwIfAborted();
      throw explained(error);
    }
  }

  async init(signal: AbortSignal): Promise<void> {
    await text(this.#output(["init"], signal));
  }

  /** Removes the locks of restic processes that have died. */
  async unlock(signal: AbortSignal): Promise<void> {
    await text(this.#output(["unlock"], signal));
  }

  /** Stores a part. If `content` fails, nothing is stored. */
  async write(
    backup: BackupInfo,
    part: string,
    content: AsyncIterable<Buffer>,
    given: AbortSignal,
  ): Promise<void> {
    using watch = watchdog(given, SILENT_MS);
    async function* watched(): AsyncGenerator<Buffer> {
      for await (const bytes of content) {
        watch.refresh();
        yield bytes;
      }
    }
    const tags = ["godwit", `backup=${backup.id}`];
    if (part === MANIFEST)
      tags.push(
        `bytes=${backup.bytes}`,
        `at=${backup.takenAtMs}`,
        ...(backup.scheduled ? ["scheduled"] : []),
      );
    const args = [
      "backup",
      "--stdin",
      "--stdin-filename",
      part,
      "--host",
      backup.container,
      "--tag",
      tags.join(),
    ];
    await runWithInput("restic", [...this.#flags, ...args], watched(), watch.signal).catch(
      (error: unknown) => {
        throw explained(error);
      },
    );
  }

  /** Takes no lock, so it also works with a repository that can only be read. */
  read(id: string, part: string, signal: AbortSignal): AsyncGenerator<Buffer> {
    const path = `/${part}`;
    return this.#output(
      ["dump", "--no-lock", "--tag", `backup=${id}`, "--path", path, "latest", path],
      signal,
    );
  }

  async #parts(signal: AbortSignal): Promise<ResticSnapshot[]> {
    const json = await text(this.#output(["snapshots", "--no-lock", "--json", "--tag", "godwit"], signal));
    return (JSON.parse(json) as ResticSnapshot[] | null) ?? [];
  }

  /** Lists the complete backups, the oldest first. */
  async list(signal: AbortSignal): Promise<BackupInfo[]> {
    return (await this.#parts(signal))
      .filter(isManifest)
      .map((manifest) => ({
        id: tagOf(manifest, "backup"),
        container: manifest.hostname,
        takenAtMs: Number(tagOf(manifest, "at")) || 0,
        bytes: Number(tagOf(manifest, "bytes")) || 0,
        scheduled: manifest.tags.includes("scheduled"),
        identity: "",
        damage: "",
      }))
      .sort((a, b) => a.takenAtMs - b.takenAtMs);
  }

  /** Returns the ids of the container's scheduled backups that the rule does not keep. */
  async expired(container: string, keep: string, signal: AbortSignal): Promise<string[]> {
    const rule = [...parseKeep(keep)].map(([period, count]) => `--keep-${period}=${count}`);
    const args = ["forget", "--dry-run", "--json", "--host", container, "--tag", "godwit,scheduled", ...rule];
    const json = await text(this.#output(args, signal));
    const groups = JSON.parse(json || "[]") as { remove: ResticSnapshot[] | null }[];
    return groups.flatMap(({ remove }) => remove ?? []).map((manifest) => tagOf(manifest, "backup"));
  }

  /** Deletes these backups, and the parts that interrupted ones have left. */
  async remove(ids: readonly string[], nowMs: number, signal: AbortSignal): Promise<void> {
    const parts = await this.#parts(signal);
    const complete = new Set(parts.filter(isManifest).map((part) => tagOf(part, "backup")));
    const doomed = parts.filter((part) => {
      const id = tagOf(part, "backup");
      return ids.includes(id) || (!complete.has(id) && nowMs - Date.parse(part.time) > ABANDONED_MS);
    });
    // The manifests go first, so that an interruption leaves no backup that is listed and lacks a part.
    const forget = (some: readonly ResticSnapshot[], ...flags: string[]): Promise<string> =>
      text(this.#output(["forget", ...flags, ...some.map(({ id }) => id)], signal, LONGEST_PRUNE_MS));
    const [manifests, others] = [doomed.filter(isManifest), doomed.filter((part) => !isManifest(part))];
    if (manifests.length > 0) await forget(manifests);
    if (others.length > 0) await forget(others, "--prune");
  }
}
