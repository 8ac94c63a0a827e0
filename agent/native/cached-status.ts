/** Reads the status of a file without asking its file system, which may be shared storage that hangs. */

import { constants } from "node:fs";

import koffi from "koffi";

import { deviceNumber } from "./files.ts";
import { AT_FDCWD, AT_SYMLINK_NOFOLLOW } from "../../shared/linux/kernel-constants.ts";

const statx = koffi
  .load("libc.so.6")
  .func("int statx(int folder, const char *path, int flags, unsigned int mask, void *status)");

const AT_STATX_DONT_SYNC = 0x4000;
const STATX_BASIC_STATS = 0x7ff;
/** Offsets in struct statx, and its size. */
const At = { nlink: 16, mode: 28, ino: 32, size: 40, blocks: 48, ctime: 96, rdev: 128, dev: 136, end: 256 };
const status = Buffer.allocUnsafeSlow(At.end);

const KINDS = {
  [constants.S_IFREG]: "file",
  [constants.S_IFIFO]: "fifo",
  [constants.S_IFSOCK]: "socket",
  [constants.S_IFDIR]: "folder",
  [constants.S_IFCHR]: "character-device",
  [constants.S_IFBLK]: "block-device",
} as const;

export interface CachedStatus {
  readonly kind: (typeof KINDS)[number] | "other";
  readonly dev: number;
  readonly ino: bigint;
  readonly nlink: number;
  readonly size: number;
  readonly blocks: number;
  /** Rounded down to seconds. */
  readonly ctimeMs: number;
  readonly rdev: { readonly major: number; readonly minor: number };
}

/**
 * Returns what the kernel knows of a file, or undefined if the path leads nowhere. Use it for whatever a container
 * has open, and for mount points. The path must not lead through folders on shared storage.
 */
export function statOf(path: string, { follows = true } = {}): CachedStatus | undefined {
  const flags = AT_STATX_DONT_SYNC | (follows ? 0 : AT_SYMLINK_NOFOLLOW);
  if (statx(AT_FDCWD, path, flags, STATX_BASIC_STATS, status) !== 0) return undefined;
  return {
    kind: KINDS[status.readUInt16LE(At.mode) & constants.S_IFMT] ?? "other",
    dev: Number(deviceNumber(status.readUInt32LE(At.dev), status.readUInt32LE(At.dev + 4))),
    ino: status.readBigUInt64LE(At.ino),
    nlink: status.readUInt32LE(At.nlink),
    size: Number(status.readBigUInt64LE(At.size)),
    blocks: Number(status.readBigUInt64LE(At.blocks)),
    ctimeMs: Number(status.readBigInt64LE(At.ctime)) * 1_000,
    rdev: { major: status.readUInt32LE(At.rdev), minor: status.readUInt32LE(At.rdev + 4) },
  };
}
