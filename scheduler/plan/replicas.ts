/** Chooses nodes for the replicas of volumes, and lets replicas take over after a loss or a move. Pure functions. */

import { type Command, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { formatSeconds } from "../model/quantity.ts";
import { newReplicaCheck, takeOverCheck } from "../state/apply-volume.ts";
import { unpromisedDisk } from "../state/capacity.ts";
import { type Cluster, nextEpoch } from "../state/cluster.ts";
import { isGivenUp, unfencedStorage } from "../state/failover.ts";
import { targetCheck } from "../state/move-check.ts";
import { userOf } from "../state/volumes.ts";
import { command } from "./command.ts";
import type { ObservedCluster, ObservedNodes } from "./observed-cluster.ts";

/** A lost node keeps its replicas for this long. After a reboot it catches up, while another would need everything. */
const REPLACE_AFTER_MS = 600_000;
/** From this age on, `status` warns of a replica. */
const STALE_MS = 60_000;
/** A replica takes over by itself only if it was up to date this shortly before the lost node's lease ended. */
const MOST_LOST_MS = 120_000;
const MOST_WARNINGS = 5;

/** Returns the time whose files the volume's replica has; 0 means that no complete one is known. */
export const copiedAtMs = ({ nodes }: ObservedNodes, { generation, id, replicaNode }: Volume): number =>
  nodes.get(replicaNode)?.report.replicas?.find((one) => one.volumeId === id && one.generation === generation)
    ?.copiedAtMs ?? 0;

const replicated = ({ index, state }: Cluster): Volume[] =>
  [...index.volumes.replicated].flatMap((name) => state.volumes[name] ?? []).filter(({ made }) => made);

const planTakeOver = (cluster: Cluster, observed: ObservedCluster, volume: Volume): Command | undefined => {
  const container = userOf(cluster, volume);
  if (container?.migrationId !== "" || !cluster.index.unplaced.has(container.id)) return undefined;
  if (unfencedStorage(cluster.state.nodes, container) !== undefined) return undefined;
  const replicaAtMs = copiedAtMs(observed, volume);
  const node = volume.replicaNode;
  // Removing the node and `start --anew` are an operator's word that a larger loss is accepted.
  const isAccepted = cluster.state.nodes[volume.node] === undefined || isGivenUp(container);
  const isRecent = observed.leaseUntilMs(volume.node) - replicaAtMs <= MOST_LOST_MS;
  return replicaAtMs === 0 ||
    !(isAccepted || isRecent) ||
    takeOverCheck(cluster, container, node) !== undefined
    ? undefined
    : command("allocationPlaced", {
        containerId: container.id,
        node,
        epoch: nextEpoch(container),
        replicaAtMs,
      });
};

/** Prefers nodes that could run the container now, and then those with the most room. */
const planReplica = (
  cluster: Cluster,
  observed: ObservedCluster,
  volume: Volume,
  nowMs: number,
): Command | undefined => {
  const { nodes } = cluster.state;
  const present = nodes[volume.replicaNode];
  const isLostLong = (): boolean => nowMs - observed.leaseUntilMs(volume.replicaNode) > REPLACE_AFTER_MS;
  if (present !== undefined && !(present.state === NodeState.LOST && isLostLong())) return undefined;
  const container = userOf(cluster, volume);
  const [best] = Object.keys(nodes)
    .filter((node) => newReplicaCheck(cluster, volume, node) === undefined)
    .map((node) => ({
      node,
      unfit:
        container !== undefined && targetCheck(cluster, container, node, MigrationMode.COLD) !== undefined,
      free: unpromisedDisk(cluster, node),
    }))
    .sort((a, b) => Number(a.unfit) - Number(b.unfit) || b.free - a.free || (a.node < b.node ? -1 : 1));
  return best === undefined ? undefined : command("volumeReplicaSet", { name: volume.name, node: best.node });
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
      planReplica(cluster, observed, volume, nowMs) ??
      [],
  );

/** Warns of volumes whose node could not fail now without a larger loss than was promised. */
export const replicaWarnings = (cluster: Cluster, observed: ObservedNodes, nowMs: number): string[] =>
  replicated(cluster)
    .filter(({ copies }) => copies > 1)
    .flatMap((volume) => {
      const { name, replicaNode } = volume;
      if (replicaNode === "") return `the volume ${name} has no replica: no other node can take it now`;
      const atMs = copiedAtMs(observed, volume);
      if (atMs === 0) return `the replica of the volume ${name} on ${replicaNode} is not complete yet`;
      return nowMs - atMs > STALE_MS
        ? `the replica of the volume ${name} on ${replicaNode} is ${formatSeconds(nowMs - atMs)} old`
        : [];
    })
    .slice(0, MOST_WARNINGS);
