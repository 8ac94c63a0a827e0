/** Translates log commands about networks into events for operators. */

import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../../state/cluster.ts";
import { happening, type Happening } from "../event.ts";

export const networkHappenings = ({ state }: Cluster, command: Command["command"]): Happening[] => {
  switch (command?.$case) {
    case "networkCreated": {
      const { name = "", range = "" } = command.value.network ?? {};
      return [happening("network.created", name, range)];
    }
    case "networkRemoved":
      return [happening("network.removed", command.value.name)];
    case "connectivitySet": {
      const { encryption, entry, isolation } = command.value;
      // The first entry of a new cluster sets its defaults, which nobody has changed.
      if (state.lastSequence === 0) return [];
      const changes = [
        isolation === undefined ? "" : `isolation ${isolation ? "on" : "off"}`,
        encryption === undefined ? "" : `encryption ${encryption ? "on" : "off"}`,
        entry === undefined
          ? ""
          : `entry address ${entry.address || (entry.network ? `from ${entry.network}` : "none")}`,
      ];
      return [happening("network.changed", "cluster", changes.filter(Boolean).join(", "))];
    }
    case "entryMoved":
      return [
        happening("entry.moved", state.connectivity?.entry?.lan?.address ?? "", `to ${command.value.node}`),
      ];
    default:
      return [];
  }
};
