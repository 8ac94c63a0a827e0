/** Finds and kills the processes that an exec has started in a container, by their Unix session. */

import { readdir, readFile, readlink } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

import { fieldsOfStat, readBootId } from "../../../shared/linux/proc.ts";
import { isAlive, processStat } from "../../../shared/linux/process.ts";
import { sendSignal } from "../../../shared/programs/send-signal.ts";

/**
 * The first process of an exec. runc makes it the leader of a Unix session, whose number is the leader's pid.
 * Processes that it starts stay in that session unless they call setsid; those then belong to the container
 * and not to the exec.
 */
export interface SessionLeader {
  readonly pid: number;
  /** Start time in clock ticks since boot. */
  readonly startTicks: number;
  /** Target of the link /proc/PID/ns/pid. It is never the host's own namespace. */
  readonly pidNamespace: string;
  readonly bootId: string;
}

const SCAN_PAUSE_MS = 20;

/**
 * Returns what is needed to kill the session of the leader `pid` later. If the leader has already ended, the
 * other processes of its session tell the namespace. Returns undefined when no process of the session is left
 * in a container.
 */
export async function describeLeader(pid: number): Promise<SessionLeader | undefined> {
  const bootId = readBootId();
  const startTicks = processStat(pid)?.startTicks ?? -1;
  const own = await readlink("/proc/self/ns/pid");
  const pidNamespace =
    (await pidNamespaceOf(pid)) ??
    (await sessionProcesses(pid)).map((member) => member.pidNamespace).find((namespace) => namespace !== own);
  if (pidNamespace === undefined || pidNamespace === own) return undefined;
  return { pid, startTicks, pidNamespace, bootId };
}

/** How long to wait until killed processes are gone. */
export const KILL_WITHIN_MS = 5_000;

/**
 * Sends SIGKILL to the leader and all other processes of its session until none is left. Returns false when
 * one is left after KILL_WITHIN_MS: a frozen process dies only when it is thawed.
 */
export async function killUnixSession(leader: SessionLeader): Promise<boolean> {
  // The kernel does not reuse a pid while a session has that number. The pid can therefore belong to another
  // process only when the whole session is gone, and then the start time or the namespace differs.
  if (readBootId() !== leader.bootId) return true;
  const deadline = performance.now() + KILL_WITHIN_MS;
  for (;;) {
    const stat = processStat(leader.pid);
    if (stat !== undefined && stat.startTicks !== leader.startTicks) return true;
    const members = await membersOf(leader);
    if (members.length === 0) return true;
    for (const pid of members) sendSignal(pid, "SIGKILL");
    // A process may have forked after it was listed and before it died: look again.
    if (performance.now() > deadline) return false;
    await delay(SCAN_PAUSE_MS);
  }
}

/** Never returns a process of the host itself, because `describeLeader` rejects the host's own namespace. */
async function membersOf(leader: SessionLeader): Promise<number[]> {
  const members = await sessionProcesses(leader.pid);
  return members.filter((member) => member.pidNamespace === leader.pidNamespace).map((member) => member.pid);
}

/** Returns the living processes of a session. Zombies do not count. */
async function sessionProcesses(session: number): Promise<{ pid: number; pidNamespace: string }[]> {
  const found: { pid: number; pidNamespace: string }[] = [];
  for (const name of await readdir("/proc")) {
    const pid = Number(name);
    if (!Number.isInteger(pid)) continue;
    const text = await readFile(`/proc/${pid}/stat`, "latin1").catch(() => "");
    const [, , , number] = fieldsOfStat(text);
    if (Number(number) !== session || !isAlive(pid)) continue;
    const pidNamespace = await pidNamespaceOf(pid);
    if (pidNamespace !== undefined) found.push({ pid, pidNamespace });
  }
  return found;
}

/** Returns undefined when there is no such process, or only a zombie. */
function pidNamespaceOf(pid: number): Promise<string | undefined> {
  return readlink(`/proc/${pid}/ns/pid`).catch(() => undefined);
}

/** Returns the pids of host processes that have `text` as an argument. Skips containers, whose arguments can take gigabytes. */
export async function processesWithArgument(text: string): Promise<number[]> {
  const found: number[] = [];
  const own = await readlink("/proc/self/ns/pid");
  for (const name of await readdir("/proc")) {
    const pid = Number(name);
    if (!Number.isInteger(pid) || pid === process.pid || (await pidNamespaceOf(pid)) !== own) continue;
    const commandLine = await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "");
    if (commandLine.split("\0").includes(text)) found.push(pid);
  }
  return found;
}

export async function childrenOf(parents: readonly number[]): Promise<number[]> {
  const pids = (await readdir("/proc")).map(Number).filter(Number.isInteger);
  return pids.filter((pid) => parents.includes(processStat(pid)?.parentPid ?? 0));
}
