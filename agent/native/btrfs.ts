/** The btrfs ioctls on subvolumes and files (linux/btrfs.h). They are called directly, because a move waits for them. */

import { closeSync, constants, openSync, statfsSync } from "node:fs";
import { basename, dirname } from "node:path";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { errorName, failed } from "../../shared/linux/errno.ts";
import { callOnThread } from "../../shared/linux/system-call.ts";

const ioctl = koffi
  .load("libc.so.6")
  .func("int ioctl(int descriptor, unsigned long request, _Inout_ void *data)");

const SNAP_CREATE_V2 = 0x5000_9417;
const SUBVOL_CREATE_V2 = 0x5000_9418;
const SNAP_DESTROY_V2 = 0x5000_943f;
const GET_SUBVOL_INFO = 0x81f8_943c;
const GET_SUBVOL_ROOTREF = 0xd000_943d;
const SET_RECEIVED_SUBVOL = 0xc0c8_9425;
const TREE_SEARCH = 0xd000_9411;
const SYNC = 0x9408;
const FIDEDUPERANGE = 0xc018_9436;
const ARGUMENT_BYTES = 4096;
/** Offsets in btrfs_ioctl_vol_args_v2, btrfs_ioctl_get_subvol_info_args and btrfs_ioctl_get_subvol_rootref_args. */
const Args = { source: 0, flags: 16, name: 56 } as const;
const Info = { id: 0, flags: 288, uuid: 296, changedIn: 344 } as const;
/** Offsets in file_dedupe_range with one file_dedupe_range_info (linux/fs.h). */
const Range = { from: 0, length: 8, count: 16, target: 24, to: 32, status: 48, end: 56 } as const;
/** Offsets in btrfs_ioctl_search_args. The last two are those of the mtime in its first result, a btrfs_inode_item. */
const Search = { inodes: 8, lastCommit: 48, types: 56, count: 64, seconds: 272, nanoseconds: 280 } as const;
const INODE_ITEM = 1;
const UUID_BYTES = 16;
const CHILD_COUNT = 4088;
const CREATE_READ_ONLY = 2n;
const IS_READ_ONLY = 1n;

const openFolder = (path: string): number =>
  openSync(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);

/** Returns the error number, or 0. These calls may wait for the disk, so they run on a thread of libuv's pool. */
async function call(descriptor: number, request: number, args: Buffer): Promise<number> {
  const { errno, result } = await callOnThread(ioctl, descriptor, request, args);
  return result >= 0 ? 0 : errno || -1;
}

async function change(request: number, path: string, source?: string, flags = 0n): Promise<void> {
  using opened = new DisposableStack();
  const open = (folder: string): number => opened.adopt(openFolder(folder), closeSync);
  const args = Buffer.alloc(ARGUMENT_BYTES);
  if (source !== undefined) args.writeBigInt64LE(BigInt(open(source)), Args.source);
  args.writeBigUInt64LE(flags, Args.flags);
  args.write(basename(path), Args.name);
  const errno = await call(open(dirname(path)), request, args);
  if (errno === 0) return;
  const name = errorName(errno);
  throw new GodwitError(name === "ENOSPC" ? "exhausted" : "internal", `btrfs subvolume ${path}: ${name}`);
}

export const createSubvolume = (path: string): Promise<void> => change(SUBVOL_CREATE_V2, path);

/**
 * Resolves when the snapshot is on the disk, with everything that was written before the call.
 * @throws GodwitError `exhausted` if the file system is full
 */
export const createSnapshot = (
  source: string,
  path: string,
  access: "read-only" | "writable",
): Promise<void> => change(SNAP_CREATE_V2, path, source, access === "read-only" ? CREATE_READ_ONLY : 0n);

/** Marks a writable subvolume as received, as if `btrfs receive` had made it as a copy of another one. */
export async function markReceived(path: string, { changedIn, uuid }: Subvolume): Promise<void> {
  using opened = new DisposableStack();
  const args = Buffer.alloc(ARGUMENT_BYTES);
  args.writeBigUInt64LE(changedIn, uuid.copy(args));
  const errno = await call(opened.adopt(openFolder(path), closeSync), SET_RECEIVED_SUBVOL, args);
  if (errno !== 0) throw new GodwitError("internal", `btrfs subvolume ${path}: ${errorName(errno)}`);
}

/** The kernel frees the subvolume's space in the background. */
export const deleteSubvolume = (path: string): Promise<void> => change(SNAP_DESTROY_V2, path);

/** Commits, and has the kernel begin to free deleted subvolumes. If that fails, it does so later by itself. */
export async function wakeCleaner(path: string): Promise<void> {
  using opened = new DisposableStack();
  await call(opened.adopt(openFolder(path), closeSync), SYNC, Buffer.alloc(ARGUMENT_BYTES));
}

/** Makes a range of `target` use the blocks of `source`. If their content differs, nothing happens. */
export async function shareRange(
  source: number,
  from: number,
  target: number,
  to: number,
  length: number,
): Promise<void> {
  const args = Buffer.alloc(Range.end);
  for (const [field, value] of Object.entries({ from, length, target, to, count: 1 }))
    args.writeBigUInt64LE(BigInt(value), Range[field as keyof typeof Range]);
  const errno = (await call(source, FIDEDUPERANGE, args)) || Math.max(0, -args.readInt32LE(Range.status));
  if (errno === 0) return;
  const name = errorName(errno);
  throw new GodwitError(name === "ENOSPC" ? "exhausted" : "internal", `cannot share equal blocks: ${name}`);
}

function ask(request: number, path: string, answer = Buffer.alloc(ARGUMENT_BYTES)): Buffer {
  using opened = new DisposableStack();
  // Linux 6.1 returns 1 for a success, too. A full list of children ends with an error.
  if (ioctl(opened.adopt(openFolder(path), closeSync), request, answer) < 0 && answer[CHILD_COUNT] === 0)
    throw failed(`btrfs subvolume ${path}`);
  return answer;
}

export const isBtrfs = (path: string): boolean => statfsSync(path).type === 0x9123_683e;

/** Returns the stored modification time of an inode in this folder's subvolume. It may lag until the next sync. */
export function storedModifiedNs(folder: string, inode: bigint): bigint {
  const args = Buffer.alloc(ARGUMENT_BYTES);
  for (const at of [Search.inodes, Search.inodes + 8]) args.writeBigUInt64LE(inode, at);
  for (const at of [Search.types, Search.types + 4]) args.writeUInt32LE(INODE_ITEM, at);
  args.writeBigInt64LE(-1n, Search.lastCommit);
  args.writeUInt32LE(1, Search.count);
  ask(TREE_SEARCH, folder, args);
  return args.readBigInt64LE(Search.seconds) * 10n ** 9n + BigInt(args.readUInt32LE(Search.nanoseconds));
}

export interface Subvolume {
  readonly id: bigint;
  readonly uuid: Buffer;
  readonly isReadOnly: boolean;
  /** Number of the last committed transaction that changed its files. A snapshot begins with that of its source. */
  readonly changedIn: bigint;
}

/** Describes the subvolume that a folder belongs to. */
export function subvolumeAt(path: string): Subvolume {
  const info = ask(GET_SUBVOL_INFO, path);
  return {
    id: info.readBigUInt64LE(Info.id),
    uuid: info.subarray(Info.uuid, Info.uuid + UUID_BYTES),
    isReadOnly: (info.readBigUInt64LE(Info.flags) & IS_READ_ONLY) !== 0n,
    changedIn: info.readBigUInt64LE(Info.changedIn),
  };
}

export const hasNestedSubvolumes = (path: string): boolean =>
  ask(GET_SUBVOL_ROOTREF, path)[CHILD_COUNT] !== 0;
