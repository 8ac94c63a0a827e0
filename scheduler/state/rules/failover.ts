/** Commands of the hosts' fences, and of what happens to a lost host's containers. */

import {
  DesiredState,
  MigrationState,
  NodeState,
  type Container,
  type DataGivenUp,
  type FailoverSet,
  type LeaseSet,
  type Migration,
  type NodeFenced,
  type NodeFenceSet,
} from "../../../proto/gen/godwit/v1/log.ts";
import { LONGEST_FENCE_MS } from "../../model/lease.ts";
import { unfencedStorage, whyItWaits, whyPoliciesWait } from "../failover.ts";
import { endMigration, isHeldBySource, isLostWithSource, returnToSource } from "./migrations.ts";
import { nameOf, reindex, reindexNode, type Cluster } from "../cluster.ts";
import { noSuchNode, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { movesWith } from "../sharing.ts";
import { LONG_LEASE_MS, SHORT_LEASE_MS, LONGEST_LEASE_MS } from "../../../proto/contract/lease.ts";

export const nodeFenceSet = (cluster: Cluster, { node: name, fenceMs, fault }: NodeFenceSet): Outcome => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  if (node.state !== NodeState.READY)
    return reject("refused", `node ${name} is lost, so its report about its fence is out of date`);
  if (fenceMs > LONGEST_FENCE_MS)
    return reject(
      "invalid",
      `a fence must close within ${LONGEST_FENCE_MS / 1000} s, not after ${fenceMs / 1000} s`,
    );
  if (fenceMs > 0 && cluster.state.failoverOff) return reject("refused", "failover is off");
  node.fenceMs = fenceMs;
  node.fenceFault = fenceMs > 0 ? "" : fault;
  return undefined;
};

/**
 * Whether a switched move stays open while its target is lost. A group returns to its source only if all its containers
 * may. If the source no longer holds the group, it fails over if any of its containers may.
 */
export const waitsForTarget = (
  cluster: Cluster,
  migration: Migration,
  goesOn: (container: Container) => boolean,
): boolean => {
  const moves = movesWith(cluster, migration);
  const running = moves.filter(({ stoppedWith }) => stoppedWith === undefined);
  const waits = (running.length > 0 ? running : moves)
    .flatMap(({ containerId }) => cluster.state.containers[containerId] ?? [])
    .map((container) => !goesOn(container));
  return waits.includes(true) && (isHeldBySource(cluster, migration) || !waits.includes(false));
};

/**
 * Ends the moves in which a lost or removed node took part, as nothing runs on it any more. A container that
 * it was about to run is resumed on its source host if that still has the container frozen.
 */
export const endMovesOf = (
  cluster: Cluster,
  name: string,
  {
    reason,
    atMs,
    isForGood,
    goesOn = () => true,
  }: {
    readonly reason: string;
    readonly atMs: number;
    /** True when the node and the data on it will never come back. */
    readonly isForGood: boolean;
    readonly goesOn?: (container: Container) => boolean;
  },
): void => {
  const { index, state } = cluster;
  // Sort for determinism: the index's order differs after a log snapshot, and a group's first move may end the others.
  for (const id of [...index.moving].sort()) {
    const migration = index.moving.has(id) ? state.migrations[id] : undefined;
    if (migration === undefined || (migration.from !== name && migration.to !== name)) continue;
    const isSwitched = migration.state === MigrationState.SWITCHED;
    // The container waits for the node that it belongs to, and so does its move.
    if (isSwitched && migration.to === name && waitsForTarget(cluster, migration, goesOn)) continue;
    const isReturned =
      migration.to === name &&
      isHeldBySource(cluster, migration) &&
      returnToSource(cluster, migration, `${reason} before it was known to run there`, atMs) === undefined;
    if (isReturned) continue;
    const isLost = isLostWithSource(migration);
    // The source still has a part of a post-copied container's memory. The move waits for that as long as the
    // node may come back.
    if (isLost && migration.from === name && !isForGood) continue;
    // That memory will never follow. If the target comes back before the container is started elsewhere, it
    // has the container without that memory.
    if (isLost) {
      const error = `${reason}, and with it memory that had not followed`;
      endMigration(cluster, migration, MigrationState.LOST, error, atMs);
      continue;
    }
    // Only the source is gone, and the target owns the container. The move stays open, because its orders
    // tell the target to run what it was sent, which no other node has.
    if (isSwitched && migration.to !== name) continue;
    const outcome =
      migration.state === MigrationState.RUNNING ? MigrationState.ABORTED : MigrationState.FINISHED;
    endMigration(cluster, migration, outcome, reason, atMs);
  }
};

/** Whether a container that was switched to a fenced node may continue on its source. */
export const leavesFencedNode = (cluster: Cluster, container: Container, holdsWriters = true): boolean => {
  const { migrations, nodes } = cluster.state;
  const migration = migrations[container.migrationId];
  // A sleeper loses nothing if its source still has its memory.
  const why = migration !== undefined && isHeldBySource(cluster, migration) ? whyPoliciesWait : whyItWaits;
  return why(container) === undefined && !(holdsWriters && unfencedStorage(nodes, container) !== undefined);
};

export const nodeFenced = (
  cluster: Cluster,
  { holdsWriters = false, leavesSaved = false, node: name }: NodeFenced,
  { atMs }: ApplyContext,
): Outcome => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  if (node.state !== NodeState.LOST) return reject("refused", `node ${name} is not lost`);
  if (node.fenced) return reject("refused", `node ${name} is fenced already`);
  if (node.fenceMs === 0 || cluster.state.failoverOff)
    return reject("refused", `node ${name} has no working fence, so its containers may still run`);
  endMovesOf(cluster, name, {
    reason: `node ${name} was lost`,
    atMs,
    isForGood: false,
    goesOn: (container) => leavesFencedNode(cluster, container, holdsWriters),
  });
  const here = [...(cluster.index.onNode.get(name) ?? [])].flatMap(
    (id) => cluster.state.containers[id] ?? [],
  );
  reindexNode(cluster, name, () => {
    node.fenced = true;
    for (const { allocation } of here)
      if (leavesSaved && allocation?.asleep?.wakesAfterBoot === true) allocation.leavesSaved = true;
  });
  return undefined;
};

/**
 * Gives up the files of a container on a lost node. It is restarted from its image on another node as soon as
 * it is certainly frozen on the lost one.
 */
export const dataGivenUp = (cluster: Cluster, { containerId, epoch }: DataGivenUp): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const name = nameOf(container);
  const { allocation } = container;
  if (container.removing || container.retiring) return reject("refused", `${name} is being removed`);
  if (allocation?.epoch !== epoch)
    return reject("refused", `${name} is not waiting for a lost node, so there are no files to give up`);
  const node = cluster.state.nodes[allocation.node];
  if (node?.state === NodeState.READY)
    return reject(
      "refused",
      `${name} has its files on ${allocation.node}, which is not lost: to restart it from its image, remove it and run it again`,
    );
  const isStopped = node === undefined || node.fenced || (node.fenceMs > 0 && !cluster.state.failoverOff);
  if (!isStopped)
    return reject(
      "refused",
      `${name} may still run on ${allocation.node}, which has no working fence: make sure that the host is off, then run "godwit node rm --is-off ${allocation.node}"`,
    );
  reindex(cluster, container, () => {
    container.givenUpEpoch = epoch;
    container.desired = DesiredState.RUNNING;
  });
  return undefined;
};

export const failoverSet = (cluster: Cluster, { enabled }: FailoverSet): Outcome => {
  cluster.state.failoverOff = !enabled;
  for (const name of Object.keys(cluster.state.nodes)) {
    const node = cluster.state.nodes[name];
    if (enabled || node === undefined) continue;
    // Without failover, agents switch their fences off, so what they have reported no longer holds.
    const forget = (): void => void Object.assign(node, { fenceMs: 0, fenceFault: "", fenced: false });
    if (node.fenced) reindexNode(cluster, name, forget);
    else forget();
  }
  return undefined;
};

export const leaseOf = ({ leaseMs = LONG_LEASE_MS }: { readonly leaseMs?: number | undefined }): number =>
  leaseMs;

export const leaseSet = ({ state }: Cluster, { leaseMs }: LeaseSet): Outcome => {
  if (leaseMs < SHORT_LEASE_MS || leaseMs > LONGEST_LEASE_MS)
    return reject("invalid", "a lease must be between 6 s and one hour");
  // A host may hold a lease of the previous length that it has not reported yet.
  for (const node of Object.values(state.nodes))
    if (node.fenceMs > 0) node.fenceMs = Math.max(node.fenceMs, leaseOf(state));
  state.leaseMs = leaseMs;
  return undefined;
};
