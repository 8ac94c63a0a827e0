/**
 * Gives a host's stored data a version, and migrates it before the agent adopts any container. The version is the number
 * of migrations that have run. It is in the data folder, and covers the state folder too.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { readIfExists } from "../../shared/files/missing.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";
import type { AgentConfig } from "../config.ts";
import type { DataMigration } from "./data-migration.ts";
import { completeMoveCosts } from "./move-costs.ts";
import { saveOutputNames } from "./output-names.ts";

/** Add new ones at the end, and never remove or reorder any: hosts have stored how many they have run. */
const MIGRATIONS: readonly DataMigration[] = [saveOutputNames, completeMoveCosts];

/** Interval between attempts on a full disk. */
const AGAIN_MS = 2_000;

type MigrationLogger = Pick<Logger, "error" | "warn">;

const versionPath = ({ dataDir }: AgentConfig): string => `${dataDir}/version`;

const isDiskFull = (error: unknown): boolean =>
  ["ENOSPC", "EDQUOT"].includes((error as NodeJS.ErrnoException).code ?? "");

/** A new folder has no version, and neither has one of 0.4 or earlier. Both count as 0. */
function readVersion(config: AgentConfig): number {
  const path = versionPath(config);
  const text = readIfExists(path)?.trim() ?? "0";
  if (!/^\d+$/.test(text))
    throw new GodwitError(
      "corrupt",
      `${path} does not contain a number: delete it, unless a later release of Godwit has run on this host`,
    );
  const version = Number(text);
  if (version > MIGRATIONS.length)
    throw new GodwitError(
      "refused",
      `the data in ${config.dataDir} has version ${version}, and this agent knows only versions up to ` +
        `${MIGRATIONS.length}: install the later release of Godwit that has written it`,
    );
  return version;
}

/** On a full disk the agent starts anyway, so that it can delete things. The next start repeats the migrations. */
function writeVersion(config: AgentConfig, version: number, logger: MigrationLogger): void {
  try {
    replaceFileSync(versionPath(config), `${version}\n`, "synced");
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    logger.warn({ err: error }, "could not save the version of the data folder");
  }
}

/** Waits while the disk has no room for the migration. An agent that ended instead would lose the host's lease. */
async function runWhenThereIsRoom(
  { run, what }: DataMigration,
  config: AgentConfig,
  logger: MigrationLogger,
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 0; ; attempt += 1) {
    try {
      return run(config, logger);
    } catch (cause) {
      if (!isDiskFull(cause))
        throw new GodwitError("internal", `could not ${what}: ${messageOf(cause)}`, { cause });
      if (attempt === 0)
        logger.error({ err: cause }, `could not ${what}: free some disk space; the agent waits for it`);
    }
    await delay(AGAIN_MS, undefined, { signal });
  }
}

/**
 * Runs the migrations that the host's data has not had yet.
 * @throws GodwitError `refused` if a later release has migrated the data
 */
export async function migrateDataFolder(
  config: AgentConfig,
  logger: MigrationLogger,
  signal: AbortSignal,
): Promise<void> {
  let version = readVersion(config);
  for (const migration of MIGRATIONS.slice(version)) {
    await runWhenThereIsRoom(migration, config, logger, signal);
    version += 1;
    writeVersion(config, version, logger);
  }
}
