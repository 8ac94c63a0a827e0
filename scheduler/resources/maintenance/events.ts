/** The events of drains and returns. */

import { containerName, event, type Events } from "../event.ts";
import { abortedFor } from "../migrations/events.ts";
import { drainAbortReason } from "./commands.ts";

export const events: Events = {
  drainStarted({ evacuate, node }, cluster) {
    const arriving = [...(cluster.index.arriving.get(node) ?? [])];
    return [
      event(
        "drain.started",
        node,
        evacuate === true ? `"godwit node return ${node}" moves its containers back` : "",
      ),
      ...arriving.flatMap((id) =>
        abortedFor(cluster, id, drainAbortReason(node)).filter(
          ({ subject }) => subject === containerName(cluster, id),
        ),
      ),
    ];
  },
  drainEnded: ({ node, outcome }) => event("drain.ended", node, outcome),
  returnStarted: ({ node }) => event("return.started", node),
  returnEnded: ({ node, outcome }) => event("return.ended", node, outcome),
};
