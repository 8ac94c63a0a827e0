/**
 * Explains containers that wait for their files on a lost node, because those are not given up automatically.
 * Pure functions.
 */

import { NodeState, type Container } from "../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { takeOverCheck } from "../resources/volumes/commands.ts";
import { isStolen } from "../state/removed-hosts.ts";
import { completeCheckpoints } from "../state/checkpoint-fit.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { needsItsFiles, needsItsMemory, unfencedStorage, whyPoliciesWait } from "../state/failover.ts";
import { volumesNeededBy, volumesOf } from "../state/sharing.ts";
import { heldBackReason } from "./held-back.ts";
import { unreplicatedData } from "./replicas.ts";
import { formatTime } from "../model/quantity.ts";

const MAX_NAMES = 5;

/**
 * Whether a container without a node can only continue from a checkpoint, or not at all. An operator who
 * removed the node has thereby given up what was there, but not the checkpoints on other nodes.
 */
export const keepsItsFiles = (cluster: Cluster, container: Container): boolean =>
  unfencedStorage(cluster.state.nodes, container) !== undefined ||
  (needsItsFiles(cluster, container) &&
    (cluster.state.nodes[container.allocation?.node ?? ""] !== undefined ||
      completeCheckpoints(cluster, container.id).length > 0));

export interface Stranding {
  /** The lost or removed node. */
  readonly node: string;
  /** Says what the container waits for, and what can be done about it. */
  readonly reason: string;
  /** Is set if that node has the only copy of the container's own files, or of one of its volumes. */
  readonly onlyCopy?: "files" | "volume" | undefined;
}

const volumeReason = (cluster: Cluster, container: Container, volume: Volume): string => {
  const { name, node, replicaNode } = volume;
  const where = `its volume ${name} is on ${node}, which ${cluster.state.nodes[node] === undefined ? "was removed" : "is lost"}`;
  if (replicaNode === "")
    return `${where}, and has no replica: it continues when ${node} is back; "godwit kept ls" and "godwit backup ls" list other copies`;
  const unreplicated = node in cluster.state.nodes ? unreplicatedData(cluster, volume) : undefined;
  if (unreplicated !== undefined)
    return `${where}, and ${unreplicated}: it continues when ${node} is back; "godwit start --anew ${nameOf(container)}" gives that data up`;
  const obstacle = takeOverCheck(cluster, container, replicaNode)?.message;
  if (obstacle !== undefined) return `${where}: it cannot continue with the replica yet, because ${obstacle}`;
  return `${where}: it continues with the replica on ${replicaNode} if that is complete and recent; "godwit start --anew ${nameOf(container)}" accepts an older one`;
};

const storageReason = (container: Container, node: string, storage: string): string =>
  `${node} is lost and may still write to the storage ${storage}, which is not fenced: it continues when ${node} is back; once ${node} is off or shut out of ${storage}, "godwit start --anew ${nameOf(container)}" starts it elsewhere`;

const memoryReason = (container: Container, node: string): string =>
  `it is asleep, and its memory is on ${node}, which is lost: it can wake when ${node} is back; to give that memory up and go on elsewhere, "godwit start --anew ${nameOf(container)}"`;

/** Returns undefined when the container does not wait for files that it would otherwise lose. */
export const strandingOf = (cluster: Cluster, container: Container): Stranding | undefined => {
  const { allocation, migrationId } = container;
  if (allocation === undefined || migrationId !== "" || container.removing) return undefined;
  const node = cluster.state.nodes[allocation.node];
  if (node?.state === NodeState.READY || whyPoliciesWait(container) !== undefined) return undefined;
  if (node !== undefined && needsItsMemory(container) && !isStolen(cluster.state, allocation.node))
    return { node: allocation.node, reason: memoryReason(container, allocation.node) };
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
      reason: volumeReason(cluster, container, volume),
      onlyCopy: volume.replicaNode === "" ? "volume" : undefined,
    };
  if (!keepsItsFiles(cluster, container)) return undefined;
  const name = nameOf(container);
  const [checkpoint] = completeCheckpoints(cluster, container.id);
  // A host that is marked as stolen never comes back: the container is restarted from its image once nothing runs
  // there.
  const isStolenNode = isStolen(cluster.state, allocation.node);
  if (isStolenNode && checkpoint === undefined) return undefined;
  const isGone = node === undefined || isStolenNode;
  const where = `its files are on ${allocation.node}, which ${node === undefined ? "was removed" : "is lost"}`;
  const orBack = isGone ? "" : `, unless ${allocation.node} is back first`;
  const reason =
    checkpoint === undefined
      ? `${where}, and it has no checkpoint: it continues when ${allocation.node} is back; to give these files up and restart it from its image, "godwit start --anew ${name}"`
      : `${where}: it is restored from its checkpoint of ${formatTime(checkpoint.startedAtMs)} as soon as ${checkpoint.keepers.join(" or ")} can take it${orBack}`;
  return { node: allocation.node, reason, onlyCopy: checkpoint === undefined ? "files" : undefined };
};

/** Warning in the cluster's status; undefined when no container waits. */
export const strandedWarning = (
  { index, state }: Cluster,
  explained?: ReadonlySet<string>,
): string | undefined => {
  const ids = [...index.stranded].filter(
    (id) => !explained?.has(state.containers[id]?.allocation?.node ?? ""),
  );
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
