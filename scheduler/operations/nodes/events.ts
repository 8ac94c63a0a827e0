/** The events of nodes. */

import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { formatKey } from "../../state/node-key.ts";
import { event, type Events } from "../event.ts";
import { isHeldBySource } from "../../state/rules/migrations.ts";
import { aborted, followingFrom, lost, switchedTo } from "../migrations/events.ts";
import { versionChanges } from "./version-changes.ts";
import { isDown } from "../../state/power.ts";

export const events: Events = {
  nodeJoined({ incarnation, info }, { state }) {
    const name = info?.name ?? "";
    const known = state.nodes[name];
    if (known === undefined) return event("node.joined", name, info?.underlayAddress);
    if (isDown(known)) return event("node.ready", name, versionChanges(known.info, info));
    if (known.incarnation !== incarnation)
      return event(
        "node.joined",
        name,
        "rebooted, or replaced by another machine: its containers have ended",
      );
    const kind = known.state === NodeState.LOST ? "node.ready" : "node.changed";
    return event(kind, name, versionChanges(known.info, info));
  },
  nodeKeyTrusted: ({ key, node }) => event("node.key-trusted", node, `new stream key ${formatKey(key)}`),
  nodeStateChanged({ node, reason, state }, cluster) {
    if (state !== NodeState.LOST) return event("node.ready", node, reason);
    if (isDown(cluster.state.nodes[node])) return event("power.off", node);
    const stalled = switchedTo(cluster, node).map(({ containerName, from, id }) =>
      event(
        "migration.stands",
        containerName,
        `${id} ${from} → ${node}: the target was lost after the switch; see "godwit why ${containerName}"`,
      ),
    );
    return [event("node.lost", node, reason), ...stalled];
  },
  nodeSchedulableSet({ node, schedulable }, { state }) {
    if (state.nodes[node]?.leaving !== undefined)
      return event(schedulable ? "node.uncordoned" : "node.cordoned", node, "from when it is back");
    const drained = schedulable && state.nodes[node]?.drain?.outcome === "";
    return [
      event(schedulable ? "node.uncordoned" : "node.cordoned", node),
      ...(drained ? [event("drain.ended", node, "cancelled: the node was uncordoned")] : []),
    ];
  },
  nodeZoneSet: ({ node, zone }) => event("node.zone", node, zone || "none"),
  hostBarred: ({ node, putOut }) =>
    putOut ? event("node.put-out", node, "the cluster accepts nothing from it any more") : [],
  nodeRemoved: ({ node }, cluster) => [
    event("node.removed", node),
    ...switchedTo(cluster, node)
      .filter((migration) => isHeldBySource(cluster, migration))
      .map((migration) => aborted(migration, "the node was removed")),
    ...followingFrom(cluster, node).map((migration) => lost(migration, "the node was removed")),
  ],
};
