/** The events of backups and container snapshots. */

import { backupNameOf } from "../../../proto/contract/backups.ts";
import { containerName, event, type Events } from "../event.ts";
import { healthAfter } from "../../state/rules/backups.ts";

export const events: Events = {
  containerReverted: ({ containerId, image }, cluster) =>
    event("container.restored", containerName(cluster, containerId), `from ${image}`),
  backupEnded({ backupId, containerId, error }, cluster) {
    const name = containerName(cluster, containerId);
    return error === "" ? event("backup.stored", name, backupId) : event("backup.failed", name, error);
  },
  volumeBackupEnded({ backupId, error, name }, { state }) {
    const subject = backupNameOf(name);
    return {
      ...(error === "" ? event("backup.stored", subject, backupId) : event("backup.failed", subject, error)),
      project: state.volumes[name]?.project ?? "",
    };
  },
  backupHealthNoted({ damage, round }, { state }) {
    const known = new Set(state.backupHealth?.damage?.backups.map(({ id }) => id));
    const found = (healthAfter(undefined, { damage }, 0).damage?.backups ?? [])
      .filter(({ id }) => !known.has(id))
      .map(({ container, id, reason }) => event("backup.damaged", container, `${id}: ${reason}`));
    if (round === undefined) return found;
    return [
      ...found,
      round.error === ""
        ? event("backup.verified", "cluster", `${round.intact} intact`)
        : event("backup.unverified", "cluster", round.error),
    ];
  },
};
