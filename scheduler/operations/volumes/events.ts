/** The events of volumes. */

import type { VolumeChanged } from "../../../proto/gen/godwit/v1/volume.ts";
import { formatBytes, formatTime } from "../../model/quantity.ts";
import { event, type EventDraft, type Events } from "../event.ts";

export const volumeChangedEvent = (change: VolumeChanged): EventDraft => {
  const { copies, fileSystem, imported, name, sizeBytes } = change;
  const changes = [
    sizeBytes === undefined ? "" : `size ${formatBytes(sizeBytes)}`,
    copies === undefined ? "" : `copies ${copies}`,
    fileSystem === undefined ? "" : `converted to ${fileSystem}`,
    imported ? "imported" : "",
  ];
  return event("volume.changed", name, changes.filter(Boolean).join(", "));
};

export const events: Events = {
  volumeCreated: ({ volume }) =>
    event("volume.created", volume?.name ?? "", formatBytes(volume?.sizeBytes ?? 0)),
  volumeChanged: volumeChangedEvent,
  volumeRemoved: ({ name }) => event("volume.removed", name),
  volumeRestored({ volume }) {
    const { keptCopy = "", name = "", node = "" } = volume ?? {};
    return event("volume.restored", name, `from kept files ${keptCopy} on ${node}`);
  },
  volumeTakenOver: ({ name, replicaAtMs }) =>
    event("volume.taken-over", name, `continues with its replica, as it was at ${formatTime(replicaAtMs)}`),
  volumeReplicaSet: ({ name, node }) => event("volume.replica", name, `on ${node}`),
  volumeMoveBegun: ({ name, node }) => event("volume.moving", name, `to ${node}`),
  volumeMoveEnded: ({ error, name }) =>
    error === "" ? event("volume.moved", name) : event("volume.stayed", name, error),
};
