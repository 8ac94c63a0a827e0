/** Writes the file that tells agent/c/criu/corrections.c what restored processes have to do for themselves. */

import { readFileSync, writeFileSync } from "node:fs";

import { markPeerUsers } from "./dump-files/peer-users.ts";
import { prepareTerminals } from "./dump-files/terminals.ts";
import { savedSockets } from "./settings/socket-settings.ts";

/** File that agent/c/criu/corrections.c reads. The environment variable GODWIT_PLAN names it. */
export const planFile = (imagesDir: string): string => `${imagesDir}/godwit-plan`;

/** This process's descriptors of shared memory that is filled already. */
export interface FilledSegments {
  readonly memfds: readonly number[];
  /** The IPC namespace that holds the System V segments. */
  readonly ipcNamespace?: number;
}

/**
 * Tells the corrections what restored processes have to do for themselves before CRIU continues with them.
 *
 * @param personalities By pid inside the container; other processes have none.
 * @param exitCodes Exit codes of processes that have ended, by pid inside the container.
 */
export function writePlan(
  imagesDir: string,
  personalities: Iterable<readonly [number, number]>,
  exitCodes: Iterable<readonly [number, number]>,
  { ipcNamespace, memfds }: FilledSegments = { memfds: [] },
): void {
  const lines = [
    ...[...prepareTerminals(imagesDir)].map(([session, terminal]) => `terminal ${session} ${terminal}\n`),
    ...(ipcNamespace === undefined ? [] : [`ipc ${process.pid} ${ipcNamespace}\n`]),
    ...memfds.map((descriptor) => `segment ${process.pid} ${descriptor}\n`),
    ...preparePeerUsers(imagesDir),
    ...[...personalities].map(([pid, personality]) => `personality ${pid} ${personality}\n`),
    ...[...exitCodes].map(([pid, code]) => `exit ${pid} ${code}\n`),
  ];
  if (lines.length > 0) writeFileSync(planFile(imagesDir), lines.join(""), { mode: 0o600 });
}

function preparePeerUsers(imagesDir: string): string[] {
  const path = `${imagesDir}/files.img`;
  const { files, lines } = markPeerUsers(readFileSync(path), savedSockets(imagesDir));
  if (lines.length > 0) writeFileSync(path, files);
  return lines;
}
