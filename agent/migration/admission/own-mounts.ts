/**
 * Checks the mounts of a system container that may mount. It can arrange them as it likes, in any number of
 * namespaces, so only their origin counts: each is a part of something that this host provides, or a new file
 * system that shows no file of the host. Pure.
 */

import { MAX_MOUNTS } from "../../model/guest.ts";
import type { MountEntry } from "./criu-messages.ts";
import { type HostRules, MOUNT_TYPES } from "./host-rules.ts";
import type { Image } from "./image.ts";
import { isPlain, pathBelow } from "./paths.ts";
import { refuse } from "../refusal.ts";

const NEW_TYPES: ReadonlySet<number | undefined> = new Set(Object.values(MOUNT_TYPES));

/** Returns the container's root, and the mounts that this host binds into it. */
export function providedAmong(first: readonly MountEntry[]): MountEntry[] {
  const ids = new Set(first.map(({ id }) => id));
  return first.filter(({ externalKey, parent }) => externalKey !== undefined || !ids.has(parent));
}

/** @param own number of the mount namespace of the container's first process */
export function checkOwnMounts(
  images: Image["mountpoints"],
  own: number | undefined,
  rules: HostRules["mounts"],
): void {
  const all = [...images.values()].flat();
  if (all.length > MAX_MOUNTS) refuse(`it has more than ${MAX_MOUNTS} mounts`);
  if (new Set(all.map(({ id }) => id)).size !== all.length) refuse("two mounts with the same number");
  const provided = providedAmong(images.get(String(own)) ?? []);
  checkProvided(provided, rules);
  const peerGroups = new Set(all.map(({ shared }) => shared));
  for (const mount of all) {
    const {
      byPlugin,
      externalKey,
      isDeleted,
      isExternal,
      isShared,
      master = 0,
      path = "",
      root = "",
    } = mount;
    if (!isPlain(path) || !isPlain(root)) refuse(`the mount at '${path}' has an invalid path`);
    const isOdd = [byPlugin, isDeleted, isExternal, isShared].some((value) => (value ?? 0) !== 0);
    if (isOdd || mount.typeName !== undefined || (externalKey !== undefined && !provided.includes(mount)))
      refuse(`the mount at '${path}' is of an unknown kind`);
    if (master !== 0 && !peerGroups.has(master)) refuse(`the mount at '${path}' follows a mount of the host`);
    const origins = provided.filter(({ device }) => device === mount.device);
    if (!(origins.length === 0 ? NEW_TYPES.has(mount.type) : origins.some((one) => isPartOf(mount, one))))
      refuse(`wrong file system at '${path}': the container was not given it, and cannot have made it`);
  }
}

function checkProvided(provided: readonly MountEntry[], rules: HostRules["mounts"]): void {
  const paths = new Set<string>();
  for (const { externalKey, path = "", root } of provided) {
    const isRight =
      path === "/"
        ? externalKey === undefined && root === "/"
        : externalKey === path && rules.has(path) && rules.get(path)?.type === undefined;
    if (!isRight) refuse(`the mount at '${path}' is not the one that this host provides`);
    if (paths.has(path)) refuse(`two mounts at '${path}'`);
    paths.add(path);
  }
  if (!paths.has("/")) refuse("it has no root file system");
}

/** If any of these differed, CRIU would not bind-mount from the origin, but mount anew with the dump's options. */
const isPartOf = (mount: MountEntry, origin: MountEntry): boolean =>
  mount.type === origin.type &&
  mount.source === origin.source &&
  mount.options === origin.options &&
  pathBelow(origin.root, mount.root) !== undefined;
