/** Writes the file from which CRIU learns the paths of files that inotify watches. */

import { writeFileSync } from "node:fs";

import { splitDeviceNumber } from "../../native/files.ts";
import { messageOf } from "./edited-message.ts";
import { imageOf, SERVICE_MAGIC } from "./image-entries.ts";

const CACHE_MAGIC = 0x57004059;
/** CRIU looks for this file in the folder that a dump goes to. Nothing else needs it. */
export const WATCHED_FILES = "irmap-cache";

export interface WatchedFile {
  /** "device:inode" in decimal, as stat(2) reports them. */
  readonly file: string;
  /** Path inside the container. */
  readonly path: string;
}

/**
 * Tells CRIU by which paths watched files can be opened, because the file handles of an overlay cannot be. A
 * file holds any number of paths; a request to CRIU has room for only about a thousand.
 */
export function noteWatchedFiles(imagesDir: string, files: readonly WatchedFile[]): void {
  if (files.length === 0) return;
  const image = imageOf(CACHE_MAGIC, files.map(entryOf), SERVICE_MAGIC);
  writeFileSync(`${imagesDir}/${WATCHED_FILES}`, image, { mode: 0o600 });
}

/**
 * Encodes an irmap_cache_entry: 1 the kernel's internal device number, 2 inode, 3 path (CRIU's
 * images/fh.proto).
 */
function entryOf({ file, path }: WatchedFile): Uint8Array {
  const [device = "", inode = ""] = file.split(":");
  const { major, minor } = splitDeviceNumber(BigInt(device));
  return messageOf({ 1: ((major << 20) | minor) >>> 0, 2: BigInt(inode), 3: path });
}
