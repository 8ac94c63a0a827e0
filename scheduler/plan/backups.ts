/** Says which backups are due, and tells operators about those that failed. Pure. */

import { AllocationState, type Command, type Container } from "../../proto/gen/godwit/v1/log.ts";
import { someOf } from "../model/quantity.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import { happening, type Happening } from "./happening.ts";

const RETRY_MS = 600_000;

const backedUp = ({ index, state }: Cluster): Container[] =>
  [...index.backedUp].flatMap((id) => state.containers[id] ?? []);

function isDue({ allocation, lastBackup, migrationId, removing, spec }: Container, nowMs: number): boolean {
  const everyMs = (spec?.backupEverySeconds ?? 0) * 1_000;
  if (everyMs === 0 || removing || migrationId !== "" || allocation === undefined) return false;
  if (lastBackup === undefined) return allocation.state !== AllocationState.PENDING;
  return nowMs - lastBackup.endedAtMs >= (lastBackup.error === "" ? everyMs : Math.min(everyMs, RETRY_MS));
}

/** Returns the container that has waited longest for its scheduled backup. */
export const nextBackup = (cluster: Cluster, nowMs: number): string | undefined =>
  backedUp(cluster)
    .filter((container) => isDue(container, nowMs))
    .sort((a, b) => (a.lastBackup?.endedAtMs ?? 0) - (b.lastBackup?.endedAtMs ?? 0))[0]?.id;

export function backupWarnings(cluster: Cluster): string[] {
  const failed = backedUp(cluster).filter(({ lastBackup }) => Boolean(lastBackup?.error));
  if (failed.length === 0) return [];
  return [`the last backup of ${someOf(failed.map(nameOf).sort())} failed: ${failed[0]?.lastBackup?.error}`];
}

export function backupHappenings({ state }: Cluster, command: Command["command"]): Happening[] {
  if (command?.$case !== "backupEnded" && command?.$case !== "containerReverted") return [];
  const name = state.containers[command.value.containerId]?.spec?.name ?? command.value.containerId;
  if (command.$case === "containerReverted")
    return [happening("container.restored", name, `from ${command.value.image}`)];
  const { backupId, error } = command.value;
  return [
    error === "" ? happening("backup.stored", name, backupId) : happening("backup.failed", name, error),
  ];
}
