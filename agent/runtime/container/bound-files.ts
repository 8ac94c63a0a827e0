/**
 * Says where secrets and configuration files are mounted as single files, as Docker mounts them. Their content is in a
 * tmpfs that the container does not see, so it cannot turn the source of a mount into a link to a file of the host.
 */

import {
  closeSync,
  existsSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  unlinkSync,
} from "node:fs";
import { basename, dirname, resolve } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { secretFolderAbove, targetOf } from "../../../proto/contract/secrets.ts";
import { isRootVolume, isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec, SecretMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { isPlainPath } from "../../../proto/settings/check/sandbox.ts";
import { isGuest } from "../../model/guest.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { type FolderInside, mountedInside, readInside } from "../../native/read-inside.ts";
import { reachablePath } from "./staging.ts";
import type { ProvidedMount } from "./bundle.ts";
import { boundFolder, memoryMountsOf } from "./memory-mounts.ts";
import { type ContainerPaths, mountSource } from "./paths.ts";

/** The kernel has the same limit on symbolic links in one path. */
const MAX_LINKS = 40;

export interface BoundFile extends ProvidedMount {
  readonly mount: SecretMount;
  /** Its name in `boundFolder`. */
  readonly name: string;
}

/**
 * A mount of the container. It has no `folder` if only runc can make mount points in it: the agent must never wait for
 * shared storage, and its uid is not mapped in a system container's volumes.
 */
interface Base {
  readonly destination: string;
  readonly folder: string | undefined;
}

const wrong = (mount: SecretMount, why: string): GodwitError =>
  new GodwitError("invalid", `cannot put ${mount.name} at ${targetOf(mount)}: ${why}`);
const isBelow = (path: string, folder: string): boolean => path.startsWith(`${folder}/`);

const basesOf = (spec: ContainerSpec, paths: ContainerPaths): Base[] => [
  ...memoryMountsOf(spec, paths),
  ...spec.volumes.flatMap((mount, index) =>
    isRootVolume(mount)
      ? []
      : {
          destination: mount.path,
          folder: isVolume(mount) && !isGuest(spec) ? mountSource(paths, mount, index) : undefined,
        },
  ),
];

function linkAt(rootfs: string, path: string): string | undefined {
  using folder = mountedInside(rootfs, dirname(path));
  const entry = folder && `${folder.path}/${basename(path)}`;
  return entry && lstatSync(entry, { throwIfNoEntry: false })?.isSymbolicLink()
    ? readlinkSync(entry)
    : undefined;
}

/** Follows links among the folders of the root file system, such as /lib, because a dump has the real path. */
function destinationOf(mount: SecretMount, rootfs: string, bases: readonly Base[]): string {
  const isMounted = (path: string): boolean =>
    bases.some(({ destination }) => path === destination || isBelow(path, destination));
  const names = targetOf(mount).split("/");
  let walked = "/";
  for (let links = 0; names.length > 1;) {
    const next = resolve(walked, names.shift() ?? "");
    const link = next === "/" || isMounted(next) ? undefined : linkAt(rootfs, next);
    if (link === undefined) walked = next;
    else if ((links += 1) > MAX_LINKS) throw wrong(mount, "its links form a loop");
    else {
      names.unshift(...link.split("/"));
      if (link.startsWith("/")) walked = "/";
    }
  }
  const destination = resolve(walked, ...names);
  // The container chooses its links, and CRIU gives some characters of a mount point a meaning.
  if (!isPlainPath(destination))
    throw wrong(
      mount,
      "its links lead to a path that is too long, or has more than letters, digits and . _ - + @",
    );
  const covers = bases.some((base) => isBelow(`${base.destination}/`, destination));
  if (covers || /^\/(dev|proc|sys)(\/|$)/.test(destination))
    throw wrong(mount, `its links lead to ${destination}, where something else is mounted`);
  return destination;
}

/** The container's root file system must be mounted. Paths in /run/secrets and /run/configs need no mount. */
export const boundFilesOf = (spec: ContainerSpec, paths: ContainerPaths): BoundFile[] =>
  spec.secrets.flatMap((mount, index) =>
    mount.bound !== true || secretFolderAbove(targetOf(mount)) !== undefined
      ? []
      : {
          mount,
          name: String(index),
          destination: destinationOf(mount, paths.rootfs, basesOf(spec, paths)),
          source: `${reachablePath(spec, paths, boundFolder(paths))}/${index}`,
          options: ["nosuid", "nodev", ...(mount.readOnly ? ["ro"] : [])],
        },
  );

/** Returns the innermost mount above this path. */
const baseOf = (path: string, spec: ContainerSpec, paths: ContainerPaths): Base =>
  basesOf(spec, paths)
    .filter((one) => isBelow(path, one.destination))
    .sort((a, b) => b.destination.length - a.destination.length)[0] ?? {
    destination: "",
    folder: paths.rootfs,
  };

/** Reads a file as `readInside` does, but also if it is a bound file or lies in one of the container's mounts. */
export function readThroughMounts(
  spec: ContainerSpec,
  paths: ContainerPaths,
  path: string,
  mostBytes: number,
): Buffer | undefined {
  const index = spec.secrets.findIndex((mount) => mount.bound === true && targetOf(mount) === path);
  const { destination, folder } = baseOf(path, spec, paths);
  const [root, rest] =
    index < 0 ? [folder, path.slice(destination.length)] : [boundFolder(paths), `/${index}`];
  return root !== undefined && existsSync(root) ? readInside(root, rest, mostBytes) : undefined;
}

/** Opens a folder below `root`, and makes what is missing of it. It follows no link. */
export function makeFolders(root: string, path: string, owner: number, mount: SecretMount): FolderInside {
  const found = mountedInside(root, path);
  if (found !== undefined) return found;
  using parent = makeFolders(root, dirname(path), owner, mount);
  const made = `${parent.path}/${basename(path)}`;
  if (lstatSync(made, { throwIfNoEntry: false }) === undefined) {
    mkdirSync(made, { mode: 0o755 });
    lchownSync(made, owner, owner);
  }
  const folder = mountedInside(root, path);
  if (folder === undefined) throw wrong(mount, `${basename(path)} is a file or a link, and not a folder`);
  return folder;
}

/** Makes an empty file to mount on, unless a file is there. It replaces a link, and works in a read-only volume too. */
export function makeMountPoint(
  spec: ContainerSpec,
  paths: ContainerPaths,
  { destination, mount }: BoundFile,
): void {
  const base = baseOf(destination, spec, paths);
  if (base.folder === undefined) return;
  const owner = rootIdOf(spec);
  using folder = makeFolders(base.folder, dirname(destination.slice(base.destination.length)), owner, mount);
  const path = `${folder.path}/${basename(destination)}`;
  const there = lstatSync(path, { throwIfNoEntry: false });
  if (there?.isFile() === true) return;
  if (there?.isDirectory() === true) throw wrong(mount, "it is a folder");
  if (there !== undefined) unlinkSync(path);
  // "wx" neither follows a link nor opens anything that exists.
  closeSync(openSync(path, "wx", 0o644));
  lchownSync(path, owner, owner);
}
