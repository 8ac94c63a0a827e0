/** Makes one screen of the volumes that the caller may see. Unlike `volume ls`, it asks no host. */

import type { OverviewRequest } from "../../../proto/gen/godwit/v1/api.ts";
import type { VolumeList } from "../../../proto/gen/godwit/v1/overview.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { sight } from "../access/scope.ts";
import type { KnownBackups } from "./backup-times.ts";

const ROWS_PER_SCREEN = 100;

/** @param request with its search in lower case */
export function volumeList(
  scheduler: Pick<Scheduler, "state" | "volumes">,
  backups: KnownBackups,
  { search, skip }: Pick<OverviewRequest, "search" | "skip">,
): VolumeList {
  const [{ volumes }, state, sees] = [scheduler, scheduler.state(), sight()];
  const found = Object.values(state.volumes)
    .filter(
      ({ name, node, project }) =>
        sees(project) && [name, node, project].some((text) => text.includes(search)),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const rows = found.slice(skip, skip + ROWS_PER_SCREEN).map((volume) => {
    const { copies, name, node, project, replicaNode, sizeBytes } = volume;
    const users = volumes.usersOf(name).flatMap((id) => state.containers[id] ?? []);
    // If several containers share the volume, the row shows one that backs it up.
    const user = users.find(({ spec }) => spec?.backupEverySeconds) ?? users[0];
    return {
      ...{ copies, name, node, project, replicaNode, sizeBytes },
      containerId: user?.id,
      container: user?.spec?.name ?? "",
      moving: volume.move !== undefined,
      copiedAtMs: volumes.copiedAtMs(name),
      backedUpAtMs: backups.takenAtMs(volume),
      backupEverySeconds: user?.spec?.backupEverySeconds ?? 0,
      backupError: user?.lastBackup?.error ?? "",
      fault: volumes.whyOutOfReach(name) ?? "",
    };
  });
  return { rows, matching: found.length, perPage: ROWS_PER_SCREEN, backupsNotice: backups.notice };
}
