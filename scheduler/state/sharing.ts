/**
 * Finds the containers and volumes that belong together. A container without a shared mount has only its own volumes.
 * Shared mounts connect containers to a group, which is on one node, and moves and fails over as a whole. Pure.
 */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { hasSharedVolume, isVolume, volumeNameOf } from "../../proto/contract/volumes.ts";
import type { Container, Migration } from "../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { byName, type Cluster } from "./cluster.ts";
import { tiedNames } from "./volume-ties.ts";

const NONE: readonly never[] = [];

export type User = Pick<Container, "service" | "spec">;

export const volumesOf = ({ state }: Pick<Cluster, "state">, user: User): readonly Volume[] =>
  user.spec?.volumes[0] === undefined
    ? NONE
    : user.spec.volumes.filter(isVolume).flatMap((mount) => state.volumes[volumeNameOf(user, mount)] ?? []);

const usersOfAll = ({ index, state }: Cluster, volumes: readonly Pick<Volume, "name">[]): Container[] =>
  [...new Set(volumes.flatMap(({ name }) => [...(index.volumes.users.get(name) ?? [])]))]
    .flatMap((id) => state.containers[id] ?? [])
    .sort(byName);

/** Returns the containers that mount the volume, in the order of their names. */
export const usersOf = (cluster: Cluster, volume: Pick<Volume, "name">): Container[] =>
  usersOfAll(cluster, [volume]);

/** Returns the first container that mounts the volume. */
export const userOf = (cluster: Cluster, volume: Pick<Volume, "name">): Container | undefined =>
  usersOf(cluster, volume)[0];

const isExclusive = (cluster: Cluster, volume: Volume): boolean =>
  usersOf(cluster, volume).some(({ spec }) => !hasSharedVolume(spec));

/** Returns the volumes tied to `names` that are on their node. If `names` have no node yet, a tied volume's node is used. */
function tiedOnNode(cluster: Cluster, project: string, names: readonly string[]): Volume[] {
  const { volumes } = cluster.state;
  const nodeOf = (name: string): string => volumes[name]?.node ?? "";
  const isFree = (name: string): boolean => {
    const volume = volumes[name];
    return volume === undefined || (volume.project === project && !isExclusive(cluster, volume));
  };
  const nearest = tiedNames(cluster, project, names, (name) => isFree(name) && nodeOf(name) === "");
  const home = [...names, ...nearest].filter(isFree).map(nodeOf).find(Boolean);
  const belongs = (name: string): boolean => isFree(name) && [home, ""].includes(nodeOf(name));
  return tiedNames(cluster, project, names, belongs)
    .filter((name) => belongs(name) && nodeOf(name) !== "")
    .flatMap((name) => volumes[name] ?? []);
}

/** Returns the volumes that go where the container goes: its own, or all of its group that have a node. */
export function volumesWith(cluster: Cluster, user: User): readonly Volume[] {
  const { spec } = user;
  if (spec === undefined || !hasSharedVolume(spec)) return volumesOf(cluster, user);
  const names = spec.volumes.filter(isVolume).map((mount) => volumeNameOf(user, mount));
  return tiedOnNode(cluster, spec.project || DEFAULT_PROJECT, names);
}

/** Returns this volume and the volumes that must stay on the same node. */
export function volumesBeside(cluster: Cluster, volume: Volume): readonly Volume[] {
  const user = userOf(cluster, volume);
  if (user !== undefined && !hasSharedVolume(user.spec)) return volumesOf(cluster, user);
  return volume.node === "" ? [volume] : tiedOnNode(cluster, volume.project, [volume.name]);
}

/** Returns the containers that mount this volume or one beside it, in the order of their names. */
export const usersBeside = (cluster: Cluster, volume: Volume): Container[] =>
  usersOfAll(cluster, volumesBeside(cluster, volume));

/** Returns the volumes without whose files the container and its group cannot continue on another node. */
export const volumesNeededBy = (cluster: Cluster, user: User): readonly Volume[] =>
  hasSharedVolume(user.spec)
    ? volumesWith(cluster, user).filter(({ made }) => made)
    : volumesOf(cluster, user);

/** Returns the other containers of the group that are on its node, in the order of their names. */
export function sharersOf(cluster: Cluster, container: Container): readonly Container[] {
  if (!hasSharedVolume(container.spec)) return NONE;
  const volumes = volumesWith(cluster, container);
  return usersOfAll(cluster, volumes).filter(
    ({ allocation, id }) => id !== container.id && allocation?.node === volumes[0]?.node,
  );
}

/** Returns a move that takes the volume along and has not ended. */
export function migrationOf(cluster: Cluster, volume: Pick<Volume, "name">): Migration | undefined {
  const { index, state } = cluster;
  const users = usersOf(cluster, volume);
  const own = users.find(({ migrationId }) => migrationId !== "");
  if (own !== undefined) return state.migrations[own.migrationId];
  for (const id of index.moving)
    if (state.migrations[id]?.group?.volumes.includes(volume.name) === true) return state.migrations[id];
  return undefined;
}

/** Returns all moves of this move's group, including itself. Some may have ended. */
export const movesWith = ({ state }: Pick<Cluster, "state">, migration: Migration): Migration[] =>
  migration.group?.migrationIds.flatMap((id) => state.migrations[id] ?? []) ?? [migration];

/** Returns an id that is the same for all moves of a group, or "" without a move. */
export const moveIdOf = (migration: Migration | undefined): string =>
  migration?.group?.migrationIds[0] ?? migration?.id ?? "";
