/**
 * The state of the state machine, and the indexes that are derived from it.
 *
 * A Cluster is owned by one replica and changed in place. A command either applies in full or is rejected without a
 * change, so no copy is needed to undo one, and the cost of a command does not grow with the number of containers.
 */

import { isVolume, volumeNameOf } from "../../proto/contract/volumes.ts";
import { CheckpointState, type Checkpoint } from "../../proto/gen/godwit/v1/checkpoint.ts";
import {
  type Container,
  type Migration,
  type Service,
  State,
  MigrationState,
} from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, Resources } from "../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import type { SeveredContainer } from "../../proto/gen/godwit/v1/network.ts";
import { hostOf } from "../model/network.ts";
import { type AddressIndex, ENTRY_USER, indexAddresses } from "./address-index.ts";
import { CompactContainer } from "./compact-container.ts";
import { Templates } from "./compact-spec.ts";
import { isHomeless, isResting, needsItsFiles, unfencedStorage } from "./failover.ts";
import { countClaims, type PortIndex, type Publisher } from "./port-claims.ts";
import {
  nothingRelisted,
  type Relisted,
  touchCheckpoint,
  touchGroup,
  touchMigration,
  touchNode,
  touchVolume,
  type Touched,
  type TouchedPeers,
} from "./touched.ts";
import {
  countContainer,
  countVolume,
  emptyPlacementIndex,
  settleOn,
  type PlacementIndex,
  type PlacementNews,
} from "./placement-index.ts";
import { reservedOf } from "./sleep.ts";
import { indexSpelling, type Spellings } from "./spellings.ts";
import { countContainerTies, countTemplateTies, type Ties, touchTied } from "./volume-ties.ts";

/** Resources that are promised to the containers on a node, on their way to it, or not yet gone from it. */
export interface NodeUse {
  memoryBytes: number;
  cpuMillis: number;
  pids: number;
  diskBytes: number;
  containers: number;
}

/** Indexes that are derived from the state alone. Each command keeps them up to date; `clusterOf` rebuilds them. */
interface ClusterIndex {
  readonly idByName: Map<string, string>;
  /** Ids of the containers that each node owns. */
  readonly onNode: Map<string, Set<string>>;
  /** Ids of the containers whose running migration goes to the node. */
  readonly arriving: Map<string, Set<string>>;
  /** Ids of the containers that were switched away from the node and whose migration has not finished. */
  readonly leaving: Map<string, Set<string>>;
  readonly use: Map<string, NodeUse>;
  /**
   * Containers that need a node: they have no allocation, or cannot continue on the node that it names (see
   * `isHomeless`).
   */
  readonly unplaced: Set<string>;
  /** The unplaced containers whose files are on a lost node and are not given up automatically; see failover.ts. */
  readonly stranded: Set<string>;
  /** Containers whose memory is on their node's disk. */
  readonly asleep: Set<string>;
  /** The sleepers that should wake, but for which their node has no room. */
  readonly roomless: Set<string>;
  readonly removing: Set<string>;
  /** Containers that are removed when they have ended. */
  readonly transient: Set<string>;
  /** Ids of migrations that are running or switched. */
  readonly moving: Set<string>;
  /** Ids of ended migrations, oldest end first (by time, then id). */
  readonly ended: string[];
  /** The ids of the containers that have each slot of user ids. */
  readonly idSlots: Map<string, Set<string>>;
  readonly draining: Set<string>;
  /** Nodes that are getting back what was evacuated from them. */
  readonly returning: Set<string>;
  /** Nodes that have `leaving`: their hosts are about to go down, or have not come back yet. */
  readonly goingDown: Set<string>;
  /** Number of users of each image, by digest: containers, and templates of services and jobs. */
  readonly imageUsers: Map<string, number>;
  readonly templates: Templates;
  /** Ids of checkpoints by the node that keeps them. */
  readonly keeping: Map<string, Set<string>>;
  /** Ids of checkpoints by container. */
  readonly checkpointsOf: Map<string, Set<string>>;
  /** Ids of checkpoints that are being taken. */
  readonly taking: Set<string>;
  /** Ids of containers of which checkpoints are taken periodically. */
  readonly periodic: Set<string>;
  /** Containers that have a schedule of backups, or have had a backup. */
  readonly backedUp: Set<string>;
  /** Ids of the containers of each service, including those that are being removed. */
  readonly ofService: Map<string, Set<string>>;
  /** The ids in `state.recentRequests`. */
  readonly requests: Set<string>;
  readonly placement: PlacementIndex;
  readonly volumes: VolumeIndex;
  readonly addresses: AddressIndex;
  readonly spellings: Spellings;
  readonly ports: PortIndex;
  /** Ids of the containers that have routes and belong to no service. */
  readonly routed: Set<string>;
}

interface VolumeIndex {
  /** Names of the volumes that each node has, or has the replica of. */
  readonly onNode: Map<string, Set<string>>;
  /** Ids of the containers that use each volume, by the volume's name. */
  readonly users: Map<string, Set<string>>;
  readonly ties: Ties;
  /** Names of the volumes that are to have a replica. */
  readonly replicated: Set<string>;
  /** Ids of the containers that write to each storage of the hosts, by its name. */
  readonly writers: Map<string, Set<string>>;
}

export interface Cluster {
  readonly state: State;
  readonly index: ClusterIndex;
  /** Possible changes to the orders (Desired) of each node. Whoever sends the orders clears this. */
  readonly touched: Map<string, Touched>;
  /** Changes to what nodes have to know of each other. */
  readonly peers: TouchedPeers;
  readonly relisted: Relisted;
  /** By id, oldest first; see severed.ts. */
  readonly severed: Map<string, SeveredContainer>;
  /** Services in which something has changed. Their planner removes those that need nothing. */
  readonly unsettled: Set<string>;
  /** These global services have settled. They are unsettled again by any command that may change a node. */
  readonly settledGlobals: Set<string>;
  readonly news: PlacementNews;
  /**
   * Nodes whose rank as a target for placements may have changed, because of their containers, their
   * properties or their reports. The leader clears this when it updates its ranking.
   */
  readonly altered: Set<string>;
}

const add = (map: Map<string, Set<string>>, key: string, id: string): void => {
  const set = map.get(key);
  if (set === undefined) map.set(key, new Set([id]));
  else set.add(id);
};
const remove = (map: Map<string, Set<string>>, key: string, id: string): void => {
  const set = map.get(key);
  set?.delete(id);
  if (set?.size === 0) map.delete(key);
};

const countUser = (users: Map<string, number>, digest: string, sign: 1 | -1): void => {
  const count = (users.get(digest) ?? 0) + sign;
  if (count === 0) users.delete(digest);
  else users.set(digest, count);
};

const NOTHING: Resources = { memoryBytes: 0, cpuMillis: 0, pids: 0, diskBytes: 0 };
export const limitsOf = (container: Container): Resources => container.spec?.limits ?? NOTHING;
/** Returns what the container takes of a node. A sleeper takes no memory, CPU or processes. */
export const roomOf = (container: Container): Resources => reservedOf(container, limitsOf(container));
/**
 * Returns the epoch of the container's next allocation: higher than that of any copy that a node may still hold.
 */
export const nextEpoch = ({ allocation, releasedEpoch }: Container): number =>
  Math.max(allocation?.epoch ?? 0, releasedEpoch) + 1;
export const nameOf = (container: Container): string => container.spec?.name ?? container.id;
export const publisherOf = ({ id, service }: Pick<Container, "id" | "service">): Publisher =>
  service === "" ? { kind: "container", id } : { kind: "service", id: service };
export const byName = (a: Container, b: Container): number => (nameOf(a) < nameOf(b) ? -1 : 1);

const reserve = (
  { altered, index, news }: Pick<Cluster, "altered" | "index" | "news">,
  node: string,
  container: Container,
  sign: 1 | -1,
): void => {
  altered.add(node);
  const rests = isResting(container);
  if (!rests) settleOn(index.placement, news, node, container, sign);
  else if (sign === -1) news.freed.add(node);
  const limits = rests ? { ...NOTHING, diskBytes: limitsOf(container).diskBytes } : roomOf(container);
  promise(index, node, limits, sign, sign);
};

const promise = (
  index: ClusterIndex,
  node: string,
  limits: Resources,
  sign: 1 | -1,
  containers = 0,
): void => {
  let use = index.use.get(node);
  if (use === undefined)
    index.use.set(node, (use = { memoryBytes: 0, cpuMillis: 0, pids: 0, diskBytes: 0, containers: 0 }));
  use.memoryBytes += sign * limits.memoryBytes;
  use.cpuMillis += sign * limits.cpuMillis;
  use.pids += sign * limits.pids;
  use.diskBytes += sign * limits.diskBytes;
  use.containers += containers;
  if (use.containers === 0 && use.diskBytes === 0) index.use.delete(node);
};

/** Adds the volume to the indexes or removes it from them. Its whole size is promised on both of its nodes. */
export const indexVolume = (cluster: Cluster, volume: Volume, sign: 1 | -1): void => {
  const { index } = cluster;
  const { copies, name, node, replicaNode, sizeBytes } = volume;
  countVolume(index.placement, volume, sign);
  if (sign === 1 && (copies > 1 || volume.move !== undefined)) index.volumes.replicated.add(name);
  else index.volumes.replicated.delete(name);
  for (const one of [node, replicaNode].filter(Boolean)) {
    (sign === 1 ? add : remove)(index.volumes.onNode, one, name);
    promise(index, one, { ...NOTHING, diskBytes: sizeBytes }, sign);
    cluster.altered.add(one);
    if (sign === -1) cluster.news.freed.add(one);
  }
  touchVolume(cluster, volume);
  touchTied(cluster, volume.project, name);
};

/** Notes which volumes and storage the container uses. A move changes the orders for them on all nodes concerned. */
const indexMounts = (cluster: Cluster, container: Container, sign: 1 | -1): void => {
  const { index, state } = cluster;
  for (const mount of container.spec?.volumes ?? []) {
    if (!isVolume(mount)) {
      if (!mount.readOnly) (sign === 1 ? add : remove)(index.volumes.writers, mount.name, container.id);
      continue;
    }
    const name = volumeNameOf(container, mount);
    (sign === 1 ? add : remove)(index.volumes.users, name, container.id);
    const [volume, migration] = [state.volumes[name], state.migrations[container.migrationId]];
    if (volume !== undefined) touchVolume(cluster, volume);
    if (volume !== undefined) touchTied(cluster, volume.project, name);
    for (const node of migration === undefined ? [] : [migration.from, migration.to])
      touchNode(cluster, node, { volumes: true });
  }
};

/** Adds the container to all indexes or removes it from them, according to its present state. */
const indexContainer = (cluster: Cluster, container: Container, sign: 1 | -1): void => {
  const { state, index, news } = cluster;
  countContainer(index.placement, container, sign);
  const { id, spec, allocation } = container;
  const put = sign === 1 ? add : remove;
  if (spec !== undefined) {
    if (sign === 1) index.idByName.set(spec.name, id);
    else index.idByName.delete(spec.name);
    countUser(index.imageUsers, spec.imageDigest, sign);
    index.templates.count(spec, sign);
    indexMounts(cluster, container, sign);
    countContainerTies(cluster, container, sign);
    if (spec.ports.length > 0) countClaims(index.ports, publisherOf(container), spec, sign);
  }
  if (container.idSlot !== undefined) put(index.idSlots, `${container.idSlot}`, id);
  cluster.relisted.containers.add(id);
  if (container.addresses !== undefined) indexAddresses(index.addresses, id, container.addresses, sign);
  if (container.service !== "") {
    put(index.ofService, container.service, id);
    cluster.unsettled.add(container.service);
  }
  if (sign === 1 && (spec?.checkpointEverySeconds ?? 0) > 0) index.periodic.add(id);
  else index.periodic.delete(id);
  if (sign === 1 && spec?.routing !== undefined && container.service === "") index.routed.add(id);
  else index.routed.delete(id);
  if (sign === 1 && (spec?.backupEverySeconds || container.lastBackup)) index.backedUp.add(id);
  else index.backedUp.delete(id);
  if (sign === 1 && container.removing) index.removing.add(id);
  else index.removing.delete(id);
  if (sign === 1 && spec?.autoRemove === true && !container.removing) index.transient.add(id);
  else index.transient.delete(id);
  if (sign === 1 && allocation?.asleep) index.asleep.add(id);
  else index.asleep.delete(id);
  if (sign === 1 && allocation?.asleep?.lacks) index.roomless.add(id);
  else index.roomless.delete(id);
  if (allocation !== undefined) {
    put(index.onNode, allocation.node, id);
    reserve(cluster, allocation.node, container, sign);
    touchNode(cluster, allocation.node, { container: id });
  }
  if (sign === 1 && !container.removing && isHomeless(state.nodes, container)) {
    index.unplaced.add(id);
    news.seeking.add(id);
  } else {
    index.unplaced.delete(id);
    news.seeking.delete(id);
  }
  const hasNode = state.nodes[allocation?.node ?? ""] !== undefined;
  const waits = (): boolean =>
    needsItsFiles(cluster, container) || unfencedStorage(state.nodes, container) !== undefined;
  if (index.unplaced.has(id) && hasNode && waits()) index.stranded.add(id);
  else index.stranded.delete(id);

  const migration = container.migrationId === "" ? undefined : state.migrations[container.migrationId];
  if (migration === undefined) return;
  if (migration.state === MigrationState.RUNNING) {
    put(index.arriving, migration.to, id);
    reserve(cluster, migration.to, container, sign);
  } else if (migration.state === MigrationState.SWITCHED) {
    // The frozen copy needs its room until the source reports that nothing of it is left.
    put(index.leaving, migration.from, id);
    reserve(cluster, migration.from, container, sign);
  }
  touchMigration(cluster, migration);
  if (migration.group !== undefined) touchGroup(cluster, migration.group);
};

export const enter = (cluster: Cluster, container: Container): void => indexContainer(cluster, container, 1);
export const leave = (cluster: Cluster, container: Container): void => indexContainer(cluster, container, -1);

/**
 * Adds the checkpoint to the indexes or removes it from them. Also marks the orders of its source and its
 * keepers, which name it.
 */
export const indexCheckpoint = (cluster: Cluster, checkpoint: Checkpoint, sign: 1 | -1): void => {
  const { index } = cluster;
  const { containerId, id, keepers, state } = checkpoint;
  const put = sign === 1 ? add : remove;
  put(index.checkpointsOf, containerId, id);
  if (sign === 1 && state === CheckpointState.TAKING) index.taking.add(id);
  else index.taking.delete(id);
  if (state === CheckpointState.FAILED) return;
  touchCheckpoint(cluster, checkpoint);
  for (const keeper of keepers) put(index.keeping, keeper, id);
};

/** Runs a change of a container (or of its running migration) and updates the indexes. */
export const reindex = (cluster: Cluster, container: Container, change: () => void): void => {
  leave(cluster, container);
  change();
  enter(cluster, container);
};

/**
 * Runs a change of a node and updates the indexes of its containers, which count as placed only while the
 * node exists.
 */
export const reindexNode = (cluster: Cluster, name: string, change: () => void): void => {
  const containers = [...(cluster.index.onNode.get(name) ?? [])].flatMap(
    (id) => cluster.state.containers[id] ?? [],
  );
  for (const container of containers) leave(cluster, container);
  change();
  cluster.altered.add(name);
  cluster.relisted.nodes.add(name);
  for (const container of containers) enter(cluster, container);
};

/**
 * Returns the templates that containers are created from: the present one, and the one that a failed roll-out
 * returns to.
 */
export const templatesOf = ({ history, revision, stableRevision }: Service): ContainerSpec[] =>
  history
    .filter((one) => one.revision === revision || one.revision === stableRevision)
    .flatMap(({ template }) => template ?? []);

const countTemplates = (cluster: Cluster, name: string, sign: 1 | -1): void => {
  const service = cluster.state.services[name];
  for (const template of service === undefined ? [] : templatesOf(service)) {
    countUser(cluster.index.imageUsers, template.imageDigest, sign);
    countClaims(cluster.index.ports, { kind: "service", id: name }, template, sign);
    countTemplateTies(cluster, template, sign);
  }
  cluster.unsettled.add(name);
  cluster.relisted.services.add(name);
};

/** Runs a change of a service and updates the indexes. The change may also create or delete the service. */
export const reindexService = (cluster: Cluster, name: string, change: () => void): void => {
  countTemplates(cluster, name, -1);
  change();
  countTemplates(cluster, name, 1);
};

const countJob = (cluster: Cluster, name: string, sign: 1 | -1): void => {
  const template = cluster.state.jobs[name]?.spec?.template;
  if (template === undefined) return;
  countUser(cluster.index.imageUsers, template.imageDigest, sign);
  countTemplateTies(cluster, template, sign);
};

/** Runs a change that creates or deletes a job, or replaces its template, and updates the indexes. */
export const reindexJob = (cluster: Cluster, name: string, change: () => void): void => {
  countJob(cluster, name, -1);
  change();
  countJob(cluster, name, 1);
};

/** Marks the container as no longer waiting, because it has a node (again). Call this within `reindex`. */
export const endWaiting = ({ news }: Pick<Cluster, "news">, container: Container, atMs: number): void => {
  container.placementFailure = "";
  container.releasedZone = undefined;
  // Room that was kept free for it on another node is now available to others.
  if (container.nominatedNode !== "") news.freed.add(container.nominatedNode);
  container.nominatedNode = "";
  if (container.preemption?.endedAtMs === 0) container.preemption.endedAtMs = atMs;
};

const before = (a: Migration, b: Migration): boolean =>
  a.endedAtMs === b.endedAtMs ? a.id < b.id : a.endedAtMs < b.endedAtMs;

export const insertEnded = (cluster: Cluster, migration: Migration): void => {
  const { ended } = cluster.index;
  let at = ended.length;
  for (; at > 0; at -= 1) {
    const other = cluster.state.migrations[ended[at - 1] ?? ""];
    if (other === undefined || before(other, migration)) break;
  }
  ended.splice(at, 0, migration.id);
};

const isActive = (migration: Migration): boolean =>
  migration.state === MigrationState.RUNNING || migration.state === MigrationState.SWITCHED;

/**
 * Copies a map to one without a prototype. The keys come from outside: "constructor" is a valid node name,
 * and the usual object prototype would return a value for it.
 */
const bare = <T>(map: { [key: string]: T }): { [key: string]: T } =>
  Object.getPrototypeOf(map) === null ? map : Object.assign(Object.create(null), map);

type MapName = { [K in keyof State]-?: string extends keyof State[K] ? K : never }[keyof State];

/** The names of the state's map fields. In an empty message, only maps are plain objects. */
const MAPS = Object.entries(State.fromPartial({}))
  .filter(([, value]) => value?.constructor === Object)
  .map(([name]) => name as MapName);

/** Returns all map fields of the state, each as `change` returns it. */
export const mapsOf = (
  state: State,
  change: (map: { [key: string]: unknown }, name: MapName) => object,
): Partial<State> => Object.fromEntries(MAPS.map((name) => [name, change(state[name], name)]));

/** Returns the string that the state already has of the node's name, so that all references share one copy. */
export const keptName = ({ state }: { readonly state: Pick<State, "nodes"> }, node: string): string =>
  state.nodes[node]?.info?.name ?? node;

/**
 * Returns the container in the form in which the state keeps it. A container that has this form already is
 * returned unchanged.
 */
export const compacted = (
  state: Pick<State, "nodes">,
  templates: Templates,
  given: Container,
): CompactContainer => {
  if (given instanceof CompactContainer) return given;
  const { allocation, spec } = given;
  const compact = CompactContainer.from(given, hostOf(given.address));
  if (spec !== undefined) compact.spec = templates.compact(spec);
  compact.defaultLimits = templates.limits(given.defaultLimits);
  if (allocation !== undefined) allocation.node = keptName({ state }, allocation.node);
  return compact;
};

/**
 * Builds a cluster from a state. The cluster takes the state over: nobody else may change it afterwards.
 * @param templates the templates of its containers, if these are compact already
 */
export const clusterOf = (given: State, templates = new Templates()): Cluster => {
  const state: State = {
    ...given,
    ...mapsOf(given, bare),
    recentRequests: [...given.recentRequests],
  };
  const cluster: Cluster = {
    state,
    index: {
      idByName: new Map(),
      idSlots: new Map(),
      onNode: new Map(),
      arriving: new Map(),
      leaving: new Map(),
      use: new Map(),
      unplaced: new Set(),
      stranded: new Set(),
      asleep: new Set(),
      roomless: new Set(),
      removing: new Set(),
      moving: new Set(),
      ended: [],
      draining: new Set(),
      returning: new Set(),
      goingDown: new Set(),
      imageUsers: new Map(),
      templates,
      ofService: new Map(),
      keeping: new Map(),
      checkpointsOf: new Map(),
      taking: new Set(),
      periodic: new Set(),
      routed: new Set(),
      transient: new Set(),
      backedUp: new Set(),
      requests: new Set(given.recentRequests),
      placement: emptyPlacementIndex(),
      volumes: {
        onNode: new Map(),
        users: new Map(),
        ties: new Map(),
        replicated: new Set(),
        writers: new Map(),
      },
      addresses: new Map(),
      spellings: new Map(),
      ports: { claims: new Map(), examined: undefined },
    },
    touched: new Map(),
    peers: { version: 0, changed: new Set() },
    relisted: nothingRelisted(),
    severed: new Map(),
    unsettled: new Set(),
    settledGlobals: new Set(),
    news: { freed: new Set(), gained: new Set(), seeking: new Set() },
    altered: new Set(),
  };
  for (const id of Object.keys(state.containers)) {
    const given = state.containers[id];
    if (given !== undefined) enter(cluster, (state.containers[id] = compacted(state, templates, given)));
  }
  for (const checkpoint of Object.values(state.checkpoints)) indexCheckpoint(cluster, checkpoint, 1);
  for (const volume of Object.values(state.volumes)) indexVolume(cluster, volume, 1);
  for (const subject of Object.keys(state.bindings)) indexSpelling(cluster.index.spellings, subject, 1);
  for (const name of Object.keys(state.services)) countTemplates(cluster, name, 1);
  for (const name of Object.keys(state.jobs)) countJob(cluster, name, 1);
  indexAddresses(cluster.index.addresses, ENTRY_USER, { lan: state.connectivity?.entry?.lan }, 1);
  const ended: Migration[] = [];
  for (const migration of Object.values(state.migrations)) {
    if (isActive(migration)) cluster.index.moving.add(migration.id);
    else ended.push(migration);
  }
  ended.sort((a, b) => (before(a, b) ? -1 : 1));
  for (const migration of ended) cluster.index.ended.push(migration.id);
  for (const [name, node] of Object.entries(state.nodes)) {
    if (node.drain?.outcome === "") cluster.index.draining.add(name);
    if (node.return?.outcome === "") cluster.index.returning.add(name);
    if (node.leaving !== undefined) cluster.index.goingDown.add(name);
  }
  return cluster;
};

/** Replaces the state and the indexes of a cluster by those of another one. */
export const replaceCluster = (cluster: Cluster, by: Cluster): void => {
  Object.assign(cluster as { -readonly [K in keyof Cluster]: Cluster[K] }, by);
};

export const emptyCluster = (): Cluster => clusterOf(State.fromPartial({}));
