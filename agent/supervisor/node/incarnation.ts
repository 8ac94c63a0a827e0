/** Identifies the machine behind a node name. */

import { randomBytes } from "node:crypto";

import { machineOf } from "../../../proto/contract/incarnation.ts";
import { readIfExists } from "../../../shared/files/missing.ts";
import { readBootId, readText } from "../../../shared/linux/proc.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

/**
 * Returns a text that distinguishes machines that claim the same node name. It stays the same when the agent
 * restarts, and differs after a reboot and on a copy of the machine.
 */
export function incarnationOf(stateDir: string): string {
  return `${readMachine(stateDir)}-${readBootId().slice(0, 8)}`;
}

/**
 * Ends an incarnation for good, so that the next one need not wait for its lease. Call this only when no container has
 * a process and none can start. A copy of the disk from before this knows nothing of it. Of several copies from after
 * it, only the first finds the ended incarnation in the log.
 */
export function retireIncarnation(stateDir: string, incarnation: string): void {
  // This comes first, so that no agent reports as the ended one again, even if the machine does not boot after all.
  replaceFileSync(
    `${stateDir}/incarnation`,
    `${machineOf(incarnation)}.${randomBytes(4).toString("hex")}`,
    "synced",
  );
  replaceFileSync(`${stateDir}/retired-incarnation`, incarnation, "synced");
}

/** Returns the last incarnation that this machine has retired. */
export const retiredIncarnationOf = (stateDir: string): string | undefined =>
  readText(`${stateDir}/retired-incarnation`) || undefined;

/** Random part, created once on a machine and kept in its state folder. */
function readMachine(stateDir: string): string {
  const path = `${stateDir}/incarnation`;
  const stored = readIfExists(path);
  if (stored !== undefined) return stored.trim();
  const incarnation = randomBytes(8).toString("hex");
  replaceFileSync(path, incarnation, "unsynced");
  return incarnation;
}
