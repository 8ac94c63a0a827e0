/** Deletes folders that may have mounts below them. */

import { lstatSync } from "node:fs";
import { rmdir } from "node:fs/promises";

import { GodwitError } from "../../shared/error.ts";
import { mountPointsBelow } from "../../shared/linux/mountinfo.ts";
import { tryDetachMount } from "../../shared/linux/process.ts";
import { isShutDown } from "../../shared/linux/read-only.ts";
import { inBackground } from "../../shared/programs/background.ts";
import { runTool } from "./run-tool.ts";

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
 */
export async function unmountAndRemove(folder: string, { isUrgent = true } = {}): Promise<void> {
  if (isMissing(folder)) return;
  await unmountBelow(folder);
  const rm = ["rm", ["-rf", "--one-file-system", "--", folder]] as const;
  // Many folders are empty once unmounted, so try rmdir before starting rm.
  await rmdir(folder).catch(() =>
    isUrgent
      ? runTool(...rm, { timeoutMs: 300_000 })
      : runTool(...inBackground(...rm), { timeoutMs: 6 * 3_600_000 }),
  );
}
