/** Commands of nodes: joining, trusted keys, state, cordon, and removal. */

import { STREAM_KEY_BYTES } from "../../../proto/contract/stream-key.ts";
import {
  DesiredState,
  NodeState,
  type Node,
  type NodeJoined,
  type NodeKeyTrusted,
  type NodeRemoved,
  type NodeSchedulableSet,
  type NodeStateChanged,
} from "../../../proto/gen/godwit/v1/log.ts";
import { allowSuccessor, stolenHostCheck, isStolen } from "../removed-hosts.ts";
import { MAX_NODES } from "../../model/network.ts";
import { nodeInfoFault } from "../../model/report-check.ts";
import { keyCheck, sameKey } from "../node-key.ts";
import { endDrain, stopEmptying } from "./maintenance.ts";
import { endMovesOf } from "./failover.ts";
import { reindex, reindexNode, type Cluster } from "../cluster.ts";
import { touchNode, touchPeers } from "../touched.ts";
import { forgetEvacuees } from "../evacuation.ts";
import { isFenced } from "../failover.ts";
import { noSuchNode, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { isDown, stoppingCheck } from "../power.ts";
import { isSpent } from "../run-once.ts";
import { severAllOn } from "../severed.ts";

const NO_KEY = new Uint8Array();

const freeIndex = (cluster: Cluster): number | undefined => {
  const { state } = cluster;
  if (state.nextNodeIndex < MAX_NODES) return state.nextNodeIndex;
  const taken = new Set(Object.values(state.nodes).map((node) => node.index));
  for (let index = 0; index < MAX_NODES; index += 1) if (!taken.has(index)) return index;
  return undefined;
};

const becomeReady = (cluster: Cluster, name: string, node: Node): void => {
  const set = (): void => {
    Object.assign(node, { state: NodeState.READY, stateReason: "", fenced: false, silentSinceMs: undefined });
    // Files that were given up while the node was away are available again.
    for (const id of cluster.index.onNode.get(name) ?? []) {
      const container = cluster.state.containers[id];
      if (container !== undefined && container.givenUpEpoch > 0) container.givenUpEpoch = 0;
    }
  };
  if (isFenced(node)) reindexNode(cluster, name, set);
  else set();
  cluster.altered.add(name);
  cluster.relisted.nodes.add(name);
};

export const nodeJoined = (
  cluster: Cluster,
  { info, incarnation }: NodeJoined,
  { atMs }: ApplyContext,
): Outcome => {
  if (info === undefined) return reject("invalid", "the joining node did not describe itself");
  const fault = nodeInfoFault(info);
  if (fault !== undefined) return reject("invalid", fault);
  const { state } = cluster;
  const stolen = stolenHostCheck(cluster, info);
  if (stolen !== undefined) return stolen;
  const known = state.nodes[info.name];
  if (known !== undefined) {
    const refused = keyCheck(known, info);
    if (refused !== undefined) return refused;
    const differs =
      known.info?.underlayAddress !== info.underlayAddress ||
      known.info.leasePort !== info.leasePort ||
      known.info.features.join() !== info.features.join() ||
      !sameKey(known.info.tunnelKey ?? NO_KEY, info.tunnelKey ?? NO_KEY) ||
      // The orders of moves that are under way carry this key.
      !sameKey(known.info.streamKey, info.streamKey);
    becomeReady(cluster, info.name, known);
    // Forget what another machine, or this one before it was restarted, has reported about its fence.
    if (known.incarnation !== incarnation) Object.assign(known, { fenceMs: 0, fenceFault: "" });
    // The host has booted. It may have saved its containers before, without a leader's knowledge.
    if (known.incarnation !== incarnation) severAllOn(cluster, info.name, atMs, false);
    Object.assign(known, { info, incarnation });
    if (differs) touchPeers(cluster, info.name);
    for (const held of differs ? [cluster.index.onNode, cluster.index.leaving] : [])
      for (const container of held.get(info.name) ?? []) touchNode(cluster, info.name, { container });
    touchNode(cluster, info.name, { volumes: true });
    cluster.news.freed.add(info.name);
    return undefined;
  }
  const index = freeIndex(cluster);
  if (index === undefined)
    return reject(
      "exhausted",
      `the cluster already has ${MAX_NODES} nodes, the most that it can have: remove one first`,
    );
  // A removed host that returns runs the containers that have found no other.
  severAllOn(cluster, info.name, atMs, false);
  reindexNode(cluster, info.name, () => {
    const zone = state.formerZones[info.name];
    delete state.formerZones[info.name];
    state.nodes[info.name] = {
      info,
      state: NodeState.READY,
      schedulable: true,
      incarnation,
      index,
      drain: undefined,
      stateReason: "",
      fenceMs: 0,
      fenceFault: "",
      fenced: false,
      labels: {},
      ...(zone === undefined ? {} : { zone }),
    };
  });
  cluster.news.freed.add(info.name);
  state.nextNodeIndex = Math.max(state.nextNodeIndex, index + 1);
  touchPeers(cluster, info.name);
  touchNode(cluster, info.name);
  return undefined;
};

export const nodeKeyTrusted = (cluster: Cluster, { node: name, key }: NodeKeyTrusted): Outcome => {
  if (key.length !== STREAM_KEY_BYTES)
    return reject("invalid", `a stream key has ${STREAM_KEY_BYTES} bytes, not ${key.length}`);
  const node = cluster.state.nodes[name];
  if (cluster.state.barredHosts[name]?.putOut === true) {
    if (node !== undefined && isStolen(cluster.state, name))
      return reject(
        "refused",
        `${name} still has containers that may run on the host that was marked as stolen: wait until "godwit status" shows that they run elsewhere`,
      );
    const refused = allowSuccessor(cluster, name, key);
    if (refused !== undefined || node === undefined) return refused;
  }
  if (node?.info === undefined) return noSuchNode(name);
  node.info = { ...node.info, streamKey: key };
  touchPeers(cluster, name);
  return undefined;
};

export const nodeStateChanged = (
  cluster: Cluster,
  change: NodeStateChanged,
  { atMs }: ApplyContext,
): Outcome => {
  const node = cluster.state.nodes[change.node];
  if (node === undefined) return noSuchNode(change.node);
  if (change.state === NodeState.UNSPECIFIED)
    return reject("invalid", `no state given for node ${change.node}`);
  if (change.state === NodeState.READY && isStolen(cluster.state, change.node))
    return reject("refused", `node ${change.node} was marked as stolen: it cannot become ready`);
  if (change.state === NodeState.READY) becomeReady(cluster, change.node, node);
  else {
    Object.assign(node, { state: change.state, stateReason: change.reason });
    if (change.silentMs !== undefined) node.silentSinceMs ??= Math.max(0, atMs - change.silentMs);
    cluster.relisted.nodes.add(change.node);
    cluster.altered.add(change.node);
  }
  touchNode(cluster, change.node);
  (change.state === NodeState.READY ? cluster.news.freed : cluster.news.gained).add(change.node);
  return undefined;
};

export const nodeSchedulableSet = (
  cluster: Cluster,
  set: NodeSchedulableSet,
  { atMs }: ApplyContext,
): Outcome => {
  const node = cluster.state.nodes[set.node];
  if (node === undefined) return noSuchNode(set.node);
  if (node.power !== undefined && isDown(node)) {
    // This takes effect when the host is on again.
    node.power.cordoned = !set.schedulable;
    cluster.news.gained.add(set.node);
    return undefined;
  }
  if (node.leaving !== undefined) {
    // A leaving node takes no containers anyway. The request only decides whether it is cordoned when it is back.
    node.leaving.staysCordoned = !set.schedulable;
    return undefined;
  }
  stopEmptying(cluster, set.node, atMs);
  node.schedulable = set.schedulable;
  cluster.altered.add(set.node);
  // A cordon can unblock placements too: spread rules ignore cordoned nodes when they look for the emptiest place.
  (set.schedulable ? cluster.news.freed : cluster.news.gained).add(set.node);
  // A node that takes containers again cannot be drained at the same time.
  if (set.schedulable && node.drain?.outcome === "") endDrain(cluster, set.node, "cancelled", atMs);
  return undefined;
};

/**
 * Forgets a node. Its containers wait to be placed again, with a higher epoch than that of copies that the
 * node may still hold. A container that it was about to run is resumed on its source host if that still has
 * the container frozen.
 */
export const nodeRemoved = (
  cluster: Cluster,
  { node: name, stopsOneShots }: NodeRemoved,
  context: ApplyContext,
): Outcome => {
  const { state, index } = cluster;
  const node = state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  const stopping = stoppingCheck(name, node);
  if (stopping !== undefined) return stopping;
  const holds = index.onNode.has(name) || index.arriving.has(name) || index.leaving.has(name);
  if (node.state !== NodeState.LOST && holds)
    return reject(
      "refused",
      `node ${name} still has containers: drain it first, or stop its agent and wait until it is lost`,
    );
  const volume = [...(index.volumes.onNode.get(name) ?? [])]
    .toSorted()
    .find((one) => state.volumes[one]?.node === name);
  if (node.state !== NodeState.LOST && volume !== undefined)
    return reject(
      "refused",
      `node ${name} still has the volume ${volume}: remove it, or run "godwit volume move ${volume} NODE"`,
    );
  endMovesOf(cluster, name, { reason: `node ${name} was removed`, atMs: context.atMs, isForGood: true });
  severAllOn(cluster, name, context.atMs);
  const left = [...(index.onNode.get(name) ?? [])].flatMap((id) => state.containers[id] ?? []);
  for (const container of stopsOneShots ? left.filter(isSpent) : [])
    reindex(cluster, container, () => (container.desired = DesiredState.STOPPED));
  forgetEvacuees(cluster, name);
  if (node.zone !== undefined) state.formerZones[name] = node.zone;
  for (const id of index.onNode.get(name) ?? []) {
    const allocation = state.containers[id]?.allocation;
    if (allocation !== undefined) allocation.silentSinceMs = node.silentSinceMs;
  }
  reindexNode(cluster, name, () => {
    delete state.nodes[name];
  });
  index.draining.delete(name);
  index.returning.delete(name);
  index.goingDown.delete(name);
  touchPeers(cluster, name);
  return undefined;
};
