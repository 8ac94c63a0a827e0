/**
 * Waits for writes that bypass the page tables.
 *
 * A direct read (O_DIRECT) and process_vm_writev first pin the pages that they will fill. That marks them as
 * written. The data comes later, from a device or through the kernel's own mapping, and leaves no mark. So when
 * the marks have been reset, a page may be read only after all such writes that had begun by then have ended.
 * Those that begin later mark their pages again.
 */

import { setTimeout as delay } from "node:timers/promises";

import { statOf } from "../../native/cached-status.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { listFolder, readText } from "../../../shared/linux/proc.ts";
import { aioStateOf, usesAio } from "./aio.ts";

/** Timeout of the wait, so that a container with constant I/O is not copied much more slowly. */
const PATIENCE_MS = 100;
/** read, pread64, readv, preadv and preadv2 on x86_64. Their first argument is a descriptor. */
const READS = new Set(["0", "17", "19", "295", "327"]);
/** process_vm_writev, and io_destroy, which waits for the requests of a context that is no longer listed. */
const OTHER_WRITERS = new Set(["311", "207"]);
/**
 * A thread that has run for this long without starting I/O has finished with any page that it had pinned.
 * process_vm_writev pins 4 MiB at a time, and the kernel updates the figure once a tick.
 */
const RUN_NS = 6e6;

/** Waits for the writes that began before the call. Resolves with false on timeout. */
export async function pinnedWritesEnded(pids: Iterable<number>, signal: AbortSignal): Promise<boolean> {
  const turn = fairTurns(signal);
  let awaited: (() => boolean)[] = [];
  for (const pid of pids) {
    if (usesAio(pid)) awaited.push(() => aioStateOf(pid).isIdle);
    for (const tid of listFolder(`/proc/${pid}/task`)) {
      await turn();
      const thread = `/proc/${pid}/task/${tid}`;
      if (activityOf(thread) !== "other") awaited.push(watch(thread));
    }
  }
  for (const deadlineMs = performance.now() + PATIENCE_MS; ;) {
    awaited = awaited.filter((hasEnded) => !hasEnded());
    if (awaited.length === 0) return true;
    if (performance.now() > deadlineMs) return false;
    await delay(1, undefined, { signal });
  }
}

/** Returns a function that tells whether a thread is done with what it is doing now. */
function watch(thread: string): () => boolean {
  const before = countersOf(thread);
  return () => {
    const now = countersOf(thread);
    const activity = activityOf(thread);
    if (activity === "other" || now.reads > before.reads) return true;
    return activity === "running" && now.readBytes === before.readBytes && now.runNs > before.runNs + RUN_NS;
  };
}

/** "pinning" is a thread that waits in a call which may have pinned pages. One that has ended is "other". */
function activityOf(thread: string): "running" | "pinning" | "other" {
  const [call = "", descriptor] = readText(`${thread}/syscall`).trim().split(" ");
  if (call === "running") return call;
  if (OTHER_WRITERS.has(call)) return "pinning";
  if (!READS.has(call)) return "other";
  const kind = statOf(`${thread}/fd/${Number(descriptor)}`)?.kind;
  return kind === undefined || kind === "file" || kind === "block-device" ? "pinning" : "other";
}

/** `reads` counts completed read calls. A counter that the kernel lacks is NaN, and proves nothing. */
function countersOf(thread: string): { reads: number; readBytes: number; runNs: number } {
  const io = readText(`${thread}/io`);
  return {
    reads: Number(/^syscr: (\d+)/m.exec(io)?.[1]),
    readBytes: Number(/^read_bytes: (\d+)/m.exec(io)?.[1]),
    runNs: parseInt(readText(`${thread}/schedstat`), 10),
  };
}
