/** Optimizations that make a dump or a restore faster than with plain CRIU. An operator can turn each of them off. */

import { readFileSync } from "node:fs";

import type { Logger } from "pino";

import { readText } from "../../shared/linux/proc.ts";
import { ARCHIVE } from "./dump-files/archive.ts";

/** These change how CRIU dumps. All but the last are in agent/c/criu/shortcuts. */
export const CRIU_SHORTCUTS = [
  "smaps",
  "mapped-files",
  "fdinfo",
  "epoll",
  "waits",
  "archive",
  "no-breakpoints",
] as const;
/** These change how CRIU restores, and are in the same folder. */
const RESTORE_SHORTCUTS = ["in-place", "own-maps", "forks"] as const;
/** These are in agent/c/criu/tracking.c. */
const TRACKING_SHORTCUTS = ["answers", "scan", "conntrack"] as const;
/** The kinds of crowd, which Godwit moves instead of CRIU (agent/c/crowd). */
export const CROWD_KINDS = ["threads", "stacks", "siblings", "connections"] as const;
export const SHORTCUTS = [
  ...CRIU_SHORTCUTS,
  ...RESTORE_SHORTCUTS,
  ...TRACKING_SHORTCUTS,
  ...CROWD_KINDS,
  "inherited",
  "early-files",
  "one-core",
  "late-segments",
] as const;
export type Shortcut = (typeof SHORTCUTS)[number];

export const environmentWithout = (without: readonly Shortcut[] = []): NodeJS.ProcessEnv => ({
  GODWIT_WITHOUT: without.map((name) => `${name},`).join(""),
  // This makes CRIU stop threads without hardware breakpoints, which take longer to set than they save.
  ...(without.includes("no-breakpoints") ? {} : { CRIU_FAULT: "130" }),
});

/** The library may be older than the agent, if set-up has not run since an upgrade. */
export const readsArchives = (corrections: string | undefined, without: readonly Shortcut[] = []): boolean =>
  corrections !== undefined && !without.includes("archive") && readFileSync(corrections).includes(ARCHIVE);

export function logMissed(logger: Logger, shortcut: string, why: string): void {
  logger.info({ shortcut }, `a shortcut does not apply, so the move takes longer: ${why}`);
}

/** Logs what agent/c/criu/shortcuts/switches.c has noted during a dump or a restore. */
export function logMissedIn(logger: Logger, imagesDir: string): void {
  for (const [, shortcut = "", why = ""] of readText(`${imagesDir}/godwit-shortcuts.log`).matchAll(
    /^([\w-]+),(.*)$/gm,
  ))
    logMissed(logger, shortcut, why);
}
