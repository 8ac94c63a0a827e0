/** Rules for volumes that all parts share. Pure. */

import { derivedName } from "./full-names.ts";
import type { ContainerSpec, VolumeMount } from "../gen/godwit/v1/spec.ts";
import { Feature } from "./sandbox.ts";

/** Each snapshot is sent on its own in a move, and listed in a message. */
export const MOST_SNAPSHOTS = 64;

export const isVolume = ({ folder }: Pick<VolumeMount, "folder">): boolean => folder === "";

/** Returns the entry of NodeInfo.features by which a host says that it has this storage. */
export const storageFeature = (name: string): string => `storage:${name}`;

/** Returns the entry by which a host says that this storage shuts it out when it is lost. */
export const fencedStorageFeature = (name: string): string => `fenced-storage:${name}`;

export const featuresOfMounts = (mounts: ContainerSpec["volumes"] = []): string[] =>
  mounts.map((mount) => (isVolume(mount) ? Feature.volumes : storageFeature(mount.name)));

interface User {
  readonly service: string;
  readonly spec?: { readonly name: string } | undefined;
}

/** Returns the name of the volume that a container's mount stands for. */
export const volumeNameOf = ({ service, spec }: User, { name }: Pick<VolumeMount, "name">): string =>
  service === "" ? name : derivedName(spec?.name ?? "", name);
