/**
 * Puts a file on a loop device that reports every write that fails, and that has direct I/O where the host allows it.
 *
 * The kernel takes a short write to the file for a whole one (lo_complete_rq in drivers/block/loop.c). So the request that
 * fills the host's disk can lose its end, while fsync succeeds. Direct writes on ext4 and XFS are never short, and neither
 * is a write to one page. So a device has either direct I/O on one of these, or requests of one page.
 */

import { readFileSync, statSync } from "node:fs";

import { parseMountinfo } from "../../shared/linux/mountinfo.ts";
import { readText } from "../../shared/linux/proc.ts";
import { liftRequestLimit, limitRequestsToPage } from "../../shared/linux/request-limit.ts";
import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { splitDeviceNumber } from "../native/files.ts";

export const SMALL_SECTOR_BYTES = 512;
export const LARGE_SECTOR_BYTES = 4096;

function deviceOf(path: string): string {
  const { major, minor } = splitDeviceNumber(statSync(path, { bigint: true }).dev);
  return `${major}:${minor}`;
}

/**
 * Returns the smallest sectors with which a loop device on a file at this path gets direct I/O. Undefined means that the
 * file system may buffer direct writes, as btrfs does for its checksums.
 */
export function directSectorBytes(path: string): number | undefined {
  const own = deviceOf(path);
  const mount = parseMountinfo(readText("/proc/self/mountinfo")).find(({ device }) => device === own);
  if (mount === undefined || !["ext4", "xfs"].includes(mount.fileSystem)) return undefined;
  if (mount.options.split(",").includes("data=journal")) return undefined;
  // A partition has the queue of its disk.
  const sizeAt = (queue: string): string =>
    readText(`/sys/dev/block/${mount.device}/${queue}/logical_block_size`);
  return Number(sizeAt("queue") || sizeAt("../queue") || SMALL_SECTOR_BYTES);
}

/** Returns the size of the sectors below the XFS that is mounted here. */
export const sectorBytesAt = (mountPoint: string): number =>
  Number(readFileSync(`/sys/dev/block/${deviceOf(mountPoint)}/queue/logical_block_size`, "utf8"));

/** Returns the device. If the file has one already, that is used, with the sectors that it has. Call `freeAfterUse` next. */
export async function attach(file: string, sectorBytes: number): Promise<string> {
  const words = ["--find", "--show", "--nooverlap", "--sector-size", String(sectorBytes), file];
  return (await mustRun("losetup", words)).stdout.trim();
}

/** Frees the device when its last user has closed or unmounted it; at once if it has none. */
export async function freeAfterUse(device: string): Promise<void> {
  await mustRun("losetup", ["--detach", device]);
}

/** Chooses direct I/O or requests of one page; the device may be in use. Returns whether it has direct I/O. */
export async function secureWrites(device: string, file: string): Promise<boolean> {
  if (
    directSectorBytes(file) !== undefined &&
    (await runCommand("losetup", ["--direct-io=on", device])).code === 0
  ) {
    liftRequestLimit(device);
    return true;
  }
  limitRequestsToPage(device);
  // An earlier version may have turned it on. Direct writes of one page each are very slow.
  await mustRun("losetup", ["--direct-io=off", device]);
  return false;
}
