/** Compares two states of a layer. */

import { ROOT_PATH, parentPath } from "./paths.ts";
import type { EntryStamp, LayerManifest } from "./stamp.ts";

export interface LayerChange {
  /** New or different paths, parents before children. */
  readonly changed: string[];
  /** Removed paths: only the topmost one of a tree, and none that a changed entry replaces. */
  readonly deleted: string[];
}

/** Returns whether the stamps prove that an entry has not changed. */
export function isSame(before: EntryStamp, after: EntryStamp): boolean {
  return (
    before.settled &&
    before.kind === after.kind &&
    before.inode === after.inode &&
    before.ctimeNs === after.ctimeNs &&
    before.mtimeNs === after.mtimeNs &&
    before.sizeBytes === after.sizeBytes &&
    before.mode === after.mode &&
    before.uid === after.uid &&
    before.gid === after.gid
  );
}

/**
 * Returns these paths and all other names (hard links) of the same files. If a file were sent without them,
 * it would be separate from its other names in the copy.
 */
export function withOtherNames(paths: Iterable<string>, layer: LayerManifest): Set<string> {
  const all = new Set(paths);
  const inodes = new Set<bigint>();
  for (const path of all) {
    const stamp = layer.get(path);
    if (stamp !== undefined && stamp.kind !== "directory" && stamp.kind !== "whiteout")
      inodes.add(stamp.inode);
  }
  if (inodes.size > 0)
    for (const [path, { inode, kind }] of layer) if (kind !== "directory" && inodes.has(inode)) all.add(path);
  return all;
}

/** Returns what must be sent again to bring a copy from the state `before` to the state `after`. */
export function compareLayers(before: LayerManifest, after: LayerManifest): LayerChange {
  const changed: string[] = [];
  for (const [path, stamp] of after) {
    const earlier = before.get(path);
    if (earlier === undefined || !isSame(earlier, stamp)) changed.push(path);
  }
  const deleted: string[] = [];
  for (const path of before.keys()) {
    if (after.has(path) || path === ROOT_PATH) continue;
    const parent = parentPath(path);
    if (parent === ROOT_PATH || after.get(parent)?.kind === "directory") deleted.push(path);
  }
  return { changed, deleted };
}
