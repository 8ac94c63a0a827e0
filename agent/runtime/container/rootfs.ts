/** Mounts a container's root file system, and looks up the users that it defines. */

import { closeSync, constants, openSync, statSync } from "node:fs";
import { mkdir } from "node:fs/promises";

import { GodwitError } from "../../../shared/error.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import { readInside } from "../../native/read-inside.ts";
import { unmountBelow } from "../../native/remove-tree.ts";

/** An overlayfs mount: the `lower` folders (top first) below a writable layer. */
export interface OverlayMount {
  readonly lower: readonly string[];
  readonly upper: string;
  /** Empty folder on the same file system as `upper`. */
  readonly work: string;
  readonly target: string;
  /**
   * If false, the mount is nosuid. The kernel then also ignores file capabilities, instead of refusing to start
   * programs with capabilities that the container lacks.
   */
  readonly allowsSetuid: boolean;
  /** Turns off the features that tie a layer to the inodes of this host or to one image. Some kernels have them on. */
  readonly isPortable?: boolean;
}

/**
 * Does everything that must precede the mount. Returns the function that mounts, which takes a fraction of a
 * millisecond.
 */
export async function prepareOverlay(overlay: OverlayMount): Promise<() => void> {
  for (const folder of [overlay.upper, overlay.work, overlay.target])
    await mkdir(folder, { recursive: true });
  await unmountBelow(overlay.target);
  // The mount is part of a restored container's blackout. It is a direct system call because starting
  // mount(8) takes longer.
  return () => mountNow(overlay);
}

/** mount(2) takes one page of options, including the final NUL. That is enough for the paths of 38 layers. */
const MAX_OPTION_BYTES = 4095;

function mountNow({ allowsSetuid, isPortable, lower, target, upper, work }: OverlayMount): void {
  // With layers on two file systems and no xino, files would have other device numbers than the overlay itself, and
  // files that inotify watches could not be found.
  const xino = statSync(upper).dev === statSync(lower[0] ?? upper).dev ? "off" : "on";
  const features = isPortable === true ? ",index=off,metacopy=off,redirect_dir=off" : "";
  const mountWith = (folders: readonly string[]): void =>
    mount("overlay", target, "overlay", allowsSetuid ? MountFlag.none : MountFlag.noSuid, optionsOf(folders));
  const optionsOf = (folders: readonly string[]): string =>
    `lowerdir=${folders.join(":")},upperdir=${upper},workdir=${work},xino=${xino}${features}`;
  if (Buffer.byteLength(optionsOf(lower)) <= MAX_OPTION_BYTES) {
    mountWith(lower);
    return;
  }
  // The paths are too long, so name the folders by their open descriptors, which takes 20 bytes for each. The
  // descriptors are needed only until the mount exists. fsconfig(2), which takes the folders one by one,
  // would need Linux 6.7.
  const opened: number[] = [];
  try {
    for (const folder of lower) opened.push(openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY));
    mountWith(opened.map((descriptor) => `/proc/self/fd/${descriptor}`));
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
}

export interface ResolvedUser {
  readonly uid: number;
  readonly gid: number;
  readonly additionalGids: number[];
}

export const LONGEST_TABLE_BYTES = 4 * 1024 * 1024;

/** Looks up "uid[:gid]" or names in the container's own /etc/passwd and /etc/group. */
export function resolveUser(rootfs: string, user: string, groupAdd: readonly string[] = []): ResolvedUser {
  const read = (path: string): string =>
    readInside(rootfs, path, LONGEST_TABLE_BYTES)?.toString("utf8") ?? ""; // an image without these files is valid
  if (user === "" && groupAdd.length === 0) return ROOT;
  const tables = { passwd: read("/etc/passwd"), group: read("/etc/group") };
  const own = user === "" ? ROOT : userIn(tables, user);
  const added = groupAdd.map((group) => userIn(tables, `0:${group}`).gid);
  return { ...own, additionalGids: [...new Set([...own.additionalGids, ...added])] };
}

const ROOT: ResolvedUser = { uid: 0, gid: 0, additionalGids: [] };

/**
 * Looks up a user in the texts of these tables. An entry whose id is not a number is refused: runc would take
 * it for root. Pure.
 */
export function userIn(
  tables: { readonly passwd: string; readonly group: string },
  user: string,
): ResolvedUser {
  const [userPart = "", groupPart] = user.split(":");
  const groups = rowsOf(tables.group);
  const entry = rowsOf(tables.passwd).find((fields) => fields[0] === userPart || fields[2] === userPart);
  const uid = idOf(entry?.[2] ?? userPart);
  if (uid === undefined)
    throw new GodwitError(
      "invalid",
      `the image's /etc/passwd has no valid entry for the user '${userPart}'; give a numeric id or a user from that file`,
    );
  const group = groups.find((fields) => fields[0] === groupPart || fields[2] === groupPart);
  const gid = idOf(groupPart === undefined ? (entry?.[3] ?? "0") : (group?.[2] ?? groupPart));
  if (gid === undefined)
    throw new GodwitError(
      "invalid",
      groupPart === undefined
        ? `the group of the user '${userPart}' in the image's /etc/passwd is not a valid id; give one, as in ${userPart}:1000`
        : `the image's /etc/group has no valid entry for the group '${groupPart}'; give a numeric id or a group from that file`,
    );
  const name = entry?.[0];
  const additionalGids = groups
    .filter((fields) => name !== undefined && (fields[3] ?? "").split(",").includes(name))
    .flatMap((fields) => idOf(fields[2] ?? "") ?? []);
  return { uid, gid, additionalGids };
}

/** Highest valid id. The kernel's calls take the next one, 0xffffffff, for "no id". */
const MAX_ID = 0xffff_fffe;
const idOf = (text: string): number | undefined =>
  /^\d{1,10}$/.test(text) && Number(text) <= MAX_ID ? Number(text) : undefined;

const rowsOf = (table: string): string[][] => table.split("\n").map((line) => line.split(":"));
