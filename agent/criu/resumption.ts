/** Tells whether a restored container may have run, after the agent that restored it has died. */

import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import { readLink, readText } from "../../shared/linux/proc.ts";

/**
 * File that the agent writes before it answers CRIU's "pre-resume" notification, the last one before a task can execute
 * its own code.
 *
 * Past the gate of agent/c/criu/corrections/gate.c, CRIU continues even when a
 * notification fails (criu/cr-restore.c). If a task has run in that case, CRIU has logged that it got no answer.
 */
const MARK = "resumes";
const UNANSWERED = /Pre-resume script ret code/;
/**
 * CRIU writes this file (its statistics) when it has released the last task. The dump is not needed again
 * after that.
 */
export const RESUMED_FILE = "stats-restore";
const PATIENCE_MS = 60_000;

/**
 * Must be called before CRIU is told that it may resume the tasks. The dump's folder is a tmpfs, so a
 * synchronous write takes next to no time.
 */
export const markResumption = (imagesDir: string): void => writeFileSync(`${imagesDir}/${MARK}`, "");

export const isMarkedResumed = (imagesDir: string): boolean => existsSync(`${imagesDir}/${MARK}`);

/**
 * Tells whether any task may have run in a restore that nobody has watched to its end. Waits while its CRIU
 * is running.
 * @param pids Returns the processes in the container's cgroup, which include CRIU itself.
 */
export async function mayHaveResumed(imagesDir: string, pids: () => readonly number[]): Promise<boolean> {
  const deadlineMs = performance.now() + PATIENCE_MS;
  for (;;) {
    // Look for CRIU before reading its log: if it ends in between, the log is complete.
    const isAtWork = pids().some(isCriu);
    if (isMarkedResumed(imagesDir) || UNANSWERED.test(readText(`${imagesDir}/restore.log`))) return true;
    if (!isAtWork) return false;
    if (performance.now() > deadlineMs)
      throw new GodwitError("deadline", "CRIU has not finished a restore that an earlier agent began");
    await delay(10);
  }
}

/** Restored tasks start as forks of CRIU, but by the time of this call their executables are the container's. */
function isCriu(pid: number): boolean {
  return /\/criu(-[\w.]+)?$/.test(readLink(`/proc/${pid}/exe`));
}
