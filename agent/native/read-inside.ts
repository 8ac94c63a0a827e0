/**
 * Opens files of a container safely. No other code may open what a container can replace by links, pipes or
 * devices. A path through /proc/PID/root would follow the container's links to files of the host, and would
 * block on its pipes.
 */

import {
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  lchownSync,
  mkdirSync,
  openSync,
  type PathLike,
  readSync,
  statfsSync,
  writeFileSync,
} from "node:fs";

import { statOf } from "./cached-status.ts";
import { readAndClose, readText } from "../../shared/linux/proc.ts";
import { syscall } from "../../shared/linux/system-call.ts";
import { O_PATH } from "../../shared/linux/kernel-constants.ts";
import { GodwitError } from "../../shared/error.ts";

/** The number of this system call is the same on every architecture. */
const SYS_OPENAT2 = 437;
const RESOLVE_NO_XDEV = 0x01n;
const RESOLVE_NO_MAGICLINKS = 0x02n;
const RESOLVE_NO_SYMLINKS = 0x04n;
const RESOLVE_BENEATH = 0x08n;
const RESOLVE_IN_ROOT = 0x10n;
const ON_ITS_DISK = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS | RESOLVE_NO_XDEV;
/** Type of the /proc file system (linux/magic.h). */
const PROC_SUPER_MAGIC = 0x9fa0;
const MQUEUE_MAGIC = 0x1980_0202;

/**
 * Opens a regular file on which a container may hold a lease (F_SETLEASE). A plain open would wait 45 s for that.
 * @throws GodwitError `unavailable` if it does; the kernel has then asked it to give the lease up
 */
export function openAtOnce(path: PathLike, flags = constants.O_RDONLY): number {
  try {
    return openSync(path, flags | constants.O_NONBLOCK);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "EAGAIN") throw cause;
    throw new GodwitError(
      "unavailable",
      "a process holds a lease on one of the container's files; try again",
      { cause },
    );
  }
}

/** Opens an entry of an open folder only if it is a regular file, because merely opening a device can have an effect. */
export function openRegular(entry: Buffer, flags?: number): number | undefined {
  using opened = new DisposableStack();
  const found = opened.adopt(openSync(entry, O_PATH | constants.O_NOFOLLOW), closeSync);
  return fstatSync(found).isFile() ? openAtOnce(pathOf(found), flags) : undefined;
}

/**
 * Reads a small file of a container, which may replace it by anything else at any moment. Links are resolved
 * as the container sees them, never to a file of the host. Only a regular file on the container's own disk is
 * opened at all, so that no pipe or device can block the caller. Returns undefined when there is no such
 * file, or when it is longer than `mostBytes`.
 */
export function readInside(root: string, path: string, mostBytes: number): Buffer | undefined {
  const found = locate(root, path, ON_ITS_DISK);
  if (found === undefined) return undefined;
  using opened = new DisposableStack();
  if (!fstatSync(opened.adopt(found, closeSync)).isFile()) return undefined;
  const file = opened.adopt(openAtOnce(pathOf(found)), closeSync);
  const content = Buffer.allocUnsafe(mostBytes + 1);
  let length = 0;
  for (let read = -1; read !== 0 && length <= mostBytes; length += read)
    read = readSync(file, content, length, content.length - length, null);
  return length > mostBytes ? undefined : content.subarray(0, length);
}

/**
 * Returns whether a process's open file is a regular one with data on a disk or in memory, which rules out those of
 * /proc and /sys. A file with a lease is left alone, because opening it would break the lease.
 */
export function isSafeToRead(
  pid: number,
  descriptor: number,
  path = `/proc/${pid}/fd/${descriptor}`,
): boolean {
  const status = statOf(path);
  if (status?.kind !== "file" || status.blocks === 0) return false;
  return !readText(`/proc/${pid}/fdinfo/${descriptor}`).includes(" LEASE ");
}

/** Reads the first bytes of a file that a process has open. Returns undefined unless that is safe. */
export function readStartOfOpenFile(pid: number, descriptor: number, bytes: number): Buffer | undefined {
  using opened = new DisposableStack();
  try {
    const found = opened.adopt(openSync(`/proc/${pid}/fd/${descriptor}`, O_PATH), closeSync);
    if (!isSafeToRead(pid, descriptor, pathOf(found))) return undefined;
    const flags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOATIME;
    const start = Buffer.allocUnsafe(bytes);
    return start.subarray(0, readSync(opened.adopt(openSync(pathOf(found), flags), closeSync), start));
  } catch {
    return undefined; // the process has closed it
  }
}

/**
 * Writes a small file of a container unless it has content already. Links are resolved as in `readInside`. A
 * missing file is made, and its folder too, but not in place of a link that leads nowhere.
 *
 * @param parent folder directly below the container's root, such as /etc
 * @param owner user and group of what is made, by the host's ids
 * @param replaces whether a file with content is written, too
 */
export function fillInside(
  root: string,
  parent: string,
  name: string,
  content: string,
  { owner = 0, replaces = false } = {},
): void {
  const found = locate(root, `${parent}/${name}`, ON_ITS_DISK);
  if (found !== undefined) {
    using opened = new DisposableStack();
    const status = fstatSync(opened.adopt(found, closeSync));
    if (status.isFile() && (replaces || status.size === 0)) writeFileSync(pathOf(found), content);
    return;
  }
  unlessThere(() => {
    mkdirSync(`${root}${parent}`);
    lchownSync(`${root}${parent}`, owner, owner);
  });
  using folder = folderInside(root, parent);
  if (folder === undefined) return;
  unlessThere(() => {
    // "wx" neither follows a link nor opens anything that exists.
    using opened = new DisposableStack();
    const file = opened.adopt(openSync(`${folder.path}/${name}`, "wx"), closeSync);
    writeFileSync(file, content);
    fchmodSync(file, 0o644);
    fchownSync(file, owner, owner);
  });
}

function unlessThere(make: () => void): void {
  try {
    make();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}

/** An open folder. Its path leads to the same folder until this is disposed of. */
export interface FolderInside extends Disposable {
  readonly path: string;
  readonly descriptor: number;
}

/** Opens a folder on the container's own disk. Returns undefined when there is none. */
export const folderInside = (root: string, path: string): FolderInside | undefined =>
  held(locate(root, path, ON_ITS_DISK), (folder) => fstatSync(folder).isDirectory());

/**
 * Opens the container's own /proc. Returns undefined when its first process has changed its root and has
 * something else there, or nothing.
 */
export const procInside = (root: string): FolderInside | undefined =>
  held(
    locate(root, "/proc", RESOLVE_IN_ROOT | RESOLVE_NO_SYMLINKS),
    (folder) => fstatSync(folder).isDirectory() && statfsSync(pathOf(folder)).type === PROC_SUPER_MAGIC,
  );

/** Reads a file below `procInside`. Returns "" if the container has mounted something over it, such as a pipe or a link. */
export function readOfProc(proc: FolderInside, path: string): string {
  const file = openBelow(proc.descriptor, path, constants.O_RDONLY, ON_ITS_DISK);
  return file === undefined ? "" : readAndClose(file);
}

/** Opens a folder in one of a container's mounts. Returns undefined when the path leads through a link. */
export const mountedInside = (root: string, path: string): FolderInside | undefined =>
  held(locate(root, path, RESOLVE_IN_ROOT | RESOLVE_NO_SYMLINKS), (folder) =>
    fstatSync(folder).isDirectory(),
  );

/** Opens a folder of a shared storage, also on a file system that is mounted below the storage's root. */
export const folderOfStorage = (root: string, path: string): FolderInside | undefined =>
  // The dot makes an automounter mount the folder.
  held(locate(root, `${path}/.`, RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS), () => true);

/** Opens a regular file or a folder of a volume. Returns undefined if there is none, or if a link leads out of the volume. */
export const entryOfVolume = (root: string, path: string): FolderInside | undefined =>
  held(locate(root, path, RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS | RESOLVE_NO_XDEV), (entry) => {
    const status = fstatSync(entry);
    return status.isFile() || status.isDirectory();
  });

/** Opens a container's folder of POSIX message queues. Returns undefined when something else is at that path. */
export const queuesInside = (root: string, path: string): FolderInside | undefined =>
  held(
    locate(root, path, RESOLVE_IN_ROOT | RESOLVE_NO_SYMLINKS),
    (folder) => statfsSync(pathOf(folder)).type === MQUEUE_MAGIC,
  );

const pathOf = (descriptor: number): string => `/proc/self/fd/${descriptor}`;

function held(folder: number | undefined, isWanted: (folder: number) => boolean): FolderInside | undefined {
  if (folder === undefined) return undefined;
  if (isWanted(folder))
    return { path: pathOf(folder), descriptor: folder, [Symbol.dispose]: () => closeSync(folder) };
  closeSync(folder);
  return undefined;
}

/**
 * Returns a descriptor that only identifies the file and does not open it (O_PATH), or undefined when there
 * is none.
 */
function locate(root: string, path: string, resolve: bigint): number | undefined {
  using opened = new DisposableStack();
  const folder = opened.adopt(openSync(root, O_PATH | constants.O_DIRECTORY), closeSync);
  return openBelow(folder, path, O_PATH, resolve);
}

function openBelow(folder: number, path: string, flags: number, resolve: bigint): number | undefined {
  // This is a struct open_how: flags, mode, resolve.
  const how = BigUint64Array.of(BigInt(flags), 0n, resolve);
  const found = Number(
    syscall(SYS_OPENAT2, "int", folder, "str", path, "void *", how, "size_t", how.byteLength),
  );
  return found < 0 ? undefined : found;
}
