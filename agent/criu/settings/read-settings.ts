/** Reads the settings of frozen processes that CRIU does not dump. */

import { writeFileSync } from "node:fs";

import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { innerId, listFolder, readText } from "../../../shared/linux/proc.ts";
import { affinityOf, ioPriorityOf } from "../../native/scheduling.ts";
import { groupThreads, maskOf, type ProcessSettings, settingsFile, type ThreadSettings } from "./settings.ts";

/** In a container with more threads than this, only the settings of the first ones are kept. */
const MAX_THREADS = 20_000;

/** Timer slack that every process begins with. */
const DEFAULT_SLACK_NS = 50_000;

/**
 * Saves the settings of frozen processes while CRIU dumps them, and returns them.
 *
 * @param pids Processes that have not ended, as the host numbers them.
 * @param exitCodes Exit codes of processes that have ended, by pid inside the container.
 * @param cpuset The container's own list of CPUs, if it has one.
 * @param makers Tasks that are known to have the timer slack and the personality of another, by their ids.
 */
export async function keepSettings(
  imagesDir: string,
  pids: Iterable<number>,
  exitCodes: ReadonlyMap<string, number>,
  cpuset: string | undefined,
  makers: ReadonlyMap<number, number> = new Map(),
): Promise<readonly ProcessSettings[]> {
  const ended = Array.from(exitCodes, ([pid, exitCode]) => ({ pid: Number(pid), exitCode, threads: [] }));
  const settings = [...(await readSettings(pids, cpuset, makers)), ...ended];
  if (settings.length > 0) writeFileSync(settingsFile(imagesDir), JSON.stringify(settings), { mode: 0o600 });
  return settings;
}

async function readSettings(
  pids: Iterable<number>,
  cpuset: string | undefined,
  makers: ReadonlyMap<number, number>,
): Promise<ProcessSettings[]> {
  const usual = {
    cpus: cpuset ? maskOf(cpuset) : affinityOf(0),
    coreFilter: readText("/proc/self/coredump_filter").trim(),
  };
  const texts = new Map<string, string>();
  const readInherited = (tid: number, name: string): string => {
    const path = `/proc/${makers.get(tid) ?? tid}/${name}`;
    if (!texts.has(path)) texts.set(path, readText(path));
    return texts.get(path) ?? "";
  };
  const found: ProcessSettings[] = [];
  let seen = 0;
  const turn = fairTurns();
  for (const pid of pids) {
    const threads: { tid: number; settings: ThreadSettings }[] = [];
    for (const name of makers.has(pid) ? [pid] : listFolder(`/proc/${pid}/task`)) {
      seen += 1;
      if (seen > MAX_THREADS) break;
      const tid = Number(name);
      threads.push({ tid, settings: settingsOf(tid, usual.cpus, readInherited(tid, "timerslack_ns")) });
      await turn();
    }
    const coreFilter = readText(`/proc/${pid}/coredump_filter`).trim();
    const personality = parseInt(readInherited(pid, "personality"), 16);
    const groupNice = Number(/ nice (-?\d+)$/m.exec(readText(`/proc/${pid}/autogroup`))?.[1] ?? 0);
    const settings: Omit<ProcessSettings, "pid"> = {
      ...(personality > 0 ? { personality } : {}),
      ...(coreFilter === "" || coreFilter === usual.coreFilter ? {} : { coreFilter }),
      ...(groupNice === 0 ? {} : { groupNice }),
      threads: groupThreads(threads).map(({ settings: same, tids }) =>
        tids === undefined
          ? { settings: same }
          : { settings: same, tids: tids.map((tid) => innerId(pid, tid)) },
      ),
    };
    if (Object.keys(settings).length > 1 || settings.threads.length > 0)
      found.push({ pid: innerId(pid, pid), ...settings });
  }
  return found;
}

function settingsOf(tid: number, usualCpus: string | undefined, slack: string): ThreadSettings {
  const cpus = affinityOf(tid);
  const ioPriority = ioPriorityOf(tid);
  const timerSlackNs = Number(slack || DEFAULT_SLACK_NS);
  return {
    ...(cpus === undefined || cpus === usualCpus ? {} : { cpus }),
    ...(ioPriority === 0 ? {} : { ioPriority }),
    // Realtime threads have no timer slack.
    ...(timerSlackNs === DEFAULT_SLACK_NS || timerSlackNs === 0 ? {} : { timerSlackNs }),
  };
}
