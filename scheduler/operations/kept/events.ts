/** The events of kept files. */

import { containerName, event, type Events } from "../event.ts";

export const events: Events = {
  keepSet: ({ seconds }) => event("kept.set", "cluster", `for ${seconds} s`),
  keptCopyRestored: ({ containerId, copy, node }, cluster) =>
    event("container.restored", containerName(cluster, containerId), `from kept files ${copy} on ${node}`),
};
