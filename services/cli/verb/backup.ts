/** `backup`: takes, lists, restores and removes backups. */

import { GodwitError } from "../../../proto/contract/error.ts";
import type {
  BackupInfo,
  BackupProgress,
  RestoreBackupRequest,
} from "../../../proto/gen/godwit/v1/backup.ts";
import type { ApiClient } from "../api-client.ts";
import { ending, EXIT, ExitWith } from "../failure.ts";
import { type Column, type OutputFormat, printJson, printList } from "../output.ts";
import { lastOf, required } from "../progress-stream.ts";
import { formatAge, formatBytes } from "../quantity.ts";
import { remark, say } from "../say.ts";
import { connectApi } from "../session.ts";
import { timeOrNull } from "../shape/words.ts";
import { reportStart } from "./run.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface RestoreOptions extends Pick<RestoreBackupRequest, "name" | "node"> {
  readonly api?: string;
  readonly all: boolean;
  readonly detach: boolean;
}

/** A removal waits for a running backup, and then rewrites parts of the repository. */
const LONGEST_REMOVAL_MS = 6 * 3_600_000;

const rowOf = ({ takenAtMs, ...rest }: BackupInfo) => ({ ...rest, takenAt: timeOrNull(takenAtMs) });
const ageOf = ({ takenAtMs }: BackupInfo): string => formatAge(Date.now() - takenAtMs);
const COLUMNS: Column<BackupInfo>[] = [
  { title: "ID", cell: ({ id }) => id },
  { title: "CONTAINER", cell: ({ container }) => container },
  { title: "AGE", cell: ageOf, right: true },
  { title: "SIZE", cell: ({ bytes }) => formatBytes(bytes), right: true },
  { title: "TAKEN", cell: ({ scheduled }) => (scheduled ? "by schedule" : "by hand") },
];

export async function initBackups(options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("initBackups", {});
  say("backup repository created; keep its password outside the cluster, because no backup opens without it");
}

export async function createBackup(container: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const last = await lastOf<BackupProgress>(api, container, (stub) => stub.createBackup({ container }));
  const backup = required(last.backup);
  if (options.output === "json") printJson(rowOf(backup));
  else say(`backup ${backup.id} of ${backup.container} stored: ${formatBytes(backup.bytes)}`);
}

export async function listBackups(container: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  await printList(options.output, (await api.call("listBackups", { container })).backups, COLUMNS, rowOf);
}

async function restore(
  api: ApiClient,
  wanted: string,
  { detach, name, node }: RestoreOptions,
): Promise<void> {
  const last = await lastOf<BackupProgress>(api, wanted, (stub) =>
    stub.restoreBackup({ backup: wanted, name, node }),
  );
  const backup = required(last.backup);
  say(`backup ${backup.id} of ${backup.container} restored; it is ${ageOf(backup)} old`);
  const info = await api.call("inspectContainer", { nameOrId: name || backup.container });
  await reportStart(api, info, { detach, output: "table" });
}

export async function restoreBackups(wanted: string | undefined, options: RestoreOptions): Promise<void> {
  if ((wanted === undefined) !== options.all || (options.all && options.name !== ""))
    throw new GodwitError("invalid", "name one backup, or use --all without --name");
  using api = await connectApi(options.api);
  if (wanted !== undefined) return await restore(api, wanted, options);
  const missing = new Set(
    (await api.call("listBackups", { container: "" })).backups.map((one) => one.container),
  );
  for (const { spec } of (await api.call("listContainers", { node: "" })).containers)
    missing.delete(spec?.name ?? "");
  if (missing.size === 0) say("no container that has a backup is missing");
  const failed: string[] = [];
  for (const name of missing)
    await restore(api, name, options).catch((error: unknown) => {
      const { exitCode, line } = ending(error, "");
      if (exitCode === EXIT.interrupted) throw error;
      failed.push(name);
      remark(`${name}: ${line}`);
    });
  if (failed.length > 0) throw new ExitWith(EXIT.failed, `these are not running: ${failed.join(", ")}`);
}

export async function removeBackup(id: string, options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("removeBackup", { id }, LONGEST_REMOVAL_MS);
  say(`backup ${id} removed`);
}
