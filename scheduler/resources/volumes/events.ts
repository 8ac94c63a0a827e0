/** Translates log commands about volumes into events for operators. */

import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { formatBytes } from "../../model/quantity.ts";
import { happening, type Happening } from "../event.ts";

export const volumeHappenings = (command: Command["command"]): Happening[] => {
  switch (command?.$case) {
    case "volumeCreated": {
      const { name = "", sizeBytes = 0 } = command.value.volume ?? {};
      return [happening("volume.created", name, formatBytes(sizeBytes))];
    }
    case "volumeChanged": {
      const { copies, fileSystem, imported, name, sizeBytes } = command.value;
      const changes = [
        sizeBytes === undefined ? "" : `size ${formatBytes(sizeBytes)}`,
        copies === undefined ? "" : `copies ${copies}`,
        fileSystem === undefined ? "" : `converted to ${fileSystem}`,
        imported ? "imported" : "",
      ];
      return [happening("volume.changed", name, changes.filter(Boolean).join(", "))];
    }
    case "servicesApplied":
      return (command.value.volumes?.list ?? []).flatMap((value) =>
        volumeHappenings({ $case: "volumeChanged", value }),
      );
    case "volumeRemoved":
      return [happening("volume.removed", command.value.name)];
    case "volumeRestored": {
      const { keptCopy = "", name = "", node = "" } = command.value.volume ?? {};
      return [happening("volume.restored", name, `from kept files ${keptCopy} on ${node}`)];
    }
    case "volumeTakenOver": {
      const { name, replicaAtMs } = command.value;
      const at = new Date(replicaAtMs).toISOString();
      return [happening("volume.taken-over", name, `continues with its replica, as it was at ${at}`)];
    }
    case "volumeReplicaSet":
      return [happening("volume.replica", command.value.name, `on ${command.value.node}`)];
    case "volumeMoveBegun":
      return [happening("volume.moving", command.value.name, `to ${command.value.node}`)];
    case "volumeMoveEnded": {
      const { error, name } = command.value;
      return [error === "" ? happening("volume.moved", name) : happening("volume.stayed", name, error)];
    }
    default:
      return [];
  }
};
