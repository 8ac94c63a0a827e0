/** Identifies the machine behind a node name. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";

import { readBootId } from "../../../shared/linux/proc.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

/**
 * Returns a text that distinguishes machines that claim the same node name. It stays the same when the agent
 * restarts, and differs after a reboot and on a copy of the machine.
 */
export function incarnationOf(stateDir: string): string {
  return `${readMachine(stateDir)}-${readBootId().slice(0, 8)}`;
}

/** Random part, created once on a machine and kept in its state folder. */
function readMachine(stateDir: string): string {
  const path = `${stateDir}/incarnation`;
  try {
    return readFileSync(path, "utf8").trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  const incarnation = randomBytes(8).toString("hex");
  replaceFileSync(path, incarnation, "unsynced");
  return incarnation;
}
