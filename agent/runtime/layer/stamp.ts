/** Tells by their metadata whether files have changed. */

import type { BigIntStats } from "node:fs";
import { getHeapStatistics } from "node:v8";

import { GodwitError } from "../../../shared/error.ts";
import { splitDeviceNumber } from "../../native/files.ts";

export type EntryKind =
  "file" | "directory" | "symlink" | "fifo" | "socket" | "character" | "block" | "whiteout";

/** Metadata that distinguishes two states of a path without reading the file. */
export interface EntryStamp {
  readonly kind: EntryKind;
  readonly inode: bigint;
  readonly sizeBytes: number;
  readonly mtimeNs: bigint;
  readonly ctimeNs: bigint;
  /** Permissions, including the setuid, setgid and sticky bits. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /**
   * False if the entry changed so recently that a further change may get the same timestamp: the kernel's clock for
   * files ticks every 1 to 10 ms. Such a stamp does not prove that the entry is unchanged.
   */
  readonly settled: boolean;
}

/** Stamps by path (see paths.ts), parents before children. */
export type LayerManifest = ReadonlyMap<string, EntryStamp>;

/** Memory for each file. Copying a layer keeps an indexed manifest, and may compare it with another. */
const BYTES_A_FILE = 600;
/** Each path is stored in both manifests, in the index and in the list of changes. */
const COPIES_OF_A_PATH = 4;
/**
 * The manifests of a layer may take half of the agent's heap: if it were full, the
 * agent would end, and the moves of other containers with it.
 */
const MAX_BYTES = getHeapStatistics().heap_size_limit / 2;

/**
 * Checks the size of a manifest. Call this as it grows.
 * @param pathBytes the length of all paths, each of which may take several times as much memory as the rest of its entry
 * @throws GodwitError `refused` when the container has too many files
 */
export function checkSize(files: number, pathBytes: number): void {
  if (Math.max(files * BYTES_A_FILE, pathBytes * COPIES_OF_A_PATH) > MAX_BYTES)
    throw new GodwitError(
      "refused",
      "the container has written too many files for this host to track; delete some",
    );
}

const SETTLED_AFTER_NS = 50_000_000n;

export const isSettled = (ctimeNs: bigint, nowMs: number): boolean =>
  ctimeNs < BigInt(Math.floor(nowMs)) * 1_000_000n - SETTLED_AFTER_NS;

function kindOf(stats: BigIntStats): EntryKind {
  if (stats.isFile()) return "file";
  if (stats.isDirectory()) return "directory";
  if (stats.isSymbolicLink()) return "symlink";
  if (stats.isFIFO()) return "fifo";
  if (stats.isSocket()) return "socket";
  if (stats.isBlockDevice()) return "block";
  const { major, minor } = splitDeviceNumber(stats.rdev);
  // Overlayfs marks a deleted lower file with a character device 0/0.
  return major === 0 && minor === 0 ? "whiteout" : "character";
}

/** Returns the stamp of an entry. `nowMs` is the wall clock just before `stats` were taken. */
export function stampOf(stats: BigIntStats, nowMs: number): EntryStamp {
  const kind = kindOf(stats);
  if (kind === "whiteout") {
    // Overlayfs makes all whiteouts hard links of one inode, whose times change with each of them.
    return {
      kind,
      inode: 0n,
      sizeBytes: 0,
      mtimeNs: 0n,
      ctimeNs: 0n,
      mode: 0,
      uid: 0,
      gid: 0,
      settled: true,
    };
  }
  return {
    kind,
    inode: stats.ino,
    sizeBytes: Number(stats.size),
    mtimeNs: stats.mtimeNs,
    ctimeNs: stats.ctimeNs,
    mode: Number(stats.mode & 0o7777n),
    uid: Number(stats.uid),
    gid: Number(stats.gid),
    settled: isSettled(stats.ctimeNs, nowMs),
  };
}
