/** Mounts a container's tmpfs file systems on the host, so that CRIU does not have to dump them. */

import {
  constants,
  copyFileSync,
  lchownSync,
  mkdirSync,
  readdirSync,
  statfsSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname } from "node:path";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { hasRelay, RELAY_PROGRAM } from "../../../proto/contract/sandbox.ts";
import { MAX_SECRET_BYTES, MAX_SECRET_MOUNTS, secretFolders } from "../../../proto/contract/secrets.ts";
import type { ContainerSpec, Tmpfs } from "../../../proto/gen/godwit/v1/spec.ts";
import { isGuest } from "../../model/guest.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { makeNode } from "../../native/files.ts";
import { hasOwnFileSystem, type Mount } from "../../../shared/linux/mountinfo.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import { findOwnProgram, findProgram } from "../../../shared/programs/installed.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { statEntry } from "../layer/scan.ts";
import { INIT_PROGRAM } from "./bundle.ts";
import { devicesOf } from "./confinement.ts";
import type { ContainerPaths } from "./paths.ts";

/**
 * A container's /dev, its /dev/shm, or another tmpfs. The host mounts it, and the container sees it as a bind
 * mount, which CRIU leaves alone.
 *
 * For tmpfs mounts of the container's own, CRIU would make archives with `tar` and `gzip` during the
 * blackout. That takes some 7 ms for each mount at the dump and again at the restore, and longer for a large
 * shared memory file. The content of these mounts is sent like the writable layer instead: once while the
 * container runs, and then what has changed.
 */
export interface MemoryMount {
  /** Name of the content in a stream. */
  readonly name: string;
  /** Path in the container. */
  readonly destination: string;
  /** Path on the host. */
  readonly folder: string;
  readonly sizeBytes: number;
  readonly options: readonly (keyof typeof FLAGS)[];
}

const FLAGS = { nosuid: MountFlag.noSuid, nodev: MountFlag.noDev, noexec: MountFlag.noExec };
const flagsOf = (options: MemoryMount["options"]): number =>
  options.reduce((sum, option) => sum + FLAGS[option], 0);
/** A system container's init would mount these itself, but is not allowed to. */
const GUEST_MOUNTS = ["/run", "/run/lock", "/tmp"];

/** The devices and links that runc creates when /dev is the container's own mount. */
const DEVICES: readonly (readonly [name: string, major: number, minor: number])[] = [
  ["null", 1, 3],
  ["zero", 1, 5],
  ["full", 1, 7],
  ["random", 1, 8],
  ["urandom", 1, 9],
  ["tty", 5, 0],
];
const LINKS: readonly (readonly [name: string, target: string])[] = [
  ["fd", "/proc/self/fd"],
  ["stdin", "/proc/self/fd/0"],
  ["stdout", "/proc/self/fd/1"],
  ["stderr", "/proc/self/fd/2"],
  ["ptmx", "pts/ptmx"],
];
const MOUNT_POINTS = ["pts", "shm", "mqueue"];
const DEV_BYTES = 64 * 1024 * 1024;
const SECRETS_BYTES = MAX_SECRET_MOUNTS * MAX_SECRET_BYTES;
/** Messages call the folder of bound files by this name. No container can have a file there. */
const BOUND_FILES = "/proc/secrets";

/**
 * Returns the size of a tmpfs: half of the memory limit, but at least 64 MiB. Without a limit it is 1 GiB,
 * because runc's customary 64 MiB would starve databases.
 */
function defaultBytes(memoryLimitBytes: number): number {
  const unlimited = 1024 ** 3;
  const least = 64 * 1024 ** 2;
  return memoryLimitBytes > 0 ? Math.max(least, Math.floor(memoryLimitBytes / 2)) : unlimited;
}

const tmpfsAt = ({ sandbox }: ContainerSpec, destination: string): Tmpfs | undefined =>
  sandbox?.tmpfs.find(({ path }) => path === destination);

/** Lists the mounts, parents first. Their names are the same on every host. */
export function memoryMountsOf(
  spec: ContainerSpec,
  paths: Pick<ContainerPaths, "dev" | "shm" | "tmpfs">,
): MemoryMount[] {
  const usualBytes = defaultBytes(spec.limits?.memoryBytes ?? 0);
  const sizes = new Map([
    ...(isGuest(spec) ? GUEST_MOUNTS : []).map((path) => [path, 0] as const),
    ...(spec.sandbox?.tmpfs ?? []).map(({ path, sizeBytes }) => [path, sizeBytes] as const),
    ...secretFolders(spec.secrets).map(
      (path) => [path, spec.secrets[0]?.bound === true ? 2 * SECRETS_BYTES : SECRETS_BYTES] as const,
    ),
  ]);
  return [
    { name: "dev", destination: "/dev", folder: paths.dev, sizeBytes: DEV_BYTES, options: ["nosuid"] },
    {
      name: "shm",
      destination: "/dev/shm",
      folder: paths.shm,
      sizeBytes: usualBytes,
      options: ["nosuid", "noexec", "nodev"],
    },
    ...[...sizes.keys()].sort().map((destination, index): MemoryMount => ({
      name: `tmpfs-${index}`,
      destination,
      folder: `${paths.tmpfs}/${index}`,
      sizeBytes: sizes.get(destination) || usualBytes,
      options: tmpfsAt(spec, destination)?.noExec ? ["nosuid", "nodev", "noexec"] : ["nosuid", "nodev"],
    })),
  ];
}

/** Whether a mount is one of the files of `boundFolder`. */
export const isBoundFile = ({ fileSystem, source }: Mount): boolean =>
  fileSystem === "tmpfs" && source === "godwit-files";

/** Returns the folder with the files that are bound at the paths of secrets; see bound-files.ts. */
export const boundFolder = ({ tmpfs }: Pick<ContainerPaths, "tmpfs">): string => `${tmpfs}/files`;

/** Lists all tmpfs mounts that move with the container. From the last one, only single files are bound into it. */
export const memoryTreesOf = (
  spec: ContainerSpec,
  paths: Pick<ContainerPaths, "dev" | "shm" | "tmpfs">,
): MemoryMount[] => [
  ...memoryMountsOf(spec, paths),
  ...(spec.secrets[0]?.bound === true
    ? [
        {
          name: "files",
          destination: BOUND_FILES,
          folder: boundFolder(paths),
          sizeBytes: SECRETS_BYTES,
          options: ["nosuid", "nodev"],
        } as const,
      ]
    : []),
];

/**
 * Refuses mount points behind symbolic links. runc would follow them, and other hosts would then find a mount
 * where the spec has none.
 *
 * @param rootfs the mounted root file system of a container that does not run yet
 */
export function checkMountPoints(spec: ContainerSpec, rootfs: string): void {
  const given = [...(spec.sandbox?.tmpfs ?? []), ...spec.volumes].map(({ path }) => path);
  for (const path of [...given, ...secretFolders(spec.secrets)]) {
    let walked = "";
    for (const name of path.split("/").slice(1)) {
      walked += `/${name}`;
      if (statEntry(Buffer.from(`${rootfs}${walked}`))?.isSymbolicLink() === true)
        throw new GodwitError(
          "invalid",
          `cannot mount anything at ${path}: ${walked} is a symbolic link; name its target instead`,
        );
    }
  }
}

/** Makes the mounts with the content that a container starts with. Mounts of an earlier start are removed. */
export async function makeMemoryMounts(spec: ContainerSpec, paths: ContainerPaths): Promise<void> {
  await dropMemoryMounts(paths);
  const root = rootIdOf(spec);
  for (const { destination, folder, name, options, sizeBytes } of memoryTreesOf(spec, paths)) {
    const isGuestsRun = isGuest(spec) && destination === "/run";
    const usual =
      isGuestsRun || ["/dev", BOUND_FILES, ...secretFolders(spec.secrets)].includes(destination)
        ? 0o755
        : 0o1777;
    const { gid = 0, mode = usual, uid = 0 } = tmpfsAt(spec, destination) ?? {};
    const flags = flagsOf(options);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    mount(
      `godwit-${name}`,
      folder,
      "tmpfs",
      flags,
      `mode=${mode.toString(8)},size=${sizeBytes},uid=${root + uid},gid=${root + gid}`,
    );
  }
  fillDev(spec, paths.dev);
}

function fillDev(spec: ContainerSpec, dev: string): void {
  const umask = process.umask(0);
  try {
    const asked = devicesOf(spec).map(
      ({ major, minor, path }) => [path.slice("/dev/".length), major, minor] as const,
    );
    for (const [name, major, minor] of [...DEVICES, ...asked]) {
      mkdirSync(dirname(`${dev}/${name}`), { recursive: true, mode: 0o755 });
      makeNode(Buffer.from(`${dev}/${name}`), constants.S_IFCHR | 0o666, BigInt(major * 256 + minor));
    }
  } finally {
    process.umask(umask);
  }
  for (const [name, target] of LINKS) symlinkSync(target, `${dev}/${name}`);
  for (const name of MOUNT_POINTS) mkdirSync(`${dev}/${name}`, { mode: 0o755 });
  // Copy tini, so that it moves with the container: another host may have another version.
  if (spec.sandbox?.init === true)
    copyFileSync(findProgram("tini-static"), `${dev}/${basename(INIT_PROGRAM)}`);
  if (hasRelay(spec.sandbox)) {
    const relay = findOwnProgram("relay");
    if (relay === undefined)
      throw new GodwitError("refused", "agent/c/relay is not built here; run deploy/setup.sh");
    copyFileSync(relay, `${dev}/${basename(RELAY_PROGRAM)}`);
  }
  const root = rootIdOf(spec);
  for (const name of readdirSync(dev)) lchownSync(`${dev}/${name}`, root, root);
}

export async function dropMemoryMounts({ dev, shm, tmpfs }: ContainerPaths): Promise<void> {
  await attemptAll([tmpfs, shm, dev].map((folder) => () => unmountBelow(folder)));
}

const isMounted = ({ folder }: MemoryMount): boolean => hasOwnFileSystem(folder);

const resize = ({ folder, options }: MemoryMount, bytes: number): void =>
  mount("none", folder, null, MountFlag.remount + flagsOf(options), `size=${bytes}`);

/** Resizes the mounts to match the spec. A mount that already holds more than that keeps its size. */
export function fitMemoryMounts(spec: ContainerSpec, paths: ContainerPaths): void {
  for (const one of memoryMountsOf(spec, paths).filter(isMounted)) {
    const { bfree, blocks, bsize } = statfsSync(one.folder);
    const wanted = Math.ceil(one.sizeBytes / bsize);
    if (blocks !== wanted && blocks - bfree <= wanted) resize(one, one.sizeBytes);
  }
}

/**
 * Creates the mounts for an incoming container, unless all exist, as they do after a crash, with the received content.
 * Until `fitMemoryMounts`, they are large enough for data that was written before the memory limit was lowered.
 */
export async function keepMemoryMounts(spec: ContainerSpec, paths: ContainerPaths): Promise<void> {
  const mounts = memoryTreesOf(spec, paths);
  if (mounts.every(isMounted)) return;
  await makeMemoryMounts(spec, paths);
  const limitBytes = spec.limits?.memoryBytes ?? 0;
  for (const one of mounts)
    if (one.sizeBytes === defaultBytes(limitBytes) && one.sizeBytes < limitBytes) resize(one, limitBytes);
}
