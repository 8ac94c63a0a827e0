/**
 * Settings that a container's processes have made and CRIU does not restore: CPU affinity, I/O priority,
 * timer slack, core dump filter, personality and the niceness of their sessions' groups. Pure.
 */

import { cpuRanges } from "../../../proto/contract/rates.ts";

/** File that holds the settings. It travels with CRIU's dump files. */
export const settingsFile = (imagesDir: string): string => `${imagesDir}/godwit-settings.json`;

/** Settings of one thread. An absent one has the value that every new process has. */
export interface ThreadSettings {
  /** One bit for each CPU, in hexadecimal. */
  readonly cpus?: string;
  readonly ioPriority?: number;
  readonly timerSlackNs?: number;
}

export interface ProcessSettings {
  /** Pid inside the container. Threads are numbered in the same way. */
  readonly pid: number;
  readonly personality?: number;
  readonly coreFilter?: string;
  readonly groupNice?: number;
  /** The process has ended with this code, and nobody has waited for it yet. */
  readonly exitCode?: number;
  /** Groups of threads with equal settings; `tids` is absent when the group has all threads of the process. */
  readonly threads: readonly { readonly settings: ThreadSettings; readonly tids?: readonly number[] }[];
}

/** Groups a process's threads by their settings, and omits threads without any. */
export function groupThreads(
  threads: readonly { readonly tid: number; readonly settings: ThreadSettings }[],
): ProcessSettings["threads"] {
  const groups = new Map<string, { settings: ThreadSettings; tids: number[] }>();
  for (const { tid, settings } of threads) {
    const key = JSON.stringify(settings);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { settings, tids: [tid] });
    else group.tids.push(tid);
  }
  return [...groups.values()]
    .filter(({ settings }) => Object.keys(settings).length > 0)
    .map(({ settings, tids }) => (tids.length === threads.length ? { settings } : { settings, tids }));
}

/**
 * Returns the CPUs of `wanted` that a host has. When it has none of them, the thread may run on all: a
 * program that chose a CPU for itself is slower then, but without any CPU it would not run at all.
 */
export function cpusHere(
  wanted: string,
  present: string,
): { readonly cpus: string; readonly isKept: boolean } {
  const [want, have] = [Buffer.from(wanted, "hex"), Buffer.from(present, "hex")];
  const both = Buffer.from(have.map((byte, index) => byte & (want[index] ?? 0)));
  if (both.every((byte) => byte === 0)) return { cpus: present, isKept: false };
  return {
    cpus: both.toString("hex"),
    isKept: want.every((byte, index) => (byte & ~(have[index] ?? 0)) === 0),
  };
}

/** Converts a list of CPUs such as "0-3,8" to the form of `ThreadSettings.cpus`. */
export function maskOf(list: string): string {
  const bytes: number[] = [];
  for (const [first, last] of cpuRanges(list) ?? [])
    for (let cpu = first; cpu <= last; cpu += 1) bytes[cpu >> 3] = (bytes[cpu >> 3] ?? 0) | (1 << (cpu & 7));
  return Buffer.from(bytes).toString("hex");
}
