/** Says which backups and verifications are due, and warns of failures and damage. Pure. */

import { unreadableWords } from "../../../proto/contract/backup-choice.ts";
import { backupNameOf } from "../../../proto/contract/backups.ts";
import type { BackupHealthNoted, LastBackup } from "../../../proto/gen/godwit/v1/backup.ts";
import { AllocationState, type Container } from "../../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { someOf } from "../../model/quantity.ts";
import { healthAfter } from "../../state/rules/backups.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { backupSecondsOf, defaultBackupSeconds } from "../../state/protection.ts";
import { migrationOf, usersOf } from "../../state/sharing.ts";

const RETRY_MS = 600_000;
const VERIFY_RETRY_MS = 3_600_000;

const hasDefault = ({ state }: Cluster): boolean =>
  state.protections?.list.some(({ backupEverySeconds }) => backupEverySeconds) === true;

/** Lists the containers that may have a schedule. */
const backedUp = (cluster: Cluster): Container[] =>
  hasDefault(cluster)
    ? Object.values(cluster.state.containers)
    : [...cluster.index.backedUp].flatMap((id) => cluster.state.containers[id] ?? []);

/** Lists the volumes that `protect` covers, and that no container's backups have: those of jobs, and unused ones. */
const backedUpAlone = (cluster: Cluster): Volume[] =>
  (hasDefault(cluster) ? Object.values(cluster.state.volumes) : []).filter(
    (volume) =>
      volume.made &&
      !volume.importing &&
      defaultBackupSeconds(cluster.state, volume.project) > 0 &&
      usersOf(cluster, volume).every(({ allocation, job }) => job !== undefined || allocation === undefined),
  );

const isOld = ({ endedAtMs, error }: LastBackup, everyMs: number, nowMs: number): boolean =>
  nowMs - endedAtMs >= (error === "" ? everyMs : Math.min(everyMs, RETRY_MS));

function isDue(
  { allocation, lastBackup, migrationId, removing }: Container,
  everyMs: number,
  nowMs: number,
): boolean {
  if (everyMs === 0 || removing || migrationId !== "" || allocation === undefined) return false;
  if (lastBackup === undefined) return allocation.state !== AllocationState.PENDING;
  return isOld(lastBackup, everyMs, nowMs);
}

/** Returns the container that has waited longest for its scheduled backup. */
export const nextBackup = (cluster: Cluster, nowMs: number): string | undefined =>
  backedUp(cluster)
    .filter((container) => isDue(container, backupSecondsOf(cluster, container) * 1_000, nowMs))
    .sort((a, b) => (a.lastBackup?.endedAtMs ?? 0) - (b.lastBackup?.endedAtMs ?? 0))[0]?.id;

/** Returns the volumes whose backup without a container is due, the one that has waited longest first. */
export const dueVolumes = (cluster: Cluster, nowMs: number): Volume[] =>
  backedUpAlone(cluster)
    .filter((volume) => volume.move === undefined && migrationOf(cluster, volume) === undefined)
    .filter(
      ({ lastBackup, project }) =>
        lastBackup === undefined ||
        isOld(lastBackup, defaultBackupSeconds(cluster.state, project) * 1_000, nowMs),
    )
    .sort((a, b) => (a.lastBackup?.endedAtMs ?? 0) - (b.lastBackup?.endedAtMs ?? 0));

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
  const failed = [
    ...[...cluster.index.backedUp]
      .flatMap((id) => cluster.state.containers[id] ?? [])
      .map((container) => ({ name: nameOf(container), error: container.lastBackup?.error })),
    ...backedUpAlone(cluster).map(({ lastBackup, name }) => ({
      name: backupNameOf(name),
      error: lastBackup?.error,
    })),
  ].filter(({ error }) => error);
  const { cleanUpError, damage, round, verifyEverySeconds } = cluster.state.backupHealth ?? {};
  const { backups = [], unreadable = [] } = damage ?? {};
  return [
    failed.length > 0 &&
      `the last backup of ${someOf(failed.map(({ name }) => name).sort())} failed: ${failed[0]?.error}`,
    backups.length > 0 &&
      `these backups are damaged: ${someOf(backups.map(({ container, id }) => `${id} of ${container}`))}`,
    unreadable.length > 0 && unreadableWords(unreadable),
    Boolean(cleanUpError) && `new backups are stored, but old ones could not be deleted: ${cleanUpError}`,
    Boolean(verifyEverySeconds && round?.error) && `not all backups could be verified: ${round?.error}`,
  ].filter((warning) => warning !== false);
}
