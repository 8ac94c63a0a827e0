/** Reads the report, which is all that the library in CRIU tells the agent. agent/c/criu/report.h has the other side. */

import { rmSync } from "node:fs";

import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import { readText } from "../../shared/linux/proc.ts";
import { CORRECTIONS } from "./changes.ts";

type Kind =
  /** A moment up to which the library has done all of its work. */
  | "proof"
  /** An entry for the plan of the restore. */
  | "note"
  /** A process inside the container, and the start of a mapping that CRIU was shown as not executable. */
  | "hidden"
  /** A change, and why it does not apply. */
  | "missed"
  /** Why the container cannot be dumped now. */
  | "refused"
  /** Why the library has ended CRIU. */
  | "failed";

const fileIn = (imagesDir: string): string => `${imagesDir}/godwit-report.log`;

export const forgetReport = (imagesDir: string): void => rmSync(fileIn(imagesDir), { force: true });

/** Returns the rest of each line of this kind. */
export const reported = (imagesDir: string, kind: Kind): string[] =>
  readText(fileIn(imagesDir)).match(new RegExp(`(?<=^${kind} ).*`, "gm")) ?? [];

export function demandProof(imagesDir: string, moment: "seized" | "dumped" | "restored"): void {
  if (!reported(imagesDir, "proof").includes(moment))
    throw new GodwitError(
      "internal",
      "Godwit's corrections have not taken effect in this host's CRIU; run deploy/setup.sh and restart the agent",
    );
}

export function logMissed(logger: Logger, shortcut: string, why: string): void {
  logger.info({ shortcut }, `a shortcut does not apply, so the move takes longer: ${why}`);
}

export function logMissedIn(logger: Logger, imagesDir: string): void {
  for (const line of new Set(reported(imagesDir, "missed"))) {
    const [name, why] = [line.slice(0, line.indexOf(" ")), line.slice(line.indexOf(" ") + 1)];
    if (Object.hasOwn(CORRECTIONS, name)) logger.warn({ correction: name }, why);
    else logMissed(logger, name, why);
  }
}
