/** The events of networks and the entry address. */

import { EncryptionStage } from "../../../proto/gen/godwit/v1/network.ts";
import { event, type Events } from "../event.ts";

export const events: Events = {
  networkCreated: ({ network }) => event("network.created", network?.name ?? "", network?.range),
  networkRemoved: ({ name }) => event("network.removed", name),
  networkShared: ({ ends, name, project }) =>
    event("network.shared", name, `${ends ? "no longer " : ""}with ${project}`),
  connectivitySet({ encryption, entry, isolation }, { state }) {
    // The first entry of a new cluster sets its defaults, which nobody has changed.
    if (state.lastSequence === 0) return [];
    const changes = [
      isolation === undefined ? "" : `isolation ${isolation ? "on" : "off"}`,
      encryption === undefined ? "" : `encryption ${encryption ? "on" : "off"}`,
      entry === undefined
        ? ""
        : `entry address ${entry.address || (entry.network ? `from ${entry.network}` : "none")}`,
    ];
    return event("network.changed", "cluster", changes.filter(Boolean).join(", "));
  },
  encryptionStaged: ({ stage }) =>
    stage === EncryptionStage.ON
      ? event("network.changed", "cluster", "encryption on, because it works between all hosts")
      : [],
  entryMoved: ({ node }, { state }) =>
    event("entry.moved", state.connectivity?.entry?.lan?.address ?? "", `to ${node}`),
};
