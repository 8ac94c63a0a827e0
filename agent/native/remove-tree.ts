/** Deletes folders that may have mounts below them. */

import { lstatSync } from "node:fs";

import { GodwitError } from "../../proto/contract/error.ts";
import { mustRun } from "./command.ts";
import { mountPointsBelow } from "./mountinfo.ts";
import { tryDetachMount } from "./process.ts";
import { isShutDown } from "./read-only.ts";

const isMissing = (folder: string): boolean =>
  !isShutDown(folder) && lstatSync(folder, { throwIfNoEntry: false }) === undefined;

/**
 * Unmounts everything at or below `folder`. A busy mount is detached and disappears when its last user does.
 */
export async function unmountBelow(folder: string): Promise<void> {
  // Reading the table of mounts takes longer with each container of the host.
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
 */
export async function unmountAndRemove(folder: string): Promise<void> {
  if (isMissing(folder)) return;
  await unmountBelow(folder);
  await mustRun("rm", ["-rf", "--one-file-system", "--", folder], { timeoutMs: 300_000 });
}
