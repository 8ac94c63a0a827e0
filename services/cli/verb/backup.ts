/** `backup`: takes, lists, verifies, restores and removes backups. */

import { hash } from "node:crypto";
import { planRestores, unreadableWords } from "../../../proto/contract/backup-choice.ts";
import { backupNameOf, volumeInBackupName } from "../../../proto/contract/backups.ts";
import { GodwitError } from "../../../shared/error.ts";
import type {
  BackupInfo,
  BackupProgress,
  RestoreBackupRequest,
  VerifyProgress,
} from "../../../proto/gen/godwit/v1/backup.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { ending, EXIT, ExitWith } from "../failure.ts";
import { type Column, type OutputFormat, printJson, printList } from "../output.ts";
import { startProgress } from "../../local/progress.ts";
import { lastOf, required } from "../progress-stream.ts";
import { formatAge, formatBytes, formatDuration } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { timeOrNull } from "../../text/words.ts";
import { bringBack, failuresOf, isLeftAlone, withoutReplicas } from "./definitions.ts";
import { reportStart } from "./run.ts";
import { connectApi } from "../../local/connect.ts";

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
const LONGEST_LIST_MS = 3_600_000;

const rowOf = ({ takenAtMs, verifiedAtMs, ...rest }: BackupInfo) => ({
  ...rest,
  takenAt: timeOrNull(takenAtMs),
  verifiedAt: timeOrNull(verifiedAtMs),
});
const ageOf = ({ takenAtMs }: BackupInfo): string => formatAge(Date.now() - takenAtMs);
/** Backups with the same mark have the data of the same container and volumes. */
const markOf = ({ identity }: BackupInfo): string =>
  identity === "" ? "-" : hash("sha256", identity).slice(0, 6);
function stateOf({ damage, verifiedAtMs }: BackupInfo): string {
  if (damage !== "") return `damaged: ${damage}`;
  return verifiedAtMs === 0 ? "not verified" : `verified ${formatAge(Date.now() - verifiedAtMs)} ago`;
}
const COLUMNS: Column<BackupInfo>[] = [
  { title: "ID", cell: ({ id }) => id },
  { title: "CONTAINER", cell: ({ container }) => container },
  { title: "AGE", cell: ageOf, right: true },
  { title: "SIZE", cell: ({ bytes }) => formatBytes(bytes), right: true },
  { title: "TAKEN", cell: ({ scheduled }) => (scheduled ? "by schedule" : "by hand") },
  { title: "IDENTITY", cell: markOf },
  { title: "STATE", cell: stateOf },
];

function failIfIncomplete(unreadable: readonly string[]): void {
  if (unreadable.length > 0) throw new ExitWith(EXIT.failed, unreadableWords(unreadable));
}

async function* withNotices(call: AsyncIterable<BackupProgress>): AsyncGenerator<BackupProgress> {
  for await (const message of call) {
    for (const notice of message.notices) remark(notice);
    yield message;
  }
}

export async function initBackups(options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("initBackups", {});
  say("backup repository created; keep its password outside the cluster, because no backup opens without it");
}

export async function createBackup(container: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const last = await lastOf<BackupProgress>(api, container, (stub) =>
    withNotices(stub.createBackup({ container })),
  );
  const backup = required(last.backup);
  if (options.output === "json") printJson(rowOf(backup));
  else say(`backup ${backup.id} of ${backup.container} stored: ${formatBytes(backup.bytes)}`);
}

export async function listBackups(container: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { backups, unreadable } = await api.call("listBackups", { container, withVolumes: false });
  await printList(options.output, backups, COLUMNS, rowOf);
  failIfIncomplete(unreadable);
}

interface VerifyOptions extends Options {
  readonly all: boolean;
  readonly every?: number;
}

export async function verifyBackups(
  wanted: string,
  { all, every, ...options }: VerifyOptions,
): Promise<void> {
  if ([wanted !== "", all, every !== undefined].filter(Boolean).length > 1)
    throw new GodwitError("invalid", "use only one of a backup, --all and --every");
  using api = await connectApi(options.api);
  if (every !== undefined) {
    await api.call("scheduleVerification", { everySeconds: every });
    if (options.output === "json") return printJson({ everySeconds: every });
    return say(
      every === 0
        ? "backups are verified only by hand"
        : `backups are verified every ${formatDuration(every * 1_000)}`,
    );
  }
  await api.findLeader();
  const results: (BackupInfo & { error: string })[] = [];
  const unreadable: string[] = [];
  {
    using progress = await startProgress();
    for await (const message of api.stub.verifyBackups({
      backup: wanted,
      all,
    }) as AsyncIterable<VerifyProgress>) {
      progress.update(message.bytes, 0, `${results.length} verified`);
      unreadable.push(...message.unreadable);
      if (message.backup !== undefined) results.push({ ...message.backup, error: message.error });
    }
  }
  const outcome = ({ damage, error }: (typeof results)[number]): string =>
    error === "" ? (damage === "" ? "intact" : `damaged: ${damage}`) : `not verified: ${error}`;
  await printList(
    options.output,
    results,
    [...COLUMNS.slice(0, 4), { title: "RESULT", cell: outcome }],
    rowOf,
  );
  const bad = results
    .filter((one) => outcome(one) !== "intact")
    .map(({ container, id }) => `${id} of ${container}`);
  if (bad.length > 0 && unreadable.length > 0) remark(unreadableWords(unreadable));
  if (bad.length > 0) throw new ExitWith(EXIT.failed, `these backups have not passed: ${bad.join(", ")}`);
  failIfIncomplete(unreadable);
}

async function restore(
  api: ApiClient,
  wanted: string,
  { detach, name, node }: RestoreOptions,
): Promise<void> {
  const last = await lastOf<BackupProgress>(api, wanted, (stub) =>
    withNotices(stub.restoreBackup({ backup: wanted, name, node })),
  );
  const backup = required(last.backup);
  say(`backup ${backup.id} of ${backup.container} restored; it is ${ageOf(backup)} old`);
  if (volumeInBackupName(backup.container) !== undefined) return;
  const info = await api.call("inspectContainer", { nameOrId: name || backup.container });
  await reportStart(api, info, { detach, output: "table" });
}

export async function restoreBackups(wanted: string | undefined, options: RestoreOptions): Promise<void> {
  if ((wanted === undefined) !== options.all || (options.all && options.name !== ""))
    throw new GodwitError("invalid", "name one backup, or use --all without --name");
  using api = await connectApi(options.api);
  if (wanted !== undefined) return await restore(api, wanted, options);
  const outcomes = await bringBack(api);
  const { backups, unreadable } = await api.call(
    "listBackups",
    { container: "", withVolumes: true },
    LONGEST_LIST_MS,
  );
  const { containers } = await api.call("listContainers", { node: "" });
  const hasVolumes = backups.some(({ container }) => volumeInBackupName(container) !== undefined);
  const { volumes } = hasVolumes ? await api.call("listVolumes", {}) : { volumes: [] };
  const { leftOut, names } = planRestores(backups, [
    ...containers.map(({ id, spec }) => ({ id, name: spec?.name ?? "" })),
    ...volumes.map(({ volume }) => ({ id: "", name: backupNameOf(volume?.name ?? "") })),
  ]);
  for (const line of leftOut) remark(line);
  const missing = withoutReplicas(names, outcomes);
  if (names.length === 0 && unreadable.length === 0 && outcomes.every(isLeftAlone))
    say("no container that has a backup is missing");
  const failed: string[] = [];
  for (const name of missing)
    await restore(api, name, options).catch((error: unknown) => {
      const { exitCode, line } = ending(error, "");
      if (exitCode === EXIT.interrupted) throw error;
      failed.push(name);
      remark(`${name}: ${line}`);
    });
  failed.push(...(await failuresOf(api, outcomes, options.detach)));
  if (failed.length > 0) throw new ExitWith(EXIT.failed, `these are not running: ${failed.join(", ")}`);
  failIfIncomplete(unreadable);
}

export async function removeBackup(id: string, options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  const { notices } = await api.call("removeBackup", { id }, LONGEST_REMOVAL_MS);
  say(`backup ${id} removed`);
  for (const notice of notices) remark(notice);
}
