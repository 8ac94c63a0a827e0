/** Reads the superblock of a file system in a file. */

import { closeSync, openSync, readSync } from "node:fs";

import type { FileSystem } from "../../proto/contract/volumes.ts";

/** Offsets in struct xfs_dsb. The features are sb_features_ro_compat and sb_features_incompat. */
const At = {
  blockBytes: 4,
  logStart: 48,
  groupBlocks: 84,
  logBlocks: 96,
  sectorBytes: 102,
  groupBits: 124,
  features: 212,
  end: 220,
};

interface Xfs {
  readonly features: Buffer;
  readonly sectorBytes: number;
  /** Where the log lies in the file, in bytes. */
  readonly log: { readonly offset: number; readonly length: number };
}

/** Undefined means that it is no XFS. */
export function xfsOf(image: string): Xfs | undefined {
  using opened = new DisposableStack();
  const head = Buffer.alloc(At.end);
  readSync(opened.adopt(openSync(image, "r"), closeSync), head);
  if (head.toString("latin1", 0, 4) !== "XFSB") return undefined;
  const blockBytes = head.readUInt32BE(At.blockBytes);
  // The number of a block has that of its allocation group in its upper bits.
  const [start, span] = [Number(head.readBigUInt64BE(At.logStart)), 2 ** head.readUInt8(At.groupBits)];
  const block = Math.floor(start / span) * head.readUInt32BE(At.groupBlocks) + (start % span);
  return {
    features: head.subarray(At.features),
    sectorBytes: head.readUInt16BE(At.sectorBytes),
    log: { offset: block * blockBytes, length: head.readUInt32BE(At.logBlocks) * blockBytes },
  };
}

export const fileSystemOf = (image: string): FileSystem => (xfsOf(image) === undefined ? "btrfs" : "xfs");
