/** Measures a container's files for the forecast of its move, by the rules that the copy follows. */

import { statSync } from "node:fs";

import type { Amounts } from "../../model/forecast.ts";
import { sizeOfFile } from "../../native/folder-status.ts";
import { Journal } from "../../runtime/layer/journal.ts";
import { walkLayer } from "../../runtime/layer/scan.ts";
import type { Writers } from "../../runtime/layer/writers.ts";
import { WATCHED_FROM_BYTES, WrittenBlocks } from "../../runtime/layer/written-blocks.ts";
import { OpenInTree } from "./open-in-tree.ts";
import type { Tree } from "./tree-copy.ts";

/** A file is copied before it is hashed, which takes this much longer than hashing mapped memory. */
const READ_FACTOR = 2;

export async function estimateTree(tree: Tree, writers: Writers, signal: AbortSignal): Promise<Amounts> {
  const { folder, isInMemory = false } = tree;
  const hasJournal = await Journal.isAvailable(folder, !isInMemory);
  const open = new OpenInTree(tree, statSync(folder).dev, writers);
  let [files, filesystemBytes, comparedBytes, watchableBytes] = [0, 0, 0, 0];
  // The copy waits for this, so files are counted while their folder is listed, which takes a fifth of the time.
  const countFile = (path: string, parent: number, name: string): boolean => {
    const file = sizeOfFile(parent, name);
    if (file === undefined) return false;
    files += 1;
    filesystemBytes += file.heldBytes;
    if (!open.isUnsteady(path, file.inode) && (hasJournal || !isInMemory)) return true;
    comparedBytes += file.heldBytes;
    if (!isInMemory && file.sizeBytes >= WATCHED_FROM_BYTES) watchableBytes += file.heldBytes;
    return true;
  };
  for await (const _ of walkLayer(Buffer.from(folder), signal, countFile)) files += 1;
  if (watchableBytes > 0 && (await WrittenBlocks.isAvailable(folder))) comparedBytes -= watchableBytes;
  return {
    files,
    filesystemBytes,
    scannedFiles: hasJournal ? 0 : files,
    hashedBytes: READ_FACTOR * comparedBytes,
  };
}
