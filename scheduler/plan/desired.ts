/** Builds the orders (Desired) for one node from the state and the agents' reports. */

import { Feature } from "../../proto/contract/sandbox.ts";
import { CONTAINER_CIDR } from "../../proto/contract/network.ts";
import { isVolume, volumeNameOf } from "../../proto/contract/volumes.ts";
import {
  Role,
  type DesiredAllocation,
  type MigrationOrder,
  type NetworkSettings,
  type Peer,
} from "../../proto/gen/godwit/v1/agent.ts";
import { ContainerSpec, HealthState, type Image, MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import {
  DesiredState,
  MigrationState,
  NodeInfo,
  type Container,
  type Migration,
} from "../../proto/gen/godwit/v1/log.ts";
import {
  CheckpointState,
  type CheckpointPeer,
  type KeptCheckpoint,
} from "../../proto/gen/godwit/v1/checkpoint.ts";
import { nodeAddress, OVERLAY_MTU, PREFIX_LENGTH, VXLAN_ID } from "../model/network.ts";
import { addressesOf } from "../state/addresses.ts";
import { imageOf } from "../state/image-of.ts";
import { isStolen } from "../state/removed-hosts.ts";
import { isUsedUp } from "../state/run-once.ts";
import { needsItsFiles } from "../state/failover.ts";
import { chainOf } from "../state/checkpoint-chain.ts";
import { UpdateOrder } from "../../proto/gen/godwit/v1/service.ts";
import type { Cluster } from "../state/cluster.ts";
import { specWithDefaults } from "../state/rules/limits.ts";
import { mayBeReleased } from "./arrived.ts";
import type { ObservedCluster } from "./observed-cluster.ts";
import { movesWith } from "../state/sharing.ts";
import { mayReturnAsleep, withSleepOrder } from "./sleep-orders.ts";
import { stopTermsOf } from "./drain-tenants.ts";

/**
 * Key for streams to and from a node. Empty when the node has none or its host is marked as stolen; no stream is
 * opened with an empty key.
 */
export const keyOf = (state: Cluster["state"], node: string): Buffer =>
  (isStolen(state, node) ? undefined : state.nodes[node]?.info?.streamKey) ?? Buffer.alloc(0);

const orderOf = (
  cluster: Cluster,
  migration: Migration,
  role: Role,
  copy: boolean,
  pageSession = 0,
): MigrationOrder => {
  const { state } = cluster;
  const peerNode = role === Role.SOURCE || role === Role.RELEASED ? migration.to : migration.from;
  const peerAddress = state.nodes[peerNode]?.info?.underlayAddress ?? "";
  return {
    id: migration.id,
    peerNode,
    // The hosts of a sleeper's move only copy files.
    mode: migration.asleep === true ? MigrationMode.COLD : migration.mode,
    ...(migration.asleep === true && { asleep: true }),
    blackoutBudgetMs: migration.blackoutBudgetMs,
    copy: role === Role.SOURCE && copy,
    switched: migration.state === MigrationState.SWITCHED,
    peerKey: keyOf(state, peerNode),
    bandwidthBytesPerSecond: migration.bandwidthBytesPerSecond,
    pageSession: role === Role.SOURCE ? pageSession : 0,
    verify: migration.verify === true,
    ...(role === Role.SOURCE && stopTermsOf(cluster, migration)),
    ...(role === Role.TARGET && { sourceWaits: true }),
    ...(migration.direct === true && peerAddress !== "" && { peerAddress }),
    ...(migration.stoppedWith === undefined ? {} : { stoppedWith: migration.stoppedWith }),
    ...(migration.group && {
      group: migration.group,
      groupHasRun: movesWith({ state }, migration).some(({ state: one }) => one === MigrationState.FINISHED),
    }),
  };
};

const peerOf = ({ state }: Cluster, node: string): CheckpointPeer => ({
  node,
  key: keyOf(state, node),
});

/** The checkpoint that is to be taken of the container, and the one that it is restored from. */
const checkpointOrders = (
  cluster: Cluster,
  container: Container,
): Pick<DesiredAllocation, "checkpoint" | "restore"> => {
  const { allocation, id } = container;
  const orders: Pick<DesiredAllocation, "checkpoint" | "restore"> = {};
  for (const checkpointId of cluster.index.checkpointsOf.get(id) ?? []) {
    const checkpoint = cluster.state.checkpoints[checkpointId];
    if (checkpoint === undefined) continue;
    const { baseId, epoch, keepers, key, state } = checkpoint;
    if (state === CheckpointState.TAKING && epoch === allocation?.epoch)
      orders.checkpoint = {
        id: checkpointId,
        key,
        keepers: keepers.map((node) => peerOf(cluster, node)),
        baseId,
        verify: checkpoint.verify === true,
        takesSegments: keepers.every((node) =>
          cluster.state.nodes[node]?.info?.features.includes(Feature.segments),
        ),
      };
    if (checkpointId === allocation?.restoreFrom) {
      const base = chainOf(cluster, baseId).map((link) => ({ id: link.id, key: link.key }));
      orders.restore = { checkpointId, key, base, needsFiles: needsItsFiles(cluster, container) };
    }
  }
  return orders;
};

/**
 * The image without its import time and under the name in the spec, so that the order does not change when
 * the name later refers to another image. Unchanged orders are not sent again.
 */
export const orderedImage = (cluster: Cluster, spec: ContainerSpec): Image | undefined => {
  const image = imageOf(cluster, spec);
  return image === undefined ? undefined : { ...image, name: spec.image, importedAtMs: 0 };
};

const withSlot = (spec: ContainerSpec | undefined, { idSlot }: Container): ContainerSpec | undefined =>
  spec?.sandbox?.isolated === true
    ? { ...ContainerSpec.fromPartial(spec), sandbox: { ...spec.sandbox, idSlot } }
    : spec;

/** An agent gets the names of the container's own volumes, and need not know how services name theirs. */
const orderedSpec = (container: Container): ContainerSpec | undefined => {
  const spec = withSlot(specWithDefaults(container), container);
  if (container.service === "" || spec?.volumes[0] === undefined) return spec;
  const volumes = spec.volumes.map((mount) =>
    isVolume(mount) ? { ...mount, name: volumeNameOf(container, mount) } : mount,
  );
  return { ...ContainerSpec.fromPartial(spec), volumes };
};

/** Delays a replica's stop, so that all hosts can first remove it from their rules for its service. */
const WITHDRAWAL_MS = 2_000;

/** Whether the container is retired from a start-first service, whose updates should fail no request. */
const isWithdrawn = ({ state }: Cluster, { retiring, service }: Container): boolean => {
  const own = retiring ? state.services[service] : undefined;
  return own?.removing === false && own.spec?.update?.order === UpdateOrder.START_FIRST;
};

const allocationFor = (
  cluster: Cluster,
  container: Container,
  role: Role,
  epoch: number,
  migration?: MigrationOrder,
): DesiredAllocation => ({
  containerId: container.id,
  spec: orderedSpec(container),
  epoch,
  role,
  // A container that was stopped to make room for another stays stopped, whatever its desired state is.
  desired: cluster.index.placement.preempted.has(container.id) ? DesiredState.STOPPED : container.desired,
  restartGeneration: container.restartGeneration,
  address: `${container.address}/${PREFIX_LENGTH}`,
  mac: container.mac,
  addresses: addressesOf(cluster, container),
  image: container.spec === undefined ? undefined : orderedImage(cluster, container.spec),
  health: container.allocation?.health ?? HealthState.UNSPECIFIED,
  inheritsEpoch: role === Role.OWNER ? (container.allocation?.inheritsEpoch ?? 0) : 0,
  migration,
  ...(role === Role.OWNER ? checkpointOrders(cluster, container) : {}),
  ...(container.allocation?.paused === true && { paused: true }),
  ...(container.allocation?.kill === true && { kill: true }),
  ...(role === Role.OWNER && isUsedUp(container) && { hasRun: true }),
  ...(isWithdrawn(cluster, container) && { stopDelayMs: WITHDRAWAL_MS }),
  discard: false,
  keptCopy: role === Role.OWNER && container.keptOrigin?.epoch === epoch ? container.keptOrigin.copy : "",
});

/**
 * Orders for a container that is being removed. A container that was replaced by a roll-out, and not removed
 * by name, is no longer listed for the node, which then keeps its files for a time.
 */
const discardedAllocation = (
  cluster: Cluster,
  node: string,
  container: Container,
): DesiredAllocation | undefined => {
  const { allocation, id, retiring, service } = container;
  const isReplaced = retiring && cluster.state.services[service]?.removing === false;
  const holds = allocation?.node === node || cluster.index.leaving.get(node)?.has(id) === true;
  if (!holds || isReplaced) return undefined;
  return {
    ...allocationFor(cluster, container, Role.OWNER, allocation?.epoch ?? 0),
    discard: true,
    ...(container.job !== undefined && { ofJob: true }),
  };
};

const ownedAllocation = (
  cluster: Cluster,
  observed: ObservedCluster,
  container: Container,
  epoch: number,
): DesiredAllocation => {
  const migration = cluster.state.migrations[container.migrationId];
  if (migration?.state === MigrationState.RUNNING) {
    const seen = observed.migrations.get(migration.id);
    const copy = seen?.copy === true;
    return allocationFor(
      cluster,
      container,
      Role.SOURCE,
      epoch,
      orderOf(cluster, migration, Role.SOURCE, copy, seen?.target?.pageSession),
    );
  }
  // Until both hosts have finished the migration, this order tells the owner to run what it restored and not
  // to start the container from its image.
  return migration?.state === MigrationState.SWITCHED
    ? allocationFor(cluster, container, Role.OWNER, epoch, orderOf(cluster, migration, Role.OWNER, false))
    : allocationFor(cluster, container, Role.OWNER, epoch);
};

/** Whether the source must keep a stopped container, because the running ones of its group may still be returned. */
const mayReturnWithGroup = (cluster: Cluster, migration: Migration): boolean =>
  migration.stoppedWith !== undefined &&
  movesWith(cluster, migration).some(
    ({ state, stoppedWith }) => stoppedWith === undefined && state === MigrationState.SWITCHED,
  );

const NOBODY = NodeInfo.fromPartial({});

/** Describes a node to the other nodes. A peer without an address is no longer a member of the cluster. */
export const knownPeer = ({ state }: Cluster, node: string): Peer => {
  const info = isStolen(state, node) ? undefined : state.nodes[node]?.info;
  const { leasePort, streamKey, tunnelKey, underlayAddress } = info ?? NOBODY;
  return {
    node,
    underlayAddress,
    streamKey,
    leasePort,
    ...(tunnelKey && { tunnelKey }),
    takesBootIds: true,
  };
};

/** All nodes, the same list for each agent: an agent knows which entry is its own. */
export const peersOf = (cluster: Cluster): Peer[] =>
  Object.keys(cluster.state.nodes)
    .toSorted()
    .map((node) => knownPeer(cluster, node));

/** Ids of all containers that a node may have orders for. */
export const containersOf = ({ index }: Cluster, node: string): Set<string> =>
  new Set([index.onNode, index.arriving, index.leaving].flatMap((map) => [...(map.get(node) ?? [])]));

/**
 * Orders for one container on the node. Undefined means that the node has nothing to do with it and deletes
 * whatever it has of it, except for kept files.
 */
export const desiredAllocation = (
  cluster: Cluster,
  observed: ObservedCluster,
  node: string,
  id: string,
): DesiredAllocation | undefined => {
  const container = cluster.state.containers[id];
  if (container === undefined || cluster.state.nodes[node] === undefined) return undefined;
  if (container.removing) return discardedAllocation(cluster, node, container);
  const order = allocationByRole(cluster, observed, node, container);
  return order && withSleepOrder(cluster, container, order);
};

const allocationByRole = (
  cluster: Cluster,
  observed: ObservedCluster,
  node: string,
  container: Container,
): DesiredAllocation | undefined => {
  const { index, state } = cluster;
  const { id } = container;
  const isLeaving = index.leaving.get(node)?.has(id) === true;
  if (!isLeaving && index.arriving.get(node)?.has(id) !== true)
    return container.allocation?.node === node
      ? ownedAllocation(cluster, observed, container, container.allocation.epoch)
      : undefined;
  const migration = state.migrations[container.migrationId];
  if (migration === undefined) return undefined;
  const role = isLeaving ? Role.RELEASED : Role.TARGET;
  // The released copy was made before the switch, under the previous epoch.
  const epoch = role === Role.TARGET ? migration.epoch : migration.epoch - 1;
  // The source keeps its frozen copy unchanged until the container runs at its target with all of its memory.
  const pageSession = observed.migrations.get(migration.id)?.target?.pageSession;
  const isNeeded =
    !mayBeReleased(observed, migration) ||
    mayReturnWithGroup(cluster, migration) ||
    mayReturnAsleep(cluster, migration);
  const held = role === Role.RELEASED && isNeeded ? Role.SOURCE : role;
  const order = orderOf(cluster, migration, held, false, pageSession);
  return allocationFor(cluster, container, held, epoch, order);
};

export const keptCheckpoint = (cluster: Cluster, node: string, id: string): KeptCheckpoint | undefined =>
  cluster.index.keeping.get(node)?.has(id) === true
    ? { id, source: peerOf(cluster, cluster.state.checkpoints[id]?.source ?? "") }
    : undefined;

export const networkOf = (index: number): NetworkSettings => ({
  vni: VXLAN_ID,
  cidr: CONTAINER_CIDR,
  nodeAddress: nodeAddress(index),
  mtu: OVERLAY_MTU,
});
