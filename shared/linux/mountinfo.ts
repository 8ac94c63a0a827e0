/** Reads /proc/PID/mountinfo, the kernel's list of the mounts that a process sees. */

import { statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname } from "node:path";

import { isShutDown } from "./read-only.ts";

export interface Mount {
  /** "major:minor", which all mounts of one file system share. */
  readonly device: string;
  /** The part of the file system that is mounted: "/" for all of it. */
  readonly root: string;
  readonly mountPoint: string;
  readonly fileSystem: string;
  readonly source: string;
  /** Options of the file system itself, separated by commas. Those of a cgroup v1 mount name its controllers. */
  readonly options: string;
}

/** Returns the mounts in the order of the kernel, each after the one that it is on. Pure. */
export function parseMountinfo(text: string): Mount[] {
  return text.split("\n").flatMap((line) => {
    const fields = line.split(" ");
    // Optional fields, whose number varies, come before the separator.
    const separator = fields.indexOf("-");
    const [device = "", root, mountPoint] = fields.slice(2);
    if (separator < 0 || root === undefined || mountPoint === undefined) return [];
    const [fileSystem = "", source = "", options = ""] = fields.slice(separator + 1);
    return { device, root: unescape(root), mountPoint: unescape(mountPoint), fileSystem, source, options };
  });
}

/** Decodes spaces and similar characters, which the kernel writes as octal numbers. */
const unescape = (path: string): string =>
  path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));

/** Returns the mount points at or below `folder` that this process sees, deepest first. */
export async function mountPointsBelow(folder: string): Promise<string[]> {
  const lines = (await readFile("/proc/self/mountinfo", "utf8")).split("\n");
  // Each container adds several lines, and parsing all of them would take longer than reading them.
  return parseMountinfo(lines.filter((line) => line.includes(folder) || line.includes("\\")).join("\n"))
    .map(({ mountPoint }) => mountPoint)
    .filter((path) => path === folder || path.startsWith(`${folder}/`))
    .toReversed();
}

/** Returns whether another file system is mounted on a folder, which is cheaper than reading the list. */
export function hasOwnFileSystem(folder: string): boolean {
  if (isShutDown(folder)) return true;
  const own = statSync(folder, { throwIfNoEntry: false });
  return own !== undefined && own.dev !== statSync(dirname(folder)).dev;
}
