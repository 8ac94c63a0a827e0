/**
 * Removes trees without ever deleting through a mount.
 *
 * Deleting recursively as root can cost a host its root file system when a bind mount was left below the
 * path. So two independent conditions must hold: nothing is mounted at or below the path in this mount
 * namespace, and each folder is on the same device as the top one.
 */

import { type BigIntStats, rmdirSync, unlinkSync } from "node:fs";
import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { mountPointsBelow } from "../../../shared/linux/mountinfo.ts";
import { FILES_PER_TURN, listFolder, statEntry } from "./scan.ts";

/** @throws GodwitError `refused` when something is mounted at or below the path */
async function refuseMounted(path: Buffer): Promise<void> {
  const folder = path.toString();
  const [mounted] = await mountPointsBelow(folder);
  if (mounted !== undefined)
    throw new GodwitError("refused", `cannot remove '${folder}': '${mounted}' is mounted; unmount it first`);
}

/**
 * Removes a tree without following symbolic links or mounts. Does nothing when there is none. `path` must be
 * absolute and free of symbolic links.
 * @throws GodwitError `refused` before anything is removed, when something is mounted there
 */
export async function removeUnlessMounted(path: Buffer): Promise<void> {
  const stats = statEntry(path);
  if (stats === undefined) return;
  if (!stats.isDirectory()) {
    unlinkSync(path);
    return;
  }
  await refuseMounted(path);
  await removeFolder(path, stats, { removed: 0 });
}

async function removeFolder(
  path: Buffer,
  { dev, size }: BigIntStats,
  progress: { removed: number },
): Promise<void> {
  for (const name of await listFolder(path, size)) {
    // Synchronous calls are much faster. The event loop gets a turn after each batch.
    if (++progress.removed % FILES_PER_TURN === 0) await setImmediate();
    const child = Buffer.concat([path, Buffer.from(`/${name}`, "latin1")]);
    const stats = statEntry(child);
    if (stats === undefined) continue;
    if (!stats.isDirectory()) unlinkSync(child);
    else if (stats.dev === dev) await removeFolder(child, stats, progress);
    else
      throw new GodwitError("refused", `cannot remove '${child.toString()}': it is on another file system`);
  }
  rmdirSync(path);
}
