/** Forgets removed containers once no node has a copy of them any more. */

import { MigrationState, NodeState, type Command, type Container } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { command } from "./command.ts";
import { observedOn, type ObservedCluster } from "./observed-cluster.ts";

/** Lists every node that may hold a copy: the owner, and the source of a switched migration. */
const holders = (cluster: Cluster, container: Container): string[] => {
  const migration = cluster.state.migrations[container.migrationId];
  const owner = container.allocation?.node;
  return [
    ...(owner === undefined ? [] : [owner]),
    ...(migration?.state === MigrationState.SWITCHED ? [migration.from] : []),
  ];
};

/**
 * Whether the node no longer holds the container. The report that shows this must have been made after the
 * node took in a Desired without the container; otherwise it would only show that the container had not been
 * started yet.
 */
const isGone = (cluster: Cluster, observed: ObservedCluster, container: Container, name: string): boolean => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return true;
  if (node.state === NodeState.LOST) return container.removeForce;
  const seen = observed.nodes.get(name);
  return seen?.current === true && observedOn(seen, container.id) === undefined;
};

export const planRemovals = (cluster: Cluster, observed: ObservedCluster): Command[] =>
  [...cluster.index.removing].flatMap((id) => {
    const container = cluster.state.containers[id];
    if (container === undefined) return [];
    return holders(cluster, container).every((name) => isGone(cluster, observed, container, name))
      ? command("containerRemoved", { id, keepsImages: true })
      : [];
  });
