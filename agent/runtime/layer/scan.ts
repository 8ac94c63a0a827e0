/** Lists the files of a layer without reading them. */

import {
  closeSync,
  constants,
  lstatSync,
  openSync,
  opendirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  type BigIntStats,
} from "node:fs";
import { setImmediate } from "node:timers/promises";

import { BLOCK_BYTES } from "../../native/files.ts";
import { hasStatus } from "../../native/folder-status.ts";
import { GodwitError } from "../../../shared/error.ts";
import { ROOT_PATH, atPath } from "./paths.ts";
import { checkSize, stampOf, type EntryStamp, type LayerManifest } from "./stamp.ts";

/**
 * Number of files to look at before the event loop gets a turn. The calls are synchronous because they take a
 * tenth of the time of asynchronous ones, and the container may be frozen meanwhile.
 */
export const FILES_PER_TURN = 256;

/**
 * Size from which a folder is read in pieces of PIECE names. A container can have millions of names in one
 * folder, which take seconds to read. Smaller folders are read at once, because reading in pieces takes three
 * times as long for each folder.
 */
const LONG_FOLDER_BYTES = 65_536n;
const PIECE = 1_024;

/** A message about a path that is too long shows this many bytes of its end. */
const SHOWN_BYTES = 80;

const isGone = (error: unknown): boolean => {
  const code = (error as NodeJS.ErrnoException).code;
  return code === "ENOENT" || code === "ENOTDIR" || code === "ELOOP";
};

/**
 * Returns whether the opened file is at the path `full`. This detects a symlink race: a running container may replace a
 * folder with a symlink while its files are read, so that the opened file is not its own, and may be the host's.
 */
function isAt(descriptor: number, full: Buffer): boolean {
  return readlinkSync(`/proc/self/fd/${descriptor}`, "buffer").equals(full);
}

/**
 * Returns undefined when there is nothing at the path (any more). Does not follow a symbolic link.
 *
 * @throws GodwitError `refused` when the path is longer than the 4,095 bytes that the kernel accepts.
 * Programs can make such paths by changing from folder to folder.
 */
export function statEntry(path: Buffer): BigIntStats | undefined {
  try {
    return lstatSync(path, { bigint: true });
  } catch (error) {
    if (isGone(error)) return undefined;
    if ((error as NodeJS.ErrnoException).code !== "ENAMETOOLONG") throw error;
    const end = path.subarray(-SHOWN_BYTES).toString();
    throw new GodwitError(
      "refused",
      `cannot copy a path longer than 4,095 bytes (…${end}); nest its folders less deeply or delete them`,
    );
  }
}

/** Returns a descriptor, or undefined if the folder is gone or something else is in its place. */
export function openFolder(path: Buffer): number | undefined {
  using undo = new DisposableStack();
  try {
    const flags = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;
    const descriptor = undo.adopt(openSync(path, flags), closeSync);
    if (!isAt(descriptor, path)) return undefined;
    undo.move();
    return descriptor;
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/**
 * Returns the names as byte strings, in no order. There are none if the folder is gone or something else is
 * in its place.
 *
 * @param isWanted chooses among the names; it gets the open folder too
 */
export async function listFolder(
  path: Buffer,
  sizeBytes: bigint,
  isWanted?: (folder: number, name: string) => boolean,
): Promise<string[]> {
  const descriptor = openFolder(path);
  if (descriptor === undefined) return [];
  try {
    const opened = `/proc/self/fd/${descriptor}`;
    const names =
      sizeBytes < LONG_FOLDER_BYTES ? readdirSync(opened, { encoding: "latin1" }) : await listLong(opened);
    if (isWanted === undefined) return names;
    const wanted: string[] = [];
    for (const [at, name] of names.entries()) {
      if (at % PIECE === PIECE - 1) await setImmediate();
      if (isWanted(descriptor, name)) wanted.push(name);
    }
    return wanted;
  } catch (error) {
    if (isGone(error)) return [];
    throw error;
  } finally {
    closeSync(descriptor);
  }
}

async function listLong(path: string): Promise<string[]> {
  const names: string[] = [];
  let nameBytes = 0;
  using folder = opendirSync(path, { encoding: "latin1", bufferSize: PIECE });
  try {
    for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) {
      checkSize(0, (nameBytes += entry.name.length));
      if (names.push(entry.name) % PIECE === 0) await setImmediate();
    }
  } catch (error) {
    if (error instanceof GodwitError) throw error;
    // If a file system does not tell the types of its entries (XFS with ftype=0), Node.js looks at each by a
    // path that may be wrong.
    return readdirSync(path, { encoding: "latin1" });
  }
  return names;
}

/**
 * Yields every path below `root`, the root first and parents before children. What vanishes meanwhile is left
 * out. `heldBytes` is the size of a file's data without its holes.
 *
 * @param isSkipped leaves out an entry, and all below it; it gets the entry's open folder and its name too
 * @param start the path at which to begin instead of the root; its parents must be folders
 */
export async function* walkLayer(
  root: Buffer,
  signal: AbortSignal,
  isSkipped?: (path: string, folder: number, name: string) => boolean,
  start = ROOT_PATH,
): AsyncGenerator<{ path: string; stamp: EntryStamp; heldBytes: number }, void, undefined> {
  const pending = [start];
  for (let path = pending.pop(), visited = 0; path !== undefined; path = pending.pop()) {
    if (++visited >= FILES_PER_TURN) {
      visited = 0;
      await setImmediate();
      signal.throwIfAborted();
    }
    const full = atPath(root, path);
    const nowMs = Date.now();
    const stats = statEntry(full);
    if (stats === undefined) {
      if (path === ROOT_PATH)
        throw Object.assign(new Error(`ENOENT: no layer at ${root.toString()}`), { code: "ENOENT" });
      continue;
    }
    const stamp = stampOf(stats, nowMs);
    const heldBytes =
      stamp.kind === "file" ? Math.min(stamp.sizeBytes, Number(stats.blocks) * BLOCK_BYTES) : 0;
    yield { path, stamp, heldBytes };
    if (stamp.kind !== "directory") continue;
    const prefix = path === ROOT_PATH ? "" : `${path}/`;
    const isWanted = (folder: number, name: string): boolean => {
      if (++visited % PIECE === 0) signal.throwIfAborted();
      return isSkipped?.(prefix + name, folder, name) !== true;
    };
    for (const name of await listFolder(full, stats.size, isWanted)) pending.push(prefix + name);
    checkSize(pending.length, 0);
  }
}

/**
 * Returns the state of a layer (an overlayfs upperdir) for compareLayers. No file is read.
 *
 * @param known Earlier stamps. Confirming one is faster than making it, and gives the same result.
 */
export async function scanLayer(
  upperDir: string,
  signal: AbortSignal,
  known?: LayerManifest,
): Promise<LayerManifest> {
  const manifest = new Map<string, EntryStamp>();
  await scanInto(manifest, realpathSync(upperDir, "buffer"), ROOT_PATH, signal, known);
  return manifest;
}

/** Adds the entry at `start`, and all below it, to a manifest. */
export async function scanInto(
  manifest: Map<string, EntryStamp>,
  root: Buffer,
  start: string,
  signal: AbortSignal,
  known?: LayerManifest,
): Promise<void> {
  signal.throwIfAborted();
  let pathBytes = 0;
  const note = (path: string, stamp: EntryStamp): void =>
    checkSize(manifest.set(path, stamp).size, (pathBytes += path.length));
  const confirm = (path: string, folder: number, name: string): boolean => {
    const stamp = known?.get(path);
    // A folder's status says nothing about the files in it. A change of owner or mode shows in the ctime.
    if (stamp?.settled !== true || stamp.kind === "directory" || !hasStatus(folder, name, stamp))
      return false;
    note(path, stamp);
    return true;
  };
  for await (const { path, stamp } of walkLayer(root, signal, confirm, start)) note(path, stamp);
}
