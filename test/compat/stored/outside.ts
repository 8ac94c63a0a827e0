/**
 * Describes what one source tree finds in the things that operators keep outside a cluster. Their folder has a
 * restic repository, a backup of the cluster, an export of the audit trail, a token, and the keys to all of these.
 */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cp, mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer, json } from "node:stream/consumers";
import { expiredBy } from "../../../proto/contract/backups.ts";
import { BackupInfo, BackupManifest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import { NatsServer } from "../../support/nats-server.ts";
import { type Catalog, FILES, IMAGE, MANIFEST, volumePart } from "../../../services/api/backup/catalog.ts";
import { documentsOf, speak } from "../spoken/conversation.ts";
import { importFrom, REPOSITORY } from "../tree.ts";
import type { Answers } from "./questions.ts";

const signal = new AbortController().signal;
const scratchFolder = () => mkdtempDisposable(join(tmpdir(), "godwit-compat-"));

/** Returns the keys of api.json that the recorded cluster had for backups and secrets. */
export const settingsOf = async (folder: string) => ({
  backupRepository: join(folder, "backups"),
  backupPasswordFile: join(folder, "backup-password"),
  sealKey: await readFile(join(folder, "seal-key"), "utf8"),
});

/** These commands print text, and may read files of the folder. */
export const USES = [
  "audit --verify audit.jsonl",
  "config cat --project team motd",
  "backup get db /data/plain -",
  "job logs migrate.shop",
  "diff shop.yaml",
  "diff pages.yaml",
];

/** Uses the token, and runs some of `USES`. */
export async function usesOf(
  tree: string,
  folder: string,
  address: string,
  lines: readonly string[],
): Promise<Answers> {
  const answers: { [question: string]: Answers[string] } = {};
  const token = await readFile(join(folder, "token"), "utf8");
  for await (const { line, stdout } of speak(tree, address, ["whoami -o json"], { token }))
    answers[line] = documentsOf(stdout);
  for await (const { exitCode, line, stdout } of speak(tree, address, lines, { files: folder })) {
    if (exitCode !== 0) throw new Error(`'godwit ${line}' ended with exit code ${exitCode}`);
    answers[line] = stdout;
  }
  return answers;
}

export async function secretsOf(tree: string, folder: string, state: Cluster["state"]): Promise<object> {
  type Seal = typeof import("../../../services/api/secrets/seal.ts");
  const { unseal } = await importFrom<Seal>(tree, "services/api/secrets/seal.ts");
  const { sealKey } = await settingsOf(folder);
  return Object.fromEntries(
    Object.entries(state.secrets).map(([key, secret]) => [
      key,
      unseal(sealKey, secret, secret.sealed).toString(),
    ]),
  );
}

async function repositoryOf(tree: string, folder: string, cache: string) {
  type Restic = typeof import("../../../services/api/backup/repository.ts");
  const { Repository } = await importFrom<Restic>(tree, "services/api/backup/repository.ts");
  const { backupPasswordFile: passwordFile, backupRepository } = await settingsOf(folder);
  return new Repository({ passwordFile, repository: backupRepository }, cache);
}

/** Reads all parts of each backup of a container, as a restore does. */
export async function backupsOf(tree: string, folder: string): Promise<object> {
  await using cache = await scratchFolder();
  const repository = await repositoryOf(tree, folder, cache.path);
  // Version 0.2 returns the plain list.
  const listed = (await repository.list(signal)) as Catalog | Catalog["backups"];
  const found: { [id: string]: object } = {};
  for (const { id } of Array.isArray(listed) ? listed : listed.backups) {
    const { spec } = BackupManifest.fromJSON(await json(repository.read(id, MANIFEST, signal)));
    const parts: { [name: string]: string } = {};
    for (const part of [IMAGE, FILES, ...(spec?.volumes ?? []).map(volumePart)])
      parts[part] = createHash("sha256")
        .update(await buffer(repository.read(id, part, signal)))
        .digest("hex");
    found[id] = { spec, parts };
  }
  return found;
}

/**
 * Marks the recorded backups as scheduled, the way version 0.2 does. A year later, a container of the same name stores
 * the scheduled backups "first" and "second", and keeps one. Returns the backups that stay.
 */
export async function outliveRetention(folder: string): Promise<BackupInfo[]> {
  await using cache = await scratchFolder();
  const { backupPasswordFile, backupRepository } = await settingsOf(folder);
  const flags = ["--no-cache", "--repo", backupRepository, "--password-file", backupPasswordFile];
  execFileSync("restic", [...flags, "tag", "--add", "scheduled", "--path", `/${MANIFEST}`]);
  const repository = await repositoryOf(REPOSITORY, folder, cache.path);
  const [old] = (await repository.list(signal)).backups;
  const nowMs = (old?.takenAtMs ?? 0) + 365 * 86_400_000;
  const namesake = (id: string, takenAtMs: number) =>
    BackupInfo.fromPartial({
      id,
      takenAtMs,
      container: old?.container ?? "",
      identity: "a",
      scheduled: true,
    });
  const newest = namesake("second", nowMs);
  for (const backup of [namesake("first", nowMs - 1), newest])
    for (const part of [FILES, IMAGE, MANIFEST])
      await repository.write(backup, part, Readable.from([Buffer.from("{}")]), signal);
  const expired = ({ backups }: Catalog): string[] => expiredBy(newest, backups, "1").map(({ id }) => id);
  await repository.remove(expired, nowMs, signal);
  return (await repository.list(signal)).backups;
}

/**
 * Loads the backup of the cluster into a new nats-server, as `godwit cluster restore` does. Returns its manifest,
 * with a hash in place of the authority's key.
 * @param store Receives the server's folder.
 */
export async function restoreCluster(tree: string, folder: string, store: string): Promise<object> {
  type Archive = typeof import("../../../services/machine/recovery/archive.ts");
  type Streams = typeof import("../../../services/machine/control/streams.ts");
  const { openBackup } = await importFrom<Archive>(tree, "services/machine/recovery/archive.ts");
  const { loadStreams } = await importFrom<Streams>(tree, "services/machine/control/streams.ts");
  await using opened = await scratchFolder();
  const manifest = await openBackup(join(folder, "cluster.age"), join(folder, "cluster.key"), opened.path);
  await using nats = await NatsServer.start();
  {
    await using connection = await nats.connect();
    await loadStreams(connection, opened.path, 1);
  }
  await nats.kill();
  await cp(join(nats.folder, "store"), store, { recursive: true, preserveTimestamps: true });
  return { ...manifest, authorityKey: createHash("sha256").update(manifest.authorityKey).digest("hex") };
}
