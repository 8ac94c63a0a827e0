/** Builds a node's orders about volumes. */

import { Feature } from "../../proto/contract/sandbox.ts";
import { MigrationState } from "../../proto/gen/godwit/v1/log.ts";
import {
  type Volume,
  type VolumeOrder,
  type VolumeOrders,
  VolumeRole,
} from "../../proto/gen/godwit/v1/volume.ts";
import type { Cluster } from "../state/cluster.ts";
import { migrationOf, moveIdOf, volumesOf, usersOf } from "../state/sharing.ts";
import { groupIdsOf } from "../state/volumes.ts";
import { keyOf, orderedImage } from "./desired.ts";

const orderFor = (cluster: Cluster, volume: Volume, node: string): VolumeOrder => {
  const { copies, generation, id, made, name, project, replicaNode, sizeBytes } = volume;
  const migration = migrationOf(cluster, volume);
  const isHome = volume.node === node;
  let role: VolumeRole = isHome ? VolumeRole.HOME : VolumeRole.REPLICA;
  if (migration?.state === MigrationState.RUNNING && migration.to === node) role = VolumeRole.ARRIVING;
  if (migration?.state === MigrationState.SWITCHED && migration.from === node) role = VolumeRole.LEAVING;
  // Replication pauses while the replica's node is a move's source, and must keep its files unchanged in case the
  // container is returned.
  const isPaused = migration?.state === MigrationState.SWITCHED && migration.from === replicaNode;
  const other = isHome ? replicaNode : node === replicaNode ? volume.node : "";
  const peerNode = isPaused ? "" : other;
  const peerKey = keyOf(cluster.state, peerNode);
  return {
    id,
    name,
    replicaNode,
    copies,
    sizeBytes,
    role,
    generation,
    mayMake: isHome && !made,
    peerNode,
    peerKey,
    project,
    fileSystem: volume.fileSystem,
    keptCopy: isHome ? (volume.keptCopy ?? "") : "",
    migrationId: moveIdOf(migration),
    isSwitched: migration?.state === MigrationState.SWITCHED,
    images:
      role === VolumeRole.REPLICA
        ? usersOf(cluster, volume).flatMap(({ spec }) => (spec && orderedImage(cluster, spec)) ?? [])
        : [],
    group: groupIdsOf(cluster, volume),
    moveId: isHome ? (volume.move?.id ?? "") : "",
  };
};

/** Returns undefined for a node that cannot have volumes. */
export const volumeOrdersOf = (cluster: Cluster, node: string): VolumeOrders | undefined => {
  const { index, state } = cluster;
  if (state.nodes[node]?.info?.features.includes(Feature.volumes) !== true) return undefined;
  const moving = [...(index.arriving.get(node) ?? []), ...(index.leaving.get(node) ?? [])];
  const volumes = new Set([
    ...[...(index.volumes.onNode.get(node) ?? [])].flatMap((name) => state.volumes[name] ?? []),
    ...moving
      .flatMap((id) => state.containers[id] ?? [])
      .flatMap(
        (container) =>
          state.migrations[container.migrationId]?.group?.volumes.flatMap(
            (name) => state.volumes[name] ?? [],
          ) ?? volumesOf(cluster, container),
      ),
  ]);
  const sorted = [...volumes].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const binds = new Set(
    (sorted.length > 0 ? Object.values(state.applications) : [])
      .flatMap((one) => one.binds?.parts ?? [])
      .flatMap(({ kind, name }) => (kind === "volume" ? name : [])),
  );
  const list = sorted.map((volume) => ({
    ...orderFor(cluster, volume, node),
    ...(binds.has(volume.name) && { isBind: true }),
  }));
  return { list };
};
