/** Keeps the kernel from marking robust mutexes as abandoned when a container's frozen copy is killed. */

import { closeSync, openSync, writeSync } from "node:fs";

import { listFolder } from "../../shared/linux/proc.ts";
import { syscall } from "../../shared/linux/system-call.ts";

const SYS_GET_ROBUST_LIST = 274;

/**
 * Empties each thread's list of robust mutexes, which the kernel would otherwise mark as abandoned, also in a mapped file. The
 * next thread that waits would then get a mutex that the restored copy still holds. The processes must never run again.
 */
export function disownMutexes(pids: Iterable<number>): void {
  // A struct robust_list_head that points to itself, and has no operation pending.
  const [head, length] = [new BigUint64Array(3), new BigUint64Array(1)];
  for (const pid of pids)
    for (const tid of listFolder(`/proc/${pid}/task`)) {
      if (
        Number(syscall(SYS_GET_ROBUST_LIST, "int", Number(tid), "void *", head, "void *", length)) < 0 ||
        head[0] === 0n
      )
        continue;
      using opened = new DisposableStack();
      try {
        writeSync(
          opened.adopt(openSync(`/proc/${tid}/mem`, "r+"), closeSync),
          head,
          0,
          head.byteLength,
          Number(head[0]),
        );
      } catch {
        // The thread has ended, or its list is not mapped, in which case the kernel cannot follow it either.
      }
    }
}
