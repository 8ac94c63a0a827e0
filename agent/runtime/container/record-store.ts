/** Saves the records of this host's containers and reads them again. */

import { existsSync, readdirSync, rmdirSync } from "node:fs";

import type { Logger } from "pino";

import { isId } from "../../../proto/contract/ids.ts";
import { readIfExists, unlessMissing } from "../../../shared/files/missing.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import type { AgentConfig } from "../../config.ts";
import { type ContainerRecord, decodeRecord, encodeRecord } from "../../model/record.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";
import { containerPaths } from "./paths.ts";
import { SyncedCopies } from "./synced-copies.ts";

const copies = new SyncedCopies();

/**
 * Replaces the record atomically, without fsync, since a frozen container may be waiting for this. A synced copy that
 * survives a power cut is written shortly afterwards.
 */
export function writeRecord(config: AgentConfig, record: ContainerRecord): void {
  const { record: path } = containerPaths(config, record.containerId);
  const text = encodeRecord(record);
  replaceFileSync(path, text, "volatile");
  copies.keep(path, text);
}

/** Resolves when no power cut can bring back a record older than the present one. */
export async function syncRecord(config: AgentConfig, containerId: string): Promise<void> {
  await copies.flush(containerPaths(config, containerId).record);
}

/** Returns undefined when there is no record. A start that fails early leaves a folder without one. */
export function readRecord(config: AgentConfig, containerId: string): ContainerRecord | undefined {
  const { record: path } = containerPaths(config, containerId);
  const text = readIfExists(path);
  const copy = copies.read(path);
  // After a power cut, the newest record may be empty or missing although the container's files are still
  // there.
  const record = decodeOr(text) ?? decodeOr(copy);
  if (record !== undefined && copy !== text) copies.keep(path, encodeRecord(record));
  if (record === undefined && text !== undefined) return decodeRecord(text); // throws with what is wrong with it
  return record;
}

function decodeOr(text: string | undefined): ContainerRecord | undefined {
  return text === undefined ? undefined : orUndefined(() => decodeRecord(text));
}

/**
 * Removes the copy of the record. Await this before removing the container's folder: nothing is written there
 * afterwards.
 */
export async function forgetRecord(config: AgentConfig, containerId: string): Promise<void> {
  await copies.forget(containerPaths(config, containerId).record);
}

/** Returns the ids of all containers that have files on this host. */
export function listContainers(config: AgentConfig): string[] {
  const ids = new Set<string>();
  for (const folder of [`${config.stateDir}/containers`, `${config.dataDir}/containers`]) {
    for (const name of unlessMissing(() => readdirSync(folder)) ?? []) if (isId(name)) ids.add(name);
  }
  return [...ids];
}

/** Removes the folders of containers that an agent had only just made when it died. Whatever contains a file stays. */
export function removeEmptyFolders(config: AgentConfig, logger: Pick<Logger, "warn">): void {
  for (const id of listContainers(config)) {
    const { bundle, data, dir, log } = containerPaths(config, id);
    const folders = [...new Set([bundle, log, data, dir])].filter((folder) => existsSync(folder));
    const isEmpty = (folder: string): boolean =>
      readdirSync(folder).every((name) => folders.includes(`${folder}/${name}`));
    try {
      if (folders.every(isEmpty)) for (const folder of folders) rmdirSync(folder);
    } catch (error) {
      logger.warn({ err: error, container: id }, "could not remove the empty folders of a container");
    }
  }
}
