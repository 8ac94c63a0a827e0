/** Finds out which limits this host can enforce. */

import { existsSync } from "node:fs";

import { Feature } from "../../../proto/contract/sandbox.ts";
import type { FileSystem } from "../../../proto/contract/volumes.ts";
import { runCommand } from "../../../shared/programs/command.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import type { CgroupTree } from "../container/cgroup.ts";
import { diskOf, sharingOf } from "./data-disk.ts";

const succeeds = async (script: string): Promise<boolean> =>
  (await runCommand("sh", ["-c", script])).code === 0;

export const hasFileSystem = async (name: FileSystem): Promise<boolean> =>
  existsSync("/dev/loop-control") &&
  (await succeeds(
    `command -v mkfs.${name} && { grep -qw ${name} /proc/filesystems || modprobe -n ${name}; }`,
  ));

export async function supportedLimits(
  cgroups: CgroupTree,
  dataDir: string,
): Promise<Record<string, boolean>> {
  const hasBtrfs = await hasFileSystem("btrfs");
  const disk = await diskOf(dataDir);
  const canLimitIo = disk !== undefined && cgroups.has("blkio", "blkio.throttle.read_bps_device", "io.max");
  return {
    [Feature.diskQuota]: hasBtrfs,
    [Feature.xfsVolumes]: hasBtrfs && findOwnProgram("trees") !== undefined && (await hasFileSystem("xfs")),
    [Feature.ioRates]: canLimitIo,
    [Feature.ioWeight]: canLimitIo && sharingOf(disk) !== undefined,
    [Feature.netRate]: await succeeds("command -v tc"),
    [Feature.cpuShares]:
      cgroups.has("cpu", "cpu.shares", "cpu.weight") && cgroups.has("cpuset", "cpuset.cpus", "cpuset.cpus"),
    [Feature.swap]: cgroups.has("memory", "memory.memsw.limit_in_bytes", "memory.swap.max"),
  };
}
