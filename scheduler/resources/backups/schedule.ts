/** Says which backups and verifications are due, and warns of failures and damage. Pure. */

import { unreadableWords } from "../../../proto/contract/backup-choice.ts";
import type { BackupHealthNoted } from "../../../proto/gen/godwit/v1/backup.ts";
import { AllocationState, type Container } from "../../../proto/gen/godwit/v1/log.ts";
import { someOf } from "../../model/quantity.ts";
import { healthAfter } from "./commands.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { backupSecondsOf } from "../../state/protection.ts";

const RETRY_MS = 600_000;
const VERIFY_RETRY_MS = 3_600_000;

function backedUp({ index, state }: Cluster): Container[] {
  const byDefault = state.protections === undefined ? [] : index.volumes.users.values().flatMap((ids) => ids);
  return [...new Set([...index.backedUp, ...byDefault])].flatMap((id) => state.containers[id] ?? []);
}

function isDue(
  { allocation, lastBackup, migrationId, removing }: Container,
  everyMs: number,
  nowMs: number,
): boolean {
  if (everyMs === 0 || removing || migrationId !== "" || allocation === undefined) return false;
  if (lastBackup === undefined) return allocation.state !== AllocationState.PENDING;
  return nowMs - lastBackup.endedAtMs >= (lastBackup.error === "" ? everyMs : Math.min(everyMs, RETRY_MS));
}

/** Returns the container that has waited longest for its scheduled backup. */
export const nextBackup = (cluster: Cluster, nowMs: number): string | undefined =>
  backedUp(cluster)
    .filter((container) => isDue(container, backupSecondsOf(cluster.state, container) * 1_000, nowMs))
    .sort((a, b) => (a.lastBackup?.endedAtMs ?? 0) - (b.lastBackup?.endedAtMs ?? 0))[0]?.id;

/** If a verification is due, returns a cutoff time: backups verified since then can be skipped. */
export function dueVerification({ state }: Cluster, nowMs: number): number | undefined {
  const { round, verifyEverySeconds = 0 } = state.backupHealth ?? {};
  const everyMs = verifyEverySeconds * 1_000;
  const waitMs = round?.error ? Math.min(everyMs, VERIFY_RETRY_MS) : everyMs;
  return everyMs > 0 && (round === undefined || nowMs - round.endedAtMs > waitMs)
    ? nowMs - everyMs
    : undefined;
}

export const isNews = ({ state }: Cluster, noted: BackupHealthNoted): boolean =>
  noted.round !== undefined ||
  JSON.stringify(healthAfter(state.backupHealth, noted, 0)) !==
    JSON.stringify(healthAfter(state.backupHealth, {}, 0));

export function backupWarnings(cluster: Cluster): string[] {
  const failed = backedUp(cluster).filter(({ lastBackup }) => Boolean(lastBackup?.error));
  const { cleanUpError, damage, round, verifyEverySeconds } = cluster.state.backupHealth ?? {};
  const { backups = [], unreadable = [] } = damage ?? {};
  return [
    failed.length > 0 &&
      `the last backup of ${someOf(failed.map(nameOf).sort())} failed: ${failed[0]?.lastBackup?.error}`,
    backups.length > 0 &&
      `these backups are damaged: ${someOf(backups.map(({ container, id }) => `${id} of ${container}`))}`,
    unreadable.length > 0 && unreadableWords(unreadable),
    Boolean(cleanUpError) && `new backups are stored, but old ones could not be deleted: ${cleanUpError}`,
    Boolean(verifyEverySeconds && round?.error) && `not all backups could be verified: ${round?.error}`,
  ].filter((warning) => warning !== false);
}
