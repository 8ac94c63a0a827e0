/** Gives a test a disk that it can fill quickly. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";

import { onTestFinished } from "vitest";

import { unmountAndRemove } from "../../agent/native/remove-tree.ts";
import { attach, freeAfterUse } from "../../agent/disks/loop-device.ts";
import { liftRequestLimit } from "../../shared/linux/request-limit.ts";
import { mustRun } from "../../shared/programs/command.ts";

/** Mounts 40 MiB until the test ends. `sh` runs a script in that folder, and returns its output. */
export async function smallDisk(): Promise<{ folder: string; sh: (script: string) => Promise<string> }> {
  const folder = mkdtempSync(`${tmpdir()}/godwit-small-disk-`);
  onTestFinished(() => unmountAndRemove(folder));
  await mustRun("mount", ["-t", "tmpfs", "-o", "size=40m", "host", folder]);
  const sh = async (script: string): Promise<string> =>
    (await mustRun("sh", ["-ec", `cd "$0"; ${script}`, folder])).stdout;
  return { folder, sh };
}

/** Mounts a disk of 320 MiB with such a file system and such sectors until the test ends. Returns its folder. */
export async function hostDisk(fileSystem: "btrfs" | "ext4" | "xfs", sectorBytes: number): Promise<string> {
  const { folder, sh } = await smallDisk();
  await sh("mount -o remount,size=400m .; truncate -s 320M file; mkdir host");
  const device = await attach(`${folder}/file`, sectorBytes);
  try {
    liftRequestLimit(device);
    await sh(`mkfs.${fileSystem} -q ${device}; mount ${device} host`);
  } finally {
    await freeAfterUse(device);
  }
  return `${folder}/host`;
}
