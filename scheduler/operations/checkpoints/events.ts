/** The events of checkpoints. */

import { formatBytes } from "../../model/quantity.ts";
import { containerName, event, type Events } from "../event.ts";

export const events: Events = {
  checkpointStarted({ containerId, id, keepers, reason }, cluster) {
    if (reason === "periodic") return [];
    const message = `${id}, to be kept on ${keepers.join(" and ")}`;
    return event("checkpoint.started", containerName(cluster, containerId), message);
  },
  checkpointStored({ blackoutMs, id, sizeBytes, wholeBytes }, { state }) {
    const checkpoint = state.checkpoints[id];
    const message = `${id} on ${checkpoint?.keepers.join(" and ") ?? ""}: ${formatBytes(sizeBytes)} of ${formatBytes(wholeBytes)} sent, blackout ${Math.round(blackoutMs)} ms`;
    return event("checkpoint.stored", checkpoint?.containerName ?? "", message);
  },
  checkpointFailed: ({ error, id }, { state }) =>
    event("checkpoint.failed", state.checkpoints[id]?.containerName ?? "", `${id}: ${error}`),
  checkpointRemoved: ({ id }, { state }) =>
    event("checkpoint.removed", state.checkpoints[id]?.containerName ?? "", id),
  containerRestored({ checkpointId, containerId, node }, cluster) {
    const message = `from checkpoint ${checkpointId} on ${node}`;
    return event("container.restored", containerName(cluster, containerId), message);
  },
};
