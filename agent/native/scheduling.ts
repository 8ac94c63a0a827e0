/**
 * Reads and sets what the kernel's schedulers keep for each thread, also for other processes (with
 * CAP_SYS_NICE). For x86_64.
 */

import koffi from "koffi";

import { syscall } from "../../shared/linux/system-call.ts";

const libc = koffi.load(null);
const getAffinity = libc.func("int sched_getaffinity(int pid, size_t size, _Out_ uint8_t *mask)");
const setAffinity = libc.func("int sched_setaffinity(int pid, size_t size, const uint8_t *mask)");
const setScheduler = libc.func("int sched_setscheduler(int pid, int policy, const int *priority)");
const setPriority = libc.func("int setpriority(int which, uint32_t who, int priority)");

const SYS_IOPRIO_SET = 251;
const SYS_IOPRIO_GET = 252;
const IOPRIO_WHO_PROCESS = 1;
/** Room for 8,192 CPUs, the most that Linux supports on x86_64. */
const MASK_BYTES = 1024;

const SCHED_FIFO = 1;
const SCHED_RESET_ON_FORK = 0x40000000;
const PRIO_PROCESS = 0;
const HIGHEST = -20;

const mask = new Uint8Array(MASK_BYTES);

/**
 * Returns the CPUs that a thread may run on, one bit each, in hexadecimal, or undefined when the thread is
 * gone.
 */
export function affinityOf(tid: number): string | undefined {
  mask.fill(0);
  if (getAffinity(tid, MASK_BYTES, mask) < 0) return undefined;
  let end = MASK_BYTES;
  while (end > 0 && mask[end - 1] === 0) end -= 1;
  return Buffer.from(mask.buffer, 0, end).toString("hex");
}

/** Returns false when the thread is gone or may not run on these CPUs. */
export function setAffinityOf(tid: number, cpus: string): boolean {
  const wanted = new Uint8Array(MASK_BYTES);
  wanted.set(Buffer.from(cpus, "hex").subarray(0, MASK_BYTES));
  return setAffinity(tid, MASK_BYTES, wanted) === 0;
}

/** Returns class and level as ioprio_get(2) does; 0 when the thread has no priority of its own, or is gone. */
export function ioPriorityOf(tid: number): number {
  return Math.max(Number(syscall(SYS_IOPRIO_GET, "int", IOPRIO_WHO_PROCESS, "int", tid)), 0);
}

export function setIoPriorityOf(tid: number, priority: number): boolean {
  return Number(syscall(SYS_IOPRIO_SET, "int", IOPRIO_WHO_PROCESS, "int", tid, "int", priority)) === 0;
}

/**
 * Gives a process priority over all others, because a container is frozen until it is done. Cgroups without a
 * realtime budget (CONFIG_RT_GROUP_SCHED) do not allow realtime priority; there the process gets the highest
 * ordinary one. It is no error if the process has ended: whoever waits for it will notice.
 */
export function runFirst(pid: number): void {
  if (setScheduler(pid, SCHED_FIFO | SCHED_RESET_ON_FORK, [1]) !== 0) setPriority(PRIO_PROCESS, pid, HIGHEST);
}
