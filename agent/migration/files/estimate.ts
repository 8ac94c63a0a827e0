/** Measures a container's files for the forecast of its move, by the rules that the copy follows. */

import { realpathSync, statSync } from "node:fs";

import type { Amounts } from "../../model/forecast.ts";
import { sizeOfFile } from "../../native/folder-status.ts";
import { Journal } from "../../runtime/layer/journal.ts";
import { walkLayer } from "../../runtime/layer/scan.ts";
import type { Writers } from "../../runtime/layer/writers.ts";
import { WATCHED_FROM_BYTES, WrittenBlocks } from "../../runtime/layer/written-blocks.ts";
import { FileSample } from "../forecast/file-sample.ts";
import { OpenInTree } from "./open-in-tree.ts";
import type { Tree } from "./tree-copy.ts";

/** A file is copied before it is hashed, which takes this much longer than hashing mapped memory. */
const READ_FACTOR = 2;
/** A volume may have millions of files, so the estimate extrapolates from this many. */
const SURVEYED_FILES = 10_000;
/** A file system needs about this much for each file, besides its content. */
const INODE_BYTES = 1024;

export async function estimateTree(tree: Tree, writers: Writers, signal: AbortSignal): Promise<Amounts> {
  const { folder, isInMemory = false } = tree;
  const hasJournal = await Journal.isAvailable(folder, !isInMemory);
  const open = new OpenInTree(tree, statSync(folder).dev, writers);
  const sample = new FileSample();
  let [files, comparedBytes, watchableBytes] = [0, 0, 0];
  // The copy waits for this estimate, so files are counted while their folder is listed, without building a stamp for each.
  const countFile = (path: string, parent: number, name: string): boolean => {
    const file = sizeOfFile(parent, name);
    if (file === undefined) return false;
    files += 1;
    sample.note(parent, name, file.heldBytes);
    if (!open.isUnsteady(path, file.inode) && (hasJournal || !isInMemory)) return true;
    comparedBytes += file.heldBytes;
    if (!isInMemory && file.sizeBytes >= WATCHED_FROM_BYTES) watchableBytes += file.heldBytes;
    return true;
  };
  for await (const _ of walkLayer(Buffer.from(folder), signal, countFile)) files += 1;
  if (watchableBytes > 0 && (await WrittenBlocks.isAvailable(folder))) comparedBytes -= watchableBytes;
  return {
    files,
    filesystemBytes: sample.bytes,
    compressedFileBytes: sample.bytes * (await sample.share()),
    scannedFiles: hasJournal ? 0 : files,
    hashedBytes: READ_FACTOR * comparedBytes,
  };
}

/** Estimates the number of a volume's files. */
export async function filesInVolume(folder: string, usedBytes: number, signal: AbortSignal): Promise<number> {
  let [files, bytes] = [0, 0];
  const countFile = (_: string, parent: number, name: string): boolean => {
    if (files >= SURVEYED_FILES) return true;
    const file = sizeOfFile(parent, name);
    if (file === undefined) return false;
    files += 1;
    bytes += file.heldBytes;
    return true;
  };
  for await (const _ of walkLayer(realpathSync(folder, "buffer"), signal, countFile))
    if ((files += 1) >= SURVEYED_FILES)
      return Math.round(files * Math.max(1, usedBytes / (bytes + files * INODE_BYTES)));
  return files;
}
