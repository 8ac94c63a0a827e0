/** Rules for volumes. Pure. */

import { derivedName } from "./full-names.ts";
import type { ContainerSpec, VolumeMount } from "../gen/godwit/v1/spec.ts";
import { Feature } from "./sandbox.ts";

/** Each snapshot is sent on its own in a move, and listed in a message. */
export const MAX_SNAPSHOTS = 64;

/** The first one is the default. */
export const FILE_SYSTEMS = ["btrfs", "xfs"] as const;
export type FileSystem = (typeof FILE_SYSTEMS)[number];

interface HasFileSystem {
  readonly fileSystem?: string | undefined;
}

export const fileSystemOf = ({ fileSystem }: HasFileSystem): FileSystem =>
  fileSystem === "xfs" ? "xfs" : "btrfs";

/** Returns the entry of NodeInfo.features that a host needs for a copy of this volume. */
export const featureOfVolume = (volume: HasFileSystem): string =>
  fileSystemOf(volume) === "xfs" ? Feature.xfsVolumes : Feature.volumes;

export const isVolume = ({ folder }: Pick<VolumeMount, "folder">): boolean => folder === "";

/** Whether the mount is of a volume that no other container may mount. In a service, each replica has its own. */
export const isOwnVolume = (mount: Pick<VolumeMount, "folder" | "shared">): boolean =>
  isVolume(mount) && !mount.shared;

/** Lists each volume with its node if they are on different nodes, in which case no container can mount them all. */
export function placesIfApart(
  volumes: readonly { readonly name: string; readonly node: string }[],
): string | undefined {
  const placed = volumes.filter(({ node }) => node !== "");
  return placed.every(({ node }) => node === placed[0]?.node)
    ? undefined
    : placed.map(({ name, node }) => `${name} on ${node}`).join(", ");
}

export const hasSharedVolume = (spec: Pick<ContainerSpec, "volumes"> | undefined): boolean =>
  spec?.volumes.some(({ shared }) => shared) === true;

/** A volume at "/" holds the container's writable layer. */
export const isRootVolume = (mount: Pick<VolumeMount, "folder" | "path">): boolean =>
  isVolume(mount) && mount.path === "/";

/** The top folders of a root volume. A system container's layer has other uids, and therefore another name. */
export const RootFolder = {
  layer: "layer",
  systemLayer: "system-layer",
  work: "work",
  givenEtc: "given-etc",
} as const;

export const layerFolderOf = ({ sandbox }: Pick<ContainerSpec, "sandbox">): string =>
  sandbox?.system === true ? RootFolder.systemLayer : RootFolder.layer;

/** Finds the mount that holds the container's file at this absolute path, and the file's path in that mount. */
export function mountOfPath(
  spec: Pick<ContainerSpec, "sandbox" | "volumes">,
  path: string,
): { readonly mount: VolumeMount | undefined; readonly inner: string } {
  const below = spec.volumes
    .filter((mount) => `${path}/`.startsWith(`${mount.path}/`) && !isRootVolume(mount))
    .sort((a, b) => b.path.length - a.path.length)[0];
  if (below !== undefined) {
    const top = below.subpath === undefined ? "" : `/${below.subpath}`;
    return { mount: below, inner: top + path.slice(below.path.length) };
  }
  const root = spec.volumes.find(isRootVolume);
  return { mount: root, inner: root === undefined ? path : `/${layerFolderOf(spec)}${path}` };
}

/** Whether a mount at this path lies in one of the container's volumes. */
export const isInVolume = ({ volumes }: Pick<ContainerSpec, "volumes">, path: string): boolean =>
  volumes.some((mount) => path.startsWith(`${mount.path}/`));

export const hasRootVolume = ({ volumes }: Pick<ContainerSpec, "volumes">): boolean =>
  volumes.some(isRootVolume);

/** Returns the entry of NodeInfo.features by which a host says that it has this storage. */
export const storageFeature = (name: string): string => `storage:${name}`;

/** Returns the feature by which a host says that this storage fences it off when the host is lost. */
export const fencedStorageFeature = (name: string): string => `fenced-storage:${name}`;

export const featuresOfMounts = (mounts: ContainerSpec["volumes"] = []): string[] =>
  mounts.map((mount) => (isVolume(mount) ? Feature.volumes : storageFeature(mount.name)));

interface User {
  readonly service: string;
  readonly spec?: { readonly name: string } | undefined;
}

/** Returns the name of the volume that a container's mount stands for. */
export const volumeNameOf = (
  { service, spec }: User,
  { name, shared }: Pick<VolumeMount, "name" | "shared">,
): string => (service === "" || shared ? name : derivedName(spec?.name ?? "", name));

export const isWithin = (path: string, folder: string): boolean =>
  folder === "/" || `${path}/`.startsWith(`${folder}/`);
