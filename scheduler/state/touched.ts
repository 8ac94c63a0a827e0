/**
 * Marks which of the nodes' orders may have changed. Each change of the state marks what follows from it, so
 * that nothing else has to be examined.
 */

import type { Checkpoint } from "../../proto/gen/godwit/v1/checkpoint.ts";
import type { Container, Migration, State } from "../../proto/gen/godwit/v1/log.ts";
import type { MigrationGroup, Volume } from "../../proto/gen/godwit/v1/volume.ts";

export interface TouchedPeers {
  /** Increases with every change. */
  version: number;
  /** Nodes that were added, removed or changed. The leader clears this. */
  readonly changed: Set<string>;
}

/** Possible changes to the orders (Desired) of one node. */
export interface Touched {
  readonly containers: Set<string>;
  /** Checkpoints of other nodes' containers that the node keeps. */
  readonly checkpoints: Set<string>;
  volumes?: true;
}

/** Possible changes to the directory, by id or name. Whoever sends the directory clears this. */
export interface Relisted {
  readonly containers: Set<string>;
  readonly services: Set<string>;
  readonly projects: Set<string>;
  readonly nodes: Set<string>;
  readonly severed: Set<string>;
  connectivity: boolean;
}

export const nothingRelisted = (): Relisted => ({
  containers: new Set(),
  services: new Set(),
  projects: new Set(),
  nodes: new Set(),
  severed: new Set(),
  connectivity: false,
});

export const forgetRelisted = (relisted: Relisted): void => {
  for (const keys of [
    relisted.containers,
    relisted.services,
    relisted.projects,
    relisted.nodes,
    relisted.severed,
  ])
    keys.clear();
  relisted.connectivity = false;
};

/** The parts of a cluster that this file uses. */
interface Marked {
  readonly state: State;
  readonly index: {
    readonly moving: ReadonlySet<string>;
    readonly volumes: { readonly onNode: ReadonlyMap<string, ReadonlySet<string>> };
  };
  readonly touched: Map<string, Touched>;
  readonly peers: TouchedPeers;
  readonly relisted: Relisted;
}

/** Marks the orders of a node as changed: those for a container, a checkpoint or its volumes, or else its own. */
export const touchNode = (
  { touched }: Pick<Marked, "touched">,
  node: string,
  what: { readonly container?: string; readonly checkpoint?: string; readonly volumes?: true } = {},
): void => {
  let all = touched.get(node);
  if (all === undefined) touched.set(node, (all = { containers: new Set(), checkpoints: new Set() }));
  if (what.container !== undefined) all.containers.add(what.container);
  if (what.checkpoint !== undefined) all.checkpoints.add(what.checkpoint);
  if (what.volumes === true) all.volumes = true;
};

/** Marks the orders of the volume's node and of its replica, which name each other. */
export const touchVolume = (cluster: Pick<Marked, "touched">, { node, replicaNode }: Volume): void => {
  for (const one of [node, replicaNode]) if (one !== "") touchNode(cluster, one, { volumes: true });
};

/** Marks the orders of both nodes of a migration. */
export const touchMigration = (cluster: Marked, { containerId, from, to }: Migration): void => {
  touchNode(cluster, from, { container: containerId });
  touchNode(cluster, to, { container: containerId });
};

/** Marks the orders for all containers and volumes that move together. */
export const touchGroup = (cluster: Marked, { migrationIds, volumes }: MigrationGroup): void => {
  const { state } = cluster;
  for (const one of migrationIds.flatMap((id) => state.migrations[id] ?? [])) touchMigration(cluster, one);
  for (const one of volumes.flatMap((name) => state.volumes[name] ?? [])) touchVolume(cluster, one);
};

/** Marks the orders of all nodes that have any for the container. */
export const touchContainer = (cluster: Marked, { allocation, id, migrationId }: Container): void => {
  if (allocation !== undefined) touchNode(cluster, allocation.node, { container: id });
  const migration = cluster.state.migrations[migrationId];
  if (migration !== undefined) touchMigration(cluster, migration);
};

/**
 * Marks the orders that name the checkpoint: those of its source, of its keepers, and of the node that restores it.
 */
export const touchCheckpoint = (cluster: Marked, { containerId, id, keepers, source }: Checkpoint): void => {
  touchNode(cluster, source, { container: containerId });
  const owner = cluster.state.containers[containerId]?.allocation?.node;
  if (owner !== undefined && owner !== source) touchNode(cluster, owner, { container: containerId });
  for (const keeper of keepers) touchNode(cluster, keeper, { checkpoint: id });
};

/**
 * Marks a node's address or key as changed. This concerns the orders that name the node, and what all other
 * nodes know of it.
 */
export const touchPeers = (cluster: Marked, name: string): void => {
  const { index, peers, state } = cluster;
  peers.version += 1;
  peers.changed.add(name);
  for (const id of index.moving) {
    const migration = state.migrations[id];
    if (migration?.from === name || migration?.to === name) touchMigration(cluster, migration);
  }
  for (const volumeName of index.volumes.onNode.get(name) ?? []) {
    const volume = state.volumes[volumeName];
    if (volume !== undefined) touchVolume(cluster, volume);
  }
  for (const id in state.checkpoints) {
    const checkpoint = state.checkpoints[id];
    if (checkpoint?.source === name || checkpoint?.keepers.includes(name) === true)
      touchCheckpoint(cluster, checkpoint);
  }
};

export const forgetTouched = ({ peers, relisted, touched }: Marked): void => {
  forgetRelisted(relisted);
  touched.clear();
  peers.changed.clear();
};
