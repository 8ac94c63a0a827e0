/** Checks the mounts of a dumped container, which cannot change any of them itself without CAP_SYS_ADMIN. Pure. */

import type { MountEntry } from "./criu-messages.ts";
import type { HostRules, MountRule } from "./host-rules.ts";
import type { Image } from "./image.ts";
import type { LookAt } from "./open-files.ts";
import { refuse } from "../refusal.ts";

/**
 * @param images mounts by the number of their namespace
 * @param own number of the container's mount namespace
 */
export function checkMounts(
  images: Image["mountpoints"],
  own: number | undefined,
  rules: HostRules["mounts"],
): void {
  const mounts = images.get(String(own)) ?? [];
  if (images.size !== 1 || mounts.length === 0) refuse("its mounts do not belong to its own mount namespace");
  const byPath = new Map<string, MountEntry>();
  for (const mount of mounts) {
    const { path = "" } = mount;
    const rule = rules.get(path) ?? refuse(`unexpected mount at '${path}'`);
    if (byPath.has(path)) refuse(`two mounts at '${path}'`);
    byPath.set(path, mount);
    checkMount(mount, path, rule);
  }
  const ids = new Set(mounts.map(({ id }) => id));
  if (ids.size !== mounts.length) refuse("two mounts with the same number");
  for (const [path, { parent }] of byPath) {
    // CRIU could otherwise mount the cover of a path in /proc beneath /proc itself, which would hide the cover.
    const below = path === "/" ? undefined : byPath.get(parentOf(path, byPath));
    if (path === "/" ? ids.has(parent) : below === undefined || parent !== below.id)
      refuse(`the mount at '${path}' has the wrong parent mount`);
  }
  checkDevices(byPath, rules);
}

/** Refuses symbolic links in place of mount points. CRIU would follow them and mount over a folder of the host. */
export function checkMountPoints({ covers, mounts }: HostRules, lookAt: LookAt): void {
  for (const path of mounts.keys())
    for (
      let part = covers.includes(path) ? "" : path;
      part !== "";
      part = part.slice(0, part.lastIndexOf("/"))
    )
      if (lookAt(part)?.isLink === true) refuse(`'${part}' is a symbolic link`);
}

function checkMount(mount: MountEntry, path: string, rule: MountRule): void {
  const { byPlugin, isDeleted, isExternal, isShared, master, shared, typeName } = mount;
  const odd = [byPlugin, isDeleted, isExternal, isShared, master, shared].some((value) => (value ?? 0) !== 0);
  if (odd || typeName !== undefined) refuse(`the mount at '${path}' is of an unknown kind`);
  if (((mount.flags ?? 0) & rule.flags) !== rule.flags)
    refuse(`the mount at '${path}' is less restricted than in containers`);
  if (rule.type === undefined) {
    if (mount.externalKey !== path) refuse(`the mount at '${path}' is not the one that this host provides`);
  } else if (mount.externalKey !== undefined || mount.type !== rule.type || mount.root !== rule.root) {
    refuse(`wrong file system at '${path}'`);
  }
}

/**
 * Checks device numbers. If two mounts have the same one, CRIU takes them for parts of one file system, and
 * makes one from the other.
 */
function checkDevices(byPath: ReadonlyMap<string, MountEntry>, rules: HostRules["mounts"]): void {
  const typeOf = new Map<number | undefined, number | undefined>();
  for (const [path, { device, root }] of byPath) {
    const type = rules.get(path)?.type;
    const isFirst = !typeOf.has(device);
    if (!isFirst && typeOf.get(device) !== type)
      refuse(`the mount at '${path}' has the device number of a different file system`);
    typeOf.set(device, type);
    if (type !== undefined && root !== "/" && device !== byPath.get("/proc")?.device)
      refuse(`the mount at '${path}' is not a part of /proc`);
  }
}

/** Returns the nearest folder above that has a mount. */
function parentOf(path: string, mounts: ReadonlyMap<string, unknown>): string {
  const above = path.slice(0, path.lastIndexOf("/")) || "/";
  return above === "/" || mounts.has(above) ? above : parentOf(above, mounts);
}
