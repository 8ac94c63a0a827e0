/**
 * Explains containers that wait for their files on a lost node, because those are not given up automatically.
 * Pure functions.
 */

import { DesiredState, NodeState, type Container } from "../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { takeOverCheck } from "../state/rules/volumes.ts";
import { isStolen } from "../state/removed-hosts.ts";
import { newestCheckpoint } from "../state/checkpoint-fit.ts";
import { failoverCheckpoints } from "../state/checkpoint-schedule.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import {
  isFenced,
  isGivenUp,
  needsItsFiles,
  needsItsMemory,
  unfencedStorage,
  whyPoliciesWait,
} from "../state/failover.ts";
import { volumesNeededBy, volumesOf } from "../state/sharing.ts";
import { heldBackReason } from "./held-back.ts";
import { unreplicatedData } from "./replicas.ts";
import { formatTime } from "../model/quantity.ts";
import type { ObservedNodes } from "./observed-cluster.ts";
import { allCopiedAtMs } from "./volume-health.ts";

const MAX_NAMES = 5;

/**
 * Whether a container without a node can only continue from a checkpoint, or not at all. An operator who
 * removed the node has thereby given up what was there, but not the checkpoints on other nodes.
 */
export const keepsItsFiles = (cluster: Cluster, container: Container): boolean =>
  unfencedStorage(cluster.state.nodes, container) !== undefined ||
  (needsItsFiles(cluster, container) &&
    (cluster.state.nodes[container.allocation?.node ?? ""] !== undefined ||
      newestCheckpoint(cluster, container.id) !== undefined));

export interface Stranding {
  /** The lost or removed node. */
  readonly node: string;
  /** Says what the container waits for, and what can be done about it. */
  readonly reason: string;
  /** Is set if that node has the only copy of the container's own files, or of one of its volumes. */
  readonly onlyCopy?: "files" | "volume" | undefined;
}

const volumeReason = (
  cluster: Cluster,
  container: Container,
  volume: Volume,
  seen: ObservedNodes | undefined,
): string => {
  const { name, node, replicaNode } = volume;
  const where = `its volume ${name} is on ${node}, which ${cluster.state.nodes[node] === undefined ? "was removed" : "is lost"}`;
  if (replicaNode === "")
    return `${where}, and has no replica: it continues when ${node} is back; "godwit kept ls" and "godwit backup ls" list other copies`;
  const unreplicated = node in cluster.state.nodes ? unreplicatedData(cluster, volume) : undefined;
  if (unreplicated !== undefined)
    return `${where}, and ${unreplicated}: it continues when ${node} is back; "godwit start --anew ${nameOf(container)}" gives that data up`;
  const obstacle = takeOverCheck(cluster, container, replicaNode)?.message;
  if (obstacle !== undefined) return `${where}: it cannot continue with the replica yet, because ${obstacle}`;
  const anew = `"godwit start --anew ${nameOf(container)}"`;
  const home = cluster.state.nodes[node];
  if (seen === undefined || (home !== undefined && !isFenced(home)))
    return `${where}: it continues with the replica on ${replicaNode} if that is complete and recent; ${anew} accepts an older one`;
  // A recent replica takes over as soon as the node is fenced.
  const atMs = allCopiedAtMs(cluster, seen, container);
  if (atMs === 0)
    return `${where}, and ${replicaNode} reports no complete replica: it waits; "godwit kept ls" and "godwit backup ls" list other copies`;
  const replica = `the replica on ${replicaNode} has the files of ${formatTime(atMs)}`;
  return home === undefined || isGivenUp(container)
    ? `${where}: ${replica}, and is about to take over`
    : `${where}, and ${replica}, which is too old to take over by itself: it continues when ${node} is back; ${anew} gives up all later writes`;
};

/** Names the commands with which an operator can do without the container's files or memory on its node. */
export function waysBack(cluster: Cluster, container: Container): string {
  const anew = `to restart it from its image, "godwit start --anew ${nameOf(container)}"`;
  const checkpoint = newestCheckpoint(cluster, container.id);
  return checkpoint === undefined
    ? anew
    : `to put it back to its checkpoint of ${formatTime(checkpoint.startedAtMs)}, "godwit checkpoint restore ${checkpoint.id}"; ${anew}`;
}

const storageReason = (container: Container, node: string, storage: string): string =>
  `${node} is lost and may still write to the storage ${storage}, which is not fenced: it continues when ${node} is back; once ${node} is off or shut out of ${storage}, "godwit start --anew ${nameOf(container)}" starts it elsewhere`;

const memoryReason = (cluster: Cluster, container: Container, node: string): string =>
  `it is asleep, and its memory is on ${node}, which is lost: it can wake when ${node} is back; ${waysBack(cluster, container)}`;

/**
 * Returns undefined when the container does not wait for files that it would otherwise lose.
 * @param seen the reports, which know the age of replicas
 */
export const strandingOf = (
  cluster: Cluster,
  container: Container,
  seen?: ObservedNodes,
): Stranding | undefined => {
  const { allocation, migrationId } = container;
  if (allocation === undefined || migrationId !== "" || container.removing) return undefined;
  const node = cluster.state.nodes[allocation.node];
  if (node?.state === NodeState.READY) return undefined;
  // Policies make a container wait for its node, so they do not explain why one waits whose node was removed.
  if (whyPoliciesWait(container) !== undefined && (node !== undefined || !keepsItsFiles(cluster, container)))
    return undefined;
  if (node !== undefined && needsItsMemory(container) && !isStolen(cluster.state, allocation.node))
    return { node: allocation.node, reason: memoryReason(cluster, container, allocation.node) };
  const storage = unfencedStorage(cluster.state.nodes, container);
  if (storage !== undefined)
    return { node: allocation.node, reason: storageReason(container, allocation.node, storage) };
  const heldBack = heldBackReason(cluster, container);
  if (heldBack !== undefined) return { node: allocation.node, reason: heldBack };
  const volumes = [...volumesNeededBy(cluster, container), ...volumesOf(cluster, container)];
  const volume =
    volumesNeededBy(cluster, container).find(({ replicaNode }) => replicaNode === "") ?? volumes[0];
  if (volume !== undefined)
    return {
      node: allocation.node,
      reason: volumeReason(cluster, container, volume, seen),
      onlyCopy: volume.replicaNode === "" ? "volume" : undefined,
    };
  if (!keepsItsFiles(cluster, container)) return undefined;
  const hasCheckpoint = newestCheckpoint(cluster, container.id) !== undefined;
  // A host that is marked as stolen never comes back: the container is restarted from its image once nothing runs
  // there.
  const isStolenNode = isStolen(cluster.state, allocation.node);
  if (isStolenNode && !hasCheckpoint) return undefined;
  const isGone = node === undefined || isStolenNode;
  const where = `its files are on ${allocation.node}, which ${node === undefined ? "was removed" : "is lost"}`;
  const [checkpoint] = failoverCheckpoints(cluster, container);
  const orBack = isGone ? "" : `, unless ${allocation.node} is back first`;
  const waits = isGone ? "it waits" : `it continues when ${allocation.node} is back`;
  const reason =
    checkpoint === undefined
      ? `${where}, and it has no checkpoint${hasCheckpoint ? " that is on schedule" : ""}: ${waits}; ${waysBack(cluster, container)}`
      : `${where}: it is restored from its checkpoint of ${formatTime(checkpoint.startedAtMs)} as soon as ${checkpoint.keepers.join(" or ")} can take it${orBack}`;
  return { node: allocation.node, reason, onlyCopy: hasCheckpoint ? undefined : "files" };
};

/** Warning in the cluster's status; undefined when no container waits. */
export const strandedWarning = (cluster: Cluster, explained?: ReadonlySet<string>): string | undefined => {
  const { index, state } = cluster;
  const ids = [...index.unplaced].filter((id) => {
    const container = state.containers[id];
    if (container?.allocation === undefined || explained?.has(container.allocation.node)) return false;
    if (container.desired !== DesiredState.RUNNING) return false;
    return keepsItsFiles(cluster, container) || volumesNeededBy(cluster, container).length > 0;
  });
  const size = ids.length;
  if (size === 0) return undefined;
  const names: string[] = [];
  for (const id of ids) {
    const container = state.containers[id];
    if (container !== undefined) names.push(`${nameOf(container)} (${container.allocation?.node ?? ""})`);
    if (names.length === MAX_NAMES) break;
  }
  const others = size > names.length ? ` and ${size - names.length} more` : "";
  const [who, does] = size === 1 ? ["1 container", "waits"] : [`${size} containers`, "wait"];
  return `${who} ${does} for files on lost nodes: ${names.join(", ")}${others}; see "godwit why NAME"`;
};
