/**
 * Refuses a move after which the container would be killed for its memory limit. CRIU cannot share all pages of
 * forked processes again, so a restored container may need far more memory than it did on its source.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { sharesLittle } from "../../model/move-costs.ts";
import { readText } from "../../../shared/linux/proc.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";

/** The agent logs a container's memory before its dump and after its restore with these words. Tests compare the two. */
export const CHARGE_MESSAGE = "the memory is restored";

/** Leaves out the placeholder, which has up to 7 MiB with huge pages. It must still live: a killed one frees them at any time. */
export function restoredBytes(cgroup: ContainerRuntime["cgroup"], placeholderPid?: number): number {
  const status = placeholderPid === undefined ? "" : readText(`/proc/${placeholderPid}/status`);
  return Math.max(0, (cgroup.ownMemoryBytes() ?? 0) - bytesIn(status, "RssAnon"));
}

/**
 * Must be called before the restored processes run, while the source can still take the container back.
 *
 * @param pids the restored processes
 * @param chargedBytes see `restoredBytes`
 * @throws GodwitError `refused`
 */
export function refuseGrowthOverLimit(
  cgroup: ContainerRuntime["cgroup"],
  pids: readonly number[],
  chargedBytes: number,
  { memoryBytes, ownMemoryBytes: beforeBytes, segments }: CheckpointDescription,
  { memoryBytes: limitBytes = 0, swapBytes = Infinity }: Partial<Resources> = {},
): void {
  const dumpBytes = memoryBytes + (segments?.contentBytes ?? 0);
  // The dump has a shared page once for each process, so its size should be the worst case.
  const worstBytes = Math.max(dumpBytes, chargedBytes);
  if (limitBytes === 0 || worstBytes <= limitBytes || sharesLittle(worstBytes, beforeBytes)) return;
  let placedBytes = cgroup.sharedMemoryBytes();
  let pageTableBytes = 0;
  for (const pid of pids) {
    const status = readText(`/proc/${pid}/status`);
    placedBytes += bytesIn(status, "RssAnon") + bytesIn(status, "VmSwap");
    pageTableBytes += bytesIn(status, "VmPTE");
  }
  // The pager has yet to fill in the rest of the dump, and none of those pages will be shared.
  const afterBytes = chargedBytes + Math.max(0, dumpBytes - placedBytes);
  // The figure includes CRIU's own memory, which must not keep a nearly full container from moving.
  if (sharesLittle(afterBytes, beforeBytes)) return;
  const neededBytes = afterBytes + pageTableBytes;
  const freeSwapBytes = bytesIn(readText("/proc/meminfo"), "SwapFree");
  if (neededBytes <= limitBytes + Math.min(swapBytes, freeSwapBytes)) return;
  const why = sharesLittle(dumpBytes, beforeBytes)
    ? "its memory has grown in the restore"
    : "its processes share memory that CRIU cannot share again";
  throw new GodwitError(
    "refused",
    `${why}, so it would need at least ${mebibytes(neededBytes)} ` +
      `after the move, and its limit is ${mebibytes(limitBytes)}; raise that with 'godwit update --memory', or use --mode cold`,
  );
}

const bytesIn = (text: string, field: string): number =>
  Number(new RegExp(`^${field}:\\s*(\\d+) kB$`, "m").exec(text)?.[1] ?? 0) * 1024;

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;
