/** Finds the disk on which the kernel throttles containers. */

import { existsSync, statSync } from "node:fs";

import { runCommand } from "../../../shared/programs/command.ts";
import { splitDeviceNumber } from "../../native/files.ts";
import { readText } from "../../../shared/linux/proc.ts";
import type { DiskSharing } from "../container/cgroup-rates.ts";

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

/** Returns how the disk "major:minor" is shared between cgroups. Undefined means that it ignores their weights. */
export function sharingOf(disk: string): DiskSharing | undefined {
  const costs = readText("/sys/fs/cgroup/io.cost.qos").split("\n");
  if (costs.some((line) => line.startsWith(`${disk} enable=1`))) return "io.cost";
  return readText(`/sys/dev/block/${disk}/queue/scheduler`).includes("[bfq]") ? "bfq" : undefined;
}
