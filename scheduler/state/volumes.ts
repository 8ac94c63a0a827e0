/** Relates volumes to the containers that use them. A volume is always on the node that its container is on. */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import {
  hasSharedVolume,
  isVolume,
  isWithin,
  placesIfApart,
  volumeNameOf,
} from "../../proto/contract/volumes.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { type Cluster, indexVolume, nameOf } from "./cluster.ts";
import { volumeQuotaCheck } from "./quota.ts";
import { type Outcome, reject } from "./rejection.ts";
import { migrationOf, moveIdOf, type User, userOf, usersOf, volumesBeside, volumesOf } from "./sharing.ts";
import { touchVolume } from "./touched.ts";
import { defaultFileSystem } from "./default-file-system.ts";
import { defaultCopies } from "./protection.ts";
import { oldReplicaCheck } from "./old-rules.ts";

const MAX_FORMER_NODES = 4;

/** Changes a volume, updates the indexes, and remembers the nodes that it leaves. */
export const changeVolume = (cluster: Cluster, volume: Volume, fields: Partial<Volume>): void => {
  const before = new Set([volume.node, volume.replicaNode, ...volume.formerNodes]);
  indexVolume(cluster, volume, -1);
  // Only the volume's first node has the kept copy.
  if (volume.keptCopy !== undefined && (fields.node ?? volume.node) !== volume.node)
    volume.keptCopy = undefined;
  Object.assign(volume, fields);
  for (const node of ["", volume.node, volume.replicaNode]) before.delete(node);
  volume.formerNodes = [...before].slice(0, MAX_FORMER_NODES);
  indexVolume(cluster, volume, 1);
  // The orders of the container's other volumes name their group.
  const user = userOf(cluster, volume);
  for (const other of user === undefined ? [] : volumesOf(cluster, user)) touchVolume(cluster, other);
};

/**
 * Call this when a container has changed nodes. If the new node had a volume's replica, the two nodes swap roles.
 * @param others names of further volumes that have moved with the container
 */
export const carryVolumes = (
  cluster: Cluster,
  container: Container,
  others: readonly string[] = [],
): void => {
  const node = container.allocation?.node ?? "";
  const carried = others.flatMap((name) => cluster.state.volumes[name] ?? []);
  for (const volume of [...volumesOf(cluster, container), ...carried])
    if (volume.node !== node)
      changeVolume(cluster, volume, {
        node,
        ...(volume.replicaNode === node ? { replicaNode: volume.node } : {}),
      });
};

/** Call this when a container has run, and may have written to its volumes. */
export const noteVolumesMade = (cluster: Cluster, container: Container): void => {
  for (const volume of volumesOf(cluster, container))
    if (!volume.made) changeVolume(cluster, volume, { made: true });
};

/** Returns the volumes that a new container names with a size, and that do not exist yet. They have no id. */
export const volumesToCreate = ({ state }: Cluster, user: User): Volume[] =>
  (user.spec?.volumes ?? []).flatMap((mount) => {
    const name = volumeNameOf(user, mount);
    if (mount.sizeBytes === 0 || state.volumes[name] !== undefined) return [];
    const project = user.spec?.project || DEFAULT_PROJECT;
    const { copies, fileSystem, sizeBytes } = mount;
    return Volume.fromPartial({
      name,
      project,
      sizeBytes,
      copies: copies || defaultCopies(state, project),
      fileSystem: fileSystem ?? defaultFileSystem(state, sizeBytes),
    });
  });

/** Returns the volumes that are replicated together with this one, and itself, in the order of their ids. */
export const groupOf = (cluster: Cluster, volume: Volume): readonly Volume[] => {
  if (volume.copies < 2) return [volume];
  const user = userOf(cluster, volume);
  // Where volumes are shared, one may stay unused for long. It must not hold up the replicas of the others.
  const isOwn = user !== undefined && !hasSharedVolume(user.spec);
  if (!isOwn && (!volume.made || volume.move !== undefined)) return [volume];
  return volumesBeside(cluster, volume)
    .filter(({ copies, made, move }) => copies > 1 && (isOwn || (made && move === undefined)))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
};

/** Returns the value of VolumeOrder.group. */
export const groupIdsOf = (cluster: Cluster, volume: Volume): string[] => {
  const group = groupOf(cluster, volume);
  return group.length > 1 ? group.map(({ id }) => id) : [];
};

export const movingCheck = ({ move, name }: Volume): Outcome =>
  move === undefined
    ? undefined
    : reject("refused", `the volume ${name} is being moved: try again after the move`);

/** Refuses while a container's move takes the volume along. */
export const carriedCheck = (cluster: Cluster, volume: Pick<Volume, "name">): Outcome => {
  const migration = migrationOf(cluster, volume);
  return (
    migration && reject("refused", `${migration.containerName} is being moved: try again after the move`)
  );
};

const useCheck = (
  cluster: Cluster,
  volume: Volume,
  { project }: ContainerSpec,
  { shared }: VolumeMount,
): Outcome => {
  const { name } = volume;
  const isShared = (user: Container): boolean =>
    user.spec?.volumes.some((mount) => mount.shared && mount.name === name) === true;
  const user = usersOf(cluster, volume).find((one) => !shared || !isShared(one));
  if (user !== undefined)
    return reject(
      "refused",
      `the volume ${name} is used by ${nameOf(user)}, and can have only one container, unless all of them mount it with ":shared"`,
    );
  if (volume.importing) return reject("refused", `the import of the volume ${name} has not finished`);
  if (volume.project !== (project || DEFAULT_PROJECT))
    return reject("refused", `the volume ${name} belongs to the project ${volume.project}`);
  return movingCheck(volume);
};

/** Keeps two containers, and so two hosts, from writing to one folder of a storage. */
const writerCheck = ({ index, state }: Cluster, { volumes }: ContainerSpec): Outcome => {
  for (const { folder, name } of volumes.filter((mount) => !isVolume(mount) && !mount.readOnly))
    for (const id of index.volumes.writers.get(name) ?? []) {
      const other = state.containers[id];
      const taken = other?.spec?.volumes.find(
        (one) =>
          one.name === name &&
          !isVolume(one) &&
          !one.readOnly &&
          (isWithin(folder, one.folder) || isWithin(one.folder, folder)),
      );
      if (other !== undefined && taken !== undefined)
        return reject(
          "refused",
          `${nameOf(other)} writes to ${name}:${taken.folder}: add ":ro", or use another folder`,
        );
    }
  return undefined;
};

/** Returns why a new container cannot have its volumes; undefined means that it can. */
export const mountsCheck = (cluster: Cluster, spec: ContainerSpec, service: string): Outcome => {
  if (spec.volumes.length === 0) return undefined;
  const user = { spec, service };
  for (const mount of spec.volumes.filter(isVolume)) {
    const volume = cluster.state.volumes[volumeNameOf(user, mount)];
    if (volume === undefined && mount.sizeBytes === 0)
      return reject(
        "not-found",
        `there is no volume ${mount.name}: create it with "godwit volume create", or add ":size=10g"`,
      );
    const refused = volume === undefined ? undefined : useCheck(cluster, volume, spec, mount);
    if (refused !== undefined) return refused;
  }
  const [existing, created] = [volumesOf(cluster, user), volumesToCreate(cluster, user)];
  const placed = existing.filter(({ node }) => node !== "");
  const places = placesIfApart(placed);
  if (places !== undefined) return reject("refused", `its volumes are on different nodes: ${places}`);
  // A move that takes only some of these volumes along would leave them on different nodes.
  const targets = new Set(placed.map((volume) => moveIdOf(migrationOf(cluster, volume))));
  const parting =
    targets.size > 1 ? placed.map((volume) => carriedCheck(cluster, volume)).find(Boolean) : undefined;
  if (parting !== undefined) return parting;
  const bytes = created.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const more = { bytes, volumes: created.length, diskBytes: spec.limits?.diskBytes };
  return (
    oldReplicaCheck(cluster, [...existing, ...created]) ??
    volumeQuotaCheck(cluster, spec.project || DEFAULT_PROJECT, more) ??
    writerCheck(cluster, spec)
  );
};

/** Creates the missing volumes of a new container. Their ids follow from the container's. */
export const createVolumesOf = (cluster: Cluster, container: Container, createdAtMs: number): void => {
  for (const [at, volume] of volumesToCreate(cluster, container).entries()) {
    const id = container.id.slice(1) + at.toString(16);
    indexVolume(cluster, (cluster.state.volumes[volume.name] = { ...volume, id, createdAtMs }), 1);
  }
};
