/** Estimates how long a rehearsal would freeze a container. */

import { BLOCK_BYTES } from "../../native/files.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { contentsOf } from "../forecast/contents.ts";
import type { MigrationHost } from "../migration-host.ts";
import { departureMs } from "../../model/move-costs.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { statOf } from "../../native/cached-status.ts";
import { listFolder, readLink } from "../../../shared/linux/proc.ts";

/** More descriptors than this rule out a rehearsal by their number alone, so they are not examined. */
const MAX_DESCRIPTORS = 100_000;

/**
 * Estimates the freeze from what this host has learnt in moves. In a rehearsal CRIU does not copy the private
 * memory of processes, unless the host lacks the library for that. It always copies shared memory
 * and deleted files.
 */
export async function expectedBlackoutMs(
  { costs }: Pick<MigrationHost, "costs">,
  { cgroup, watchedPaths }: Pick<ContainerRuntime, "cgroup" | "watchedPaths">,
  signal: AbortSignal,
): Promise<number> {
  const pids = cgroup.processes();
  const size = { memoryBytes: 0, processes: pids.length, ...contentsOf(pids, watchedPaths.count) };
  const deleted = size.descriptors > MAX_DESCRIPTORS ? 0 : await deletedBytes(pids, signal);
  return departureMs(costs.costs, size, cgroup.sharedMemoryBytes() + deleted, Infinity);
}

/** Size of deleted files that are still open. CRIU copies their content into the dump. */
async function deletedBytes(pids: Iterable<number>, signal: AbortSignal): Promise<number> {
  const turn = fairTurns(signal);
  const files = new Map<string, number>();
  for (const pid of pids) {
    for (const descriptor of listFolder(`/proc/${pid}/fd`)) {
      await turn();
      const path = `/proc/${pid}/fd/${descriptor}`;
      const target = readLink(path);
      if (!target.endsWith(" (deleted)") || target.startsWith("/memfd:")) continue;
      const file = statOf(path);
      if (file?.nlink === 0) files.set(`${file.dev}:${file.ino}`, file.blocks * BLOCK_BYTES);
    }
  }
  return files.values().reduce((sum, bytes) => sum + bytes, 0);
}
