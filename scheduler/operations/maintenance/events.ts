/** The events of drains and returns. */

import type { Cluster } from "../../state/cluster.ts";
import { containerName, event, type EventDraft, type Events } from "../event.ts";
import { abortedFor } from "../migrations/events.ts";
import { drainAbortReason } from "../../state/rules/maintenance.ts";

/** Returns the event of a drain's beginning, and those of the moves to the node that it aborts. */
export const drainBegun = (cluster: Cluster, node: string, message: string): EventDraft[] => [
  event("drain.started", node, message),
  ...[...(cluster.index.arriving.get(node) ?? [])].flatMap((id) =>
    abortedFor(cluster, id, drainAbortReason(node)).filter(
      ({ subject }) => subject === containerName(cluster, id),
    ),
  ),
];

export const events: Events = {
  drainStarted: ({ evacuate, node }, cluster) =>
    drainBegun(
      cluster,
      node,
      evacuate === true ? `"godwit node return ${node}" moves its containers back` : "",
    ),
  drainEnded: ({ node, outcome }) => event("drain.ended", node, outcome),
  returnStarted: ({ node }) => event("return.started", node),
  returnEnded: ({ node, outcome }) => event("return.ended", node, outcome),
};
