/** Removes the containers of `run --rm`, and forgets removed containers once no node has a copy of them any more. */

import {
  DesiredState,
  MigrationState,
  NodeState,
  type Command,
  type Container,
} from "../../proto/gen/godwit/v1/log.ts";
import { isOver } from "../model/allocation-state.ts";
import type { Cluster } from "../state/cluster.ts";
import { command } from "../state/command.ts";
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
      ? command("containerRemoved", { id, keepsImages: true, notesUser: true })
      : [];
  });

/** A client has this long after a container's creation, or after an election, to begin waiting for its exit code. */
const WATCHED_WITHIN_MS = 5_000;

/** Whether the container has ended, and not just for a move, a restart, or to make room for another. */
const hasEnded = (cluster: Cluster, observed: ObservedCluster, container: Container): boolean => {
  const { allocation, desired, id, migrationId, restartGeneration } = container;
  const isStopped = desired === DesiredState.STOPPED;
  if (allocation === undefined) return isStopped;
  if (!isOver(allocation.state) || migrationId !== "") return false;
  if (cluster.state.nodes[allocation.node]?.state === NodeState.LOST) return false;
  if (isStopped) return true;
  const seen = observedOn(observed.nodes.get(allocation.node), id);
  if (seen?.state !== allocation.state || seen.restartGeneration < restartGeneration) return false;
  return container.preemption?.endedAtMs !== 0;
};

export const planAutoRemovals = (cluster: Cluster, observed: ObservedCluster, nowMs: number): Command[] =>
  [...cluster.index.transient].flatMap((id) => {
    const container = cluster.state.containers[id];
    if (container === undefined || !hasEnded(cluster, observed, container)) return [];
    const isWatched = nowMs >= Math.max(container.createdAtMs, observed.leaderSinceMs) + WATCHED_WITHIN_MS;
    return isWatched ? command("containerRemoveRequested", { id, force: false }) : [];
  });
