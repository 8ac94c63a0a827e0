/**
 * Puts a frozen container on the CPU of the CRIU that dumps it. The two wake each other some thirty times for each process,
 * and never run at once. Waking a task on another CPU takes several times as long, the more so if that one is busy or asleep.
 *
 * This changes the container's cpuset and not its threads, because a thaw resets the cpuset even after a crash.
 */

import { isLinuxFrom } from "../../../shared/linux/kernel-release.ts";
import { fieldsOfStat, readText } from "../../../shared/linux/proc.ts";
import { messageOf } from "../../../shared/error.ts";
import { maskOf, type ProcessSettings } from "../../criu/settings/settings.ts";
import { setAffinityOf } from "../../native/scheduling.ts";
import type { Copy } from "../copy/copy-job.ts";
import { logMissed } from "../../criu/report.ts";

/** With fewer processes, pinning takes longer than it saves. */
export const ONE_CORE_FROM_PROCESSES = 6;
/** The field "processor" of /proc/PID/stat, counted from the state. */
const LAST_CPU = 36;

const isBound = ({ threads }: ProcessSettings): boolean => threads.some(({ settings }) => "cpus" in settings);

/** @param settings the settings of the container's processes, which must be read before the pinning */
export function shareOneCore(
  { host, runtime, waitingDump }: Copy,
  settings: readonly ProcessSettings[],
): void {
  if (host.config.withoutShortcuts?.includes("one-core") === true) return;
  const missed = (why: string): void => logMissed(host.logger, "one-core", why);
  if (!runtime.cgroup.canPin) return missed("this host has no cpuset controller");
  if (!isLinuxFrom(6, 2) && settings.some(isBound))
    return missed("threads are bound to CPUs, which Linux before 6.2 forgets when a cpuset changes");
  const { pid } = waitingDump.session;
  const cpu = fieldsOfStat(readText(`/proc/${pid}/stat`))[LAST_CPU];
  try {
    if (cpu !== undefined && setAffinityOf(pid, maskOf(cpu))) runtime.cgroup.pinTo(cpu);
  } catch (error) {
    missed(messageOf(error));
  }
}
