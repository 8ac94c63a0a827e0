/** Remembers which pipes carry a container's output, and finds them in its processes. */

import { fstatSync, readFileSync } from "node:fs";

import { namesIn, readLink } from "../../../shared/linux/proc.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

/**
 * The names ("pipe:[inode]") of the pipes that carry a container's output. They are saved when the pipes are
 * made, because the container's first process may close or redirect its output (sysvinit and other daemons
 * do) while processes that it started still write to the pipes.
 */
export interface OutputNames {
  /** Empty when the pipe is not known. */
  readonly stdout: string;
  readonly stderr: string;
}

/** Largest number of descriptors that are searched for a pipe. */
const MAX_DESCRIPTORS = 20_000;

const nameOf = (descriptor: number): string => `pipe:[${fstatSync(descriptor).ino}]`;

export function writeOutputNames(file: string, [stdout, stderr]: readonly [number, number]): void {
  const names: OutputNames = { stdout: nameOf(stdout), stderr: nameOf(stderr) };
  replaceFileSync(file, JSON.stringify(names), "unsynced");
}

/** The names are saved before a container runs, so a missing file is an error too. */
export const readOutputNames = (file: string): OutputNames =>
  JSON.parse(readFileSync(file, "utf8")) as OutputNames;

/** Returns a path below /proc that opens the pipe through a process that has it open, or "" when none has. */
export function findPipe(name: string, usual: string, pids: Iterable<number>): string {
  if (name === "") return "";
  if (readLink(usual) === name) return usual;
  let seen = 0;
  for (const pid of pids) {
    for (const descriptor of namesIn(`/proc/${pid}/fd`)) {
      const path = `/proc/${pid}/fd/${descriptor}`;
      if (readLink(path) === name) return path;
      seen += 1;
      if (seen > MAX_DESCRIPTORS) return "";
    }
  }
  return "";
}
