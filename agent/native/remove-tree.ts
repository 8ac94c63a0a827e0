/** Deletes folders that may have mounts below them. */

import { lstatSync, readdirSync, rmdirSync, unlinkSync } from "node:fs";
import { rmdir } from "node:fs/promises";

import { GodwitError } from "../../shared/error.ts";
import { mountPointsBelow } from "../../shared/linux/mountinfo.ts";
import { tryDetachMount } from "../../shared/linux/process.ts";
import { isShutDown } from "../../shared/linux/read-only.ts";
import { inBackground } from "../../shared/programs/background.ts";
import { runTool } from "./run-tool.ts";

/** Deleting a tree of up to this size blocks the agent for less time than starting rm. */
const SMALL = { entries: 64, bytes: 256 * 1024 };

const isMissing = (folder: string): boolean =>
  !isShutDown(folder) && lstatSync(folder, { throwIfNoEntry: false }) === undefined;

/**
 * Unmounts everything at or below `folder`. A busy mount is detached and disappears when its last user does.
 */
export async function unmountBelow(folder: string): Promise<void> {
  // Avoid reading the mount table, which grows with each container of the host.
  if (isMissing(folder)) return;
  for (let round = 0; round < 10; round += 1) {
    const mounts = await mountPointsBelow(folder);
    if (mounts.length === 0) return;
    for (const mount of mounts) await tryDetachMount(mount);
  }
  throw new GodwitError("internal", `mounts below ${folder} cannot be unmounted`);
}

/**
 * Deletes a folder and everything in it, but never what is mounted there. All mounts below it are unmounted
 * first, and rm stays on one file system: a restore that was killed half-way can leave the host's root
 * mounted below.
 * @param isUrgent false gives the removal a low priority, and hours for a tree of any size
 * @param isAbandoned no process can change the tree any more, so a small one is deleted by its paths, without rm
 */
export async function unmountAndRemove(
  folder: string,
  { isAbandoned = false, isUrgent = true } = {},
): Promise<void> {
  if (isMissing(folder)) return;
  // Many folders are empty once unmounted, and then need neither the mount table nor rm.
  await tryDetachMount(folder);
  try {
    await rmdir(folder);
  } catch {
    await unmountBelow(folder);
    if (isAbandoned && removeIfSmall(folder)) return;
    const rm = ["rm", ["-rf", "--one-file-system", "--", folder]] as const;
    await (isUrgent
      ? runTool(...rm, { timeoutMs: 300_000 })
      : runTool(...inBackground(...rm), { timeoutMs: 6 * 3_600_000 }));
  }
}

/** Returns false if the tree is large, reaches another file system, or could not be deleted whole. */
function removeIfSmall(folder: string): boolean {
  try {
    const { dev } = lstatSync(folder);
    const paths = [folder];
    const folders = new Set<string>();
    let bytes = 0;
    for (const path of paths) {
      const stats = lstatSync(path);
      if (stats.dev !== dev || (bytes += stats.size) > SMALL.bytes) return false;
      if (!stats.isDirectory()) continue;
      folders.add(path);
      if (paths.push(...readdirSync(path).map((name) => `${path}/${name}`)) > SMALL.entries) return false;
    }
    for (const path of paths.toReversed()) (folders.has(path) ? rmdirSync : unlinkSync)(path);
    return true;
  } catch {
    // rm copes with any name, and reports what else is wrong.
    return false;
  }
}
