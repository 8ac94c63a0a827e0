/**
 * Gives each host of a cluster a file system of its own. On a shared one, hosts agree by accident on what real hosts
 * never agree on, such as device numbers and the order of a folder's entries.
 */

import { mkdirSync, rmSync } from "node:fs";

import { roomIn } from "../../shared/files/disk-room.ts";
import { liftRequestLimit } from "../../shared/linux/request-limit.ts";
import { mustRun } from "../../shared/programs/command.ts";
import type { ClusterPlan } from "./plan.ts";

/** Each file system is a sparse file of at most this size. */
const MAX_BYTES = 64 * 2 ** 30;
const MEAN_FILE_BYTES = 16_384;

/** The file systems last as long as they are mounted, so the cluster does not outlive a reboot of this machine. */
export async function mountFileSystems({ dataDir, nodes }: ClusterPlan): Promise<void> {
  const { freeBytes } = roomIn(dataDir);
  const size = `${Math.floor(Math.min(freeBytes, MAX_BYTES) / 2 ** 20)}M`;
  for (const [index, { dir }] of nodes.entries()) {
    const file = `${dir}.ext4`;
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    // With another number of inodes in each group, the same steps lead to other inode numbers.
    const layout = ["-i", String(MEAN_FILE_BYTES + 1024 * index), "-O", "sparse_super2,^resize_inode"];
    await mustRun("mkfs.ext4", ["-q", ...layout, "-E", "lazy_itable_init,lazy_journal_init", file, size]);
    await mustRun("mount", ["-t", "ext4", "-o", "loop,noinit_itable,nobarrier", file, dir]);
    rmSync(file);
    liftRequestLimit((await mustRun("findmnt", ["-nvo", "SOURCE", "--mountpoint", dir])).stdout.trim());
  }
}
