/** Finds the disk on which the kernel throttles containers. */

import { existsSync, statSync } from "node:fs";

import { runCommand } from "../../native/command.ts";
import { splitDeviceNumber } from "../../native/files.ts";
import { readText } from "../../native/proc.ts";

/** Returns "major:minor" of the whole disk that holds a folder, or undefined if there is none, as with ZFS or NFS. */
export async function diskOf(folder: string): Promise<string | undefined> {
  // btrfs gives its files a device number that no disk has.
  const source = (await runCommand("findmnt", ["-fnvo", "SOURCE", "--target", folder])).stdout.trim();
  const named =
    source.startsWith("/dev/") && existsSync(source) ? [statSync(source, { bigint: true }).rdev] : [];
  for (const { major, minor } of [statSync(folder, { bigint: true }).dev, ...named].map(splitDeviceNumber)) {
    const device = `/sys/dev/block/${major}:${minor}`;
    if (existsSync(device))
      return readText(existsSync(`${device}/partition`) ? `${device}/../dev` : `${device}/dev`).trim();
  }
  return undefined;
}
