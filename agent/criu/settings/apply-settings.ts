/** Gives restored processes the settings that CRIU does not restore. */

import { writeFileSync } from "node:fs";

import { readIfExists } from "../../../shared/files/missing.ts";
import { innerId, listFolder } from "../../../shared/linux/proc.ts";
import { affinityOf, setAffinityOf, setIoPriorityOf } from "../../native/scheduling.ts";
import { cpusHere, type ProcessSettings, settingsFile, type ThreadSettings } from "./settings.ts";

/** Reads the settings that came with a dump. A stored dump may have none. */
export function settingsIn(imagesDir: string): readonly ProcessSettings[] {
  return JSON.parse(readIfExists(settingsFile(imagesDir)) ?? "[]") as readonly ProcessSettings[];
}

/**
 * Applies settings to restored processes that do not run yet.
 *
 * @param pids All processes of the container, as the host numbers them.
 * @returns In words, what differs on this host. Each difference is an inconvenience, and none is a reason not
 * to run.
 */
export function applySettings(wanted: readonly ProcessSettings[], pids: Iterable<number>): string[] {
  const differences = new Set<string>();
  if (wanted.length === 0) return [];
  const present = affinityOf(0) ?? "";
  const byInner = new Map([...pids].map((pid) => [innerId(pid, pid), pid]));
  for (const { pid: inner, coreFilter, groupNice, threads } of wanted) {
    const pid = byInner.get(inner);
    if (pid === undefined) continue;
    if (coreFilter !== undefined && !write(`/proc/${pid}/coredump_filter`, `0x${coreFilter}`))
      differences.add("core dump filters");
    if (groupNice !== undefined && !write(`/proc/${pid}/autogroup`, String(groupNice)))
      differences.add("niceness of sessions (autogroup)");
    const all = threads.length === 0 ? [] : listFolder(`/proc/${pid}/task`).map(Number);
    const isPartial = threads.some(({ tids }) => tids !== undefined);
    const byInnerThread = isPartial ? new Map(all.map((tid) => [innerId(pid, tid), tid])) : undefined;
    for (const { settings, tids } of threads)
      for (const tid of tids?.map((id) => byInnerThread?.get(id)) ?? all)
        if (tid !== undefined) applyTo(tid, settings, present, differences);
  }
  return [...differences];
}

function applyTo(tid: number, settings: ThreadSettings, present: string, differences: Set<string>): void {
  const { cpus, ioPriority, timerSlackNs } = settings;
  if (cpus !== undefined) {
    const here = cpusHere(cpus, present);
    const isSet = setAffinityOf(tid, here.cpus);
    if (!here.isKept || !isSet)
      differences.add("CPU affinity: this host lacks some of the CPUs that threads are bound to");
  }
  if (ioPriority !== undefined && !setIoPriorityOf(tid, ioPriority)) differences.add("I/O priorities");
  if (timerSlackNs !== undefined && !write(`/proc/${tid}/timerslack_ns`, String(timerSlackNs)))
    differences.add("timer slack");
}

function write(path: string, text: string): boolean {
  try {
    writeFileSync(path, text);
    return true;
  } catch {
    return false;
  }
}
