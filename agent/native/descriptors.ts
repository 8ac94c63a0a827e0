/** Copies descriptors of other processes (pidfd_getfd(2)). */

import { closeSync } from "node:fs";

import { failed } from "../../shared/linux/errno.ts";
import { listFolder, readLink } from "../../shared/linux/proc.ts";
import { syscall } from "../../shared/linux/system-call.ts";
import { orUndefined } from "../../shared/or-undefined.ts";

/** The numbers of these system calls are the same on every architecture. */
const SYS_PIDFD_OPEN = 434;
const SYS_PIDFD_GETFD = 438;

/**
 * Returns a copy of another process's descriptor, which the caller has to close.
 * @throws when the process or the descriptor is gone.
 */
export function takeDescriptor(pid: number, descriptor: number): number {
  const process = Number(syscall(SYS_PIDFD_OPEN, "int", pid, "uint", 0));
  if (process < 0) throw failed(`pidfd_open(${pid})`);
  using opened = new DisposableStack();
  opened.adopt(process, closeSync);
  const taken = Number(syscall(SYS_PIDFD_GETFD, "int", process, "int", descriptor, "uint", 0));
  if (taken < 0) throw failed(`pidfd_getfd(${pid}, ${descriptor})`);
  return taken;
}

/**
 * Copies the process's descriptors whose link in /proc/PID/fd begins with `link`. The caller has to close the
 * copies. Leaves out those that were closed meanwhile.
 */
export function copyDescriptors(pid: number, link: string): number[] {
  return descriptorsOf(pid, link).flatMap((number) => orUndefined(() => takeDescriptor(pid, number)) ?? []);
}

const descriptorsOf = (pid: number, link: string): number[] =>
  listFolder(`/proc/${pid}/fd`)
    .filter((number) => readLink(`/proc/${pid}/fd/${number}`).startsWith(link))
    .map(Number);
