/** Finds short-lived states of a frozen container that CRIU cannot dump. */

import { fieldsOfStat, isEnding, listFolder } from "../../shared/linux/proc.ts";
import { folderInside, type FolderInside, procInside, readOfProc } from "../native/read-inside.ts";

/** Numbers of the system calls vfork and clone on x86_64, and clone's flag that makes it wait like vfork. */
const VFORK = "58";
const CLONE = "56";
const CLONE_VFORK = 0x4000;

export interface Unsettled {
  readonly vfork: boolean;
  /** A task is exiting. The freezer cannot stop it until it has finished. */
  readonly ending: boolean;
  /** Exit codes of ended processes that nobody has waited for yet, by pid inside the container. */
  readonly exitCodes: ReadonlyMap<string, number>;
}

/**
 * Finds states of a frozen container that CRIU cannot dump, but that soon pass by themselves:
 *
 * - A thread that waits in vfork for its child to start a program. CRIU waits for the thread to answer, which
 * it never does while the child is frozen.
 * - A process that has ended with an exit code of 128 or more and was not waited for yet. CRIU restores only
 * the lower seven bits of the code (restore_one_zombie), and a target with older corrections does not repair
 * that.
 * - A process that is exiting. CRIU gives up with "zombie found while seizing". Its sources call this a race
 * in the kernel; how long it lasts depends on the machine's load.
 *
 * Reads the container's own /proc, because cgroups do not list processes that have ended.
 */
export function findUnsettled(initPid: number): Unsettled {
  using proc = procInside(`/proc/${initPid}/root`);
  // CRIU itself will report what is wrong.
  if (proc === undefined) return { vfork: false, ending: false, exitCodes: new Map() };
  const parents = new Set<string>();
  const exitCodes = new Map<string, number>();
  let ending = false;
  for (const pid of listFolder(proc.path)) {
    if (!/^\d+$/.test(pid)) continue;
    const fields = statFields(proc, pid);
    parents.add(fields[1] ?? "0");
    ending ||= isEnding(fields);
    // The main thread may exit first. CRIU refuses the process until the other threads have exited too.
    if (fields[0] === "Z" && Number(fields[17]) > 1)
      ending ||= threadsOf(proc, pid).some((thread) => isEnding(statFields(proc, thread)));
    const exitCode = Number(fields[49]) >> 8;
    if (fields[0] === "Z" && exitCode >= 128) exitCodes.set(pid, exitCode);
  }
  // Only a process that has a child can be waiting in vfork.
  const vfork = [...parents].some((pid) => pid !== "0" && waitsForVfork(proc, pid));
  return { vfork, ending, exitCodes };
}

/** Returns the fields of a task's stat file that follow its name. */
const statFields = (proc: FolderInside, task: string): string[] =>
  fieldsOfStat(readOfProc(proc, `${task}/stat`).trim());

/** Returns the folders of a process's threads, relative to /proc. */
function threadsOf(proc: FolderInside, pid: string): string[] {
  using tasks = folderInside(proc.path, `${pid}/task`);
  return tasks === undefined ? [] : listFolder(tasks.path).map((tid) => `${pid}/task/${tid}`);
}

function waitsForVfork(proc: FolderInside, pid: string): boolean {
  return threadsOf(proc, pid).some((thread) => {
    const [call = "", flags = "0x0"] = readOfProc(proc, `${thread}/syscall`).trim().split(" ");
    if (call !== VFORK && !(call === CLONE && (Number(flags) & CLONE_VFORK) !== 0)) return false;
    // A thread that was frozen on its way out of the call still shows the call's number.
    const place = readOfProc(proc, `${thread}/wchan`).trim();
    return place === "0" || place === "" || /fork|clone/.test(place);
  });
}
