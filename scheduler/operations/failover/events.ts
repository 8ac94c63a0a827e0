/** The events of fences, voters and the containers of lost nodes. */

import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { formatSeconds } from "../../model/quantity.ts";
import { heldBackReason } from "../../plan/held-back.ts";
import { strandingOf } from "../../plan/stranded.ts";
import { failoverCheckpoints } from "../../state/checkpoint-schedule.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { whyItWaits } from "../../state/failover.ts";
import { volumesNeededBy } from "../../state/sharing.ts";
import { containerName, event, type EventDraft, type Events } from "../event.ts";
import { isHeldBySource } from "../../state/rules/migrations.ts";
import { aborted, switchedTo } from "../migrations/events.ts";
import { leavesFencedNode, waitsForTarget } from "../../state/rules/failover.ts";
import { isDown } from "../../state/power.ts";

const notStartedElsewhere = (cluster: Cluster, node: string): EventDraft[] =>
  [...(cluster.index.onNode.get(node) ?? [])].flatMap((id) => {
    const container = cluster.state.containers[id];
    if (container?.desired !== DesiredState.RUNNING) return [];
    const why =
      whyItWaits(container) ??
      (failoverCheckpoints(cluster, container).length > 0
        ? undefined
        : strandingOf(cluster, container)?.reason);
    if (why === undefined) return [];
    const volumes = whyItWaits(container) === undefined ? volumesNeededBy(cluster, container) : [];
    const hasReplicas = volumes.length > 0 && volumes.every(({ replicaNode }) => replicaNode !== "");
    const message = `${node} was lost; ${hasReplicas ? "" : "not started elsewhere: "}${why}`;
    return event("container.lost", nameOf(container), message);
  });

export const events: Events = {
  nodeFenceSet({ fault, fenceMs, node }) {
    const armed = `armed: freezes its containers ${formatSeconds(fenceMs)} after its last answered report`;
    return event("node.fence", node, fenceMs > 0 ? armed : fault || "open");
  },
  nodeFenced({ holdsWriters, node }, cluster) {
    if (isDown(cluster.state.nodes[node])) return [];
    const undone = switchedTo(cluster, node).filter(
      (migration) =>
        isHeldBySource(cluster, migration) &&
        !waitsForTarget(cluster, migration, (one) => leavesFencedNode(cluster, one, holdsWriters === true)),
    );
    return [
      event("node.fenced", node, "its containers are frozen; those that may run elsewhere are started there"),
      ...undone.map((migration) => aborted(migration, "the node was lost")),
      ...notStartedElsewhere(cluster, node),
    ];
  },
  nodeStoodStill({ node, standstill }) {
    const { containers = 0, lastedMs = 0, reason = "" } = standstill ?? {};
    const what = containers === 1 ? "1 container" : `${containers} containers`;
    return event("node.stood-still", node, `${what} frozen for ${formatSeconds(lastedMs)}: ${reason}`);
  },
  votersSet: ({ nodes }) => event("voters.set", "cluster", nodes.join(", ")),
  leaseSet: ({ leaseMs }) => event("lease.set", "cluster", formatSeconds(leaseMs)),
  protectionSet: ({ protection }) => event("protection.set", protection?.project || "cluster"),
  failoverSet: ({ enabled }) => event(enabled ? "failover.on" : "failover.off", "cluster"),
  lossesAcknowledged: ({ containers }, { state }) =>
    containers.flatMap(({ id }) => {
      const losses = state.losses[id];
      if (losses === undefined) return [];
      const name = state.containers[id]?.spec?.name ?? losses.name;
      return { ...event("container.loss-acknowledged", name), project: losses.project };
    }),
  startHeldBack({ containerId }, cluster) {
    const container = cluster.state.containers[containerId];
    const reason = container === undefined ? undefined : heldBackReason(cluster, container);
    return event("container.held-back", containerName(cluster, containerId), reason);
  },
  dataGivenUp({ containerId }, cluster) {
    const node = cluster.state.containers[containerId]?.allocation?.node ?? "";
    const message = `gave up its files on ${node}; restarts from its image`;
    return event("container.given-up", containerName(cluster, containerId), message);
  },
};
