/** Chooses nodes for the replicas of volumes, and lets replicas take over after a loss or a move. Pure functions. */

import { type Command, type Container, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { newReplicaCheck, takeOverCheck } from "../state/rules/volumes.ts";
import { unpromisedDisk } from "../state/capacity.ts";
import { type Cluster, nameOf, nextEpoch } from "../state/cluster.ts";
import { isFenced, isGivenUp, needsItsFiles, unfencedStorage } from "../state/failover.ts";
import { ownDataOf } from "../state/own-data.ts";
import { targetCheck } from "../state/move-check.ts";
import { userOf, usersBeside, volumesNeededBy } from "../state/sharing.ts";
import { groupOf } from "../state/volumes.ts";
import { command } from "../state/command.ts";
import type { ObservedCluster, ObservedNodes } from "./observed-cluster.ts";
import { allCopiedAtMs, faultOf } from "./volume-health.ts";
import { hasHadItsRun } from "../state/jobs.ts";

/** A lost node keeps its replicas for this long: after a reboot it catches up, while another needs a full copy. */
const REPLACE_AFTER_MS = 600_000;
/** A replica takes over by itself only if it was up to date this shortly before the lost node's lease ended. */
const MAX_LOST_MS = 120_000;

export const replicated = ({ index, state }: Cluster): Volume[] =>
  [...index.volumes.replicated].flatMap((name) => state.volumes[name] ?? []).filter(({ made }) => made);

/** Says which data the volume's group would leave behind if it continued with its replicas. */
export const unreplicatedData = (cluster: Cluster, volume: Volume): string | undefined => {
  for (const user of usersBeside(cluster, volume)) {
    const [path] = ownDataOf(cluster, user.spec);
    if (path !== undefined && !user.removing && needsItsFiles(cluster, user))
      return `${nameOf(user)} has data in ${path}, which is in no volume`;
  }
  return undefined;
};

/** Returns the container that should continue with this volume's replica now, if that node takes it. */
export const dueTakeOver = (
  cluster: Cluster,
  observed: ObservedCluster,
  volume: Volume,
): { container: Container; replicaAtMs: number } | undefined => {
  const homeless = usersBeside(cluster, volume).filter(
    (one) => cluster.index.unplaced.has(one.id) && !hasHadItsRun(one),
  );
  // One container is enough: those that share its volumes are placed with it.
  const container = homeless.find(isGivenUp) ?? homeless.find(({ allocation }) => allocation) ?? homeless[0];
  if (container?.migrationId !== "") return undefined;
  if (unfencedStorage(cluster.state.nodes, container) !== undefined) return undefined;
  if (volumesNeededBy(cluster, container)[0] !== volume) return undefined;
  // A container that was removed while its node was lost may still write there.
  const home = cluster.state.nodes[volume.node];
  if (home !== undefined && !isFenced(home)) return undefined;
  const replicaAtMs = allCopiedAtMs(cluster, observed, container);
  // By removing the node or with `start --anew`, an operator accepts an older replica.
  const isAccepted = home === undefined || isGivenUp(container);
  if (!isAccepted && unreplicatedData(cluster, volume) !== undefined) return undefined;
  const isRecent = observed.leaseUntilMs(volume.node) - replicaAtMs <= MAX_LOST_MS;
  return replicaAtMs > 0 && (isAccepted || isRecent) ? { container, replicaAtMs } : undefined;
};

const planTakeOver = (cluster: Cluster, observed: ObservedCluster, volume: Volume): Command | undefined => {
  const { container, replicaAtMs } = dueTakeOver(cluster, observed, volume) ?? {};
  const node = volume.replicaNode;
  if (container === undefined || takeOverCheck(cluster, container, node) !== undefined) return undefined;
  return command("allocationPlaced", {
    containerId: container.id,
    node,
    epoch: nextEpoch(container),
    replicaAtMs,
    notesLoss: true,
  });
};

/** Whether the volume's replica should go to another node, if one can take it. */
const isMisplaced = (
  { state }: Cluster,
  observed: ObservedCluster,
  { replicaNode }: Volume,
  nowMs: number,
): boolean => {
  const node = state.nodes[replicaNode];
  if (node === undefined) return true;
  const isGone =
    node.state === NodeState.LOST && nowMs - observed.leaseUntilMs(replicaNode) > REPLACE_AFTER_MS;
  // A host that goes down needs its link for moves, and is likely to come back.
  if (node.leaving?.staysCordoned === false) return isGone;
  // A node that was drained takes no failover, and is about to be switched off.
  if (!node.schedulable && node.drain !== undefined && node.drain.outcome !== "cancelled") return true;
  return isGone;
};

/**
 * Puts the replicas of all volumes of a group on one node. Prefers nodes that have some of them already, then those
 * that could run the container now, then those with the most free disk space.
 */
const planReplica = (
  cluster: Cluster,
  observed: ObservedCluster,
  volume: Volume,
  nowMs: number,
): Command[] => {
  const group = groupOf(cluster, volume);
  // While the volume's own files are out of reach, the present replica may be all that is left of it.
  if (group[0] !== volume || group.some((one) => faultOf(observed, one)?.files)) return [];
  const placed = group.filter((one) => !isMisplaced(cluster, observed, one, nowMs));
  const lackingOn = (node: string): Volume[] => group.filter(({ replicaNode }) => replicaNode !== node);
  if (placed.length === group.length && lackingOn(volume.replicaNode).length === 0) return [];
  const container = userOf(cluster, volume);
  const [best] = Object.keys(cluster.state.nodes)
    .map((node) => ({ node, lacking: lackingOn(node), free: unpromisedDisk(cluster, node) }))
    .filter(
      ({ free, lacking, node }) =>
        lacking.length > 0 &&
        lacking.every((one) => newReplicaCheck(cluster, one, node) === undefined) &&
        lacking.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) <= free,
    )
    .map((one) => ({
      ...one,
      unfit:
        container !== undefined &&
        targetCheck(cluster, container, one.node, MigrationMode.COLD) !== undefined,
    }))
    .sort(
      (a, b) =>
        a.lacking.length - b.lacking.length ||
        Number(a.unfit) - Number(b.unfit) ||
        b.free - a.free ||
        (a.node < b.node ? -1 : 1),
    );
  return best?.lacking.map(({ name }) => command("volumeReplicaSet", { name, node: best.node })) ?? [];
};

const planMoveEnd = ({ state }: Cluster, { nodes }: ObservedNodes, volume: Volume): Command | undefined => {
  const { move, name, node, replicaNode } = volume;
  if (move === undefined) return undefined;
  const lost = [node, replicaNode].find((one) => state.nodes[one]?.state !== NodeState.READY);
  const error =
    lost === undefined
      ? nodes.get(node)?.report.volumeMoves?.find(({ moveId }) => moveId === move.id)?.error
      : `node ${lost} was lost`;
  return error === undefined ? undefined : command("volumeMoveEnded", { name, id: move.id, error });
};

export const planReplicas = (cluster: Cluster, observed: ObservedCluster, nowMs: number): Command[] =>
  replicated(cluster).flatMap(
    (volume) =>
      planMoveEnd(cluster, observed, volume) ??
      planTakeOver(cluster, observed, volume) ??
      planReplica(cluster, observed, volume, nowMs),
  );
