/**
 * System calls on processes, namespaces and mounts for which Node has no API.
 *
 * unshare, setns and mount act on the calling thread, or on what it shares with its process. Node's own
 * asynchronous file calls run on other threads, which are not affected. After one of these calls, use
 * synchronous file calls only, until execve has replaced the process.
 */

import { readFileSync } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";

import { GodwitError } from "../error.ts";
import { sendSignal } from "../programs/send-signal.ts";
import { failed } from "./errno.ts";
import { WNOHANG } from "./kernel-constants.ts";
import { callOnThread, syscall } from "./system-call.ts";
import { fieldsOfStat, listFolder, readText } from "./proc.ts";

const libc = koffi.load(null);
const prctl = libc.func(
  "int prctl(int option, unsigned long a, unsigned long b, unsigned long c, unsigned long d)",
);
const waitid = libc.func("int waitid(int idtype, unsigned int id, _Out_ uint8_t *info, int options)");
const unshareCall = libc.func("int unshare(int flags)");
const setnsCall = libc.func("int setns(int fd, int flags)");
const mountCall = libc.func(
  "int mount(const char *source, const char *target, const char *type, unsigned long flags, const char *data)",
);
const sethostname = libc.func("int sethostname(const char *name, size_t length)");
const setHandler = libc.func("void *signal(int number, void *handler)");
const umount2 = libc.func("int umount2(const char *target, int flags)");

const PR_SET_CHILD_SUBREAPER = 36;
const P_ALL = 0;
const P_PID = 1;
const WEXITED = 4;
const WNOWAIT = 0x01000000;
const CLD_EXITED = 1;
/** sizeof(siginfo_t) on every 64-bit Linux. */
const SIGINFO_BYTES = 128;

export const Namespace = {
  mount: 0x00020000,
  cgroup: 0x02000000,
  uts: 0x04000000,
  ipc: 0x08000000,
  network: 0x40000000,
  /**
   * Not a namespace, but the root, the working folder and the umask. They must be unshared before
   * setns(mount).
   */
  fileSystemState: 0x00000200,
} as const;

export const MountFlag = {
  none: 0,
  noSuid: 2,
  noDev: 4,
  noExec: 8,
  remount: 32,
  noAccessTimes: 1024,
  bind: 4096,
  move: 8192,
  recursive: 16384,
  private: 1 << 18,
  shared: 1 << 20,
} as const;

/** Makes this process the new parent of its descendants whose own parent dies. */
export function becomeSubreaper(): void {
  if (prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) !== 0) throw failed("prctl(PR_SET_CHILD_SUBREAPER)");
}

export interface ChildExit {
  readonly pid: number;
  /** Exit code as a shell reports it: the exit status, or 128 + the signal's number. */
  readonly code: number;
  /** Number of the signal that killed the process; 0 for an ordinary exit. */
  readonly signal: number;
}

/** Returns a child that has died and was not reaped yet, or undefined. Does not reap it. */
export function peekDeadChild(): ChildExit | undefined {
  return wait(P_ALL, 0, WEXITED | WNOHANG | WNOWAIT);
}

/** Reaps this child if it has died, else returns undefined. */
export function reapChild(pid: number): ChildExit | undefined {
  return wait(P_PID, pid, WEXITED | WNOHANG);
}

function wait(idType: number, id: number, options: number): ChildExit | undefined {
  const info = Buffer.alloc(SIGINFO_BYTES);
  for (;;) {
    if (waitid(idType, id, info, options) === 0) break;
    const errno = koffi.errno();
    if (errno === constants.errno.ECHILD) return undefined;
    if (errno !== constants.errno.EINTR) throw failed("waitid");
  }
  const pid = info.readInt32LE(12 + 4);
  if (pid === 0) return undefined;
  const status = info.readInt32LE(24);
  return info.readInt32LE(8) === CLD_EXITED
    ? { pid, code: status, signal: 0 }
    : { pid, code: 128 + status, signal: status };
}

export interface ProcessStat {
  /** One letter as in ps: R, S, D, T, t, Z, X, I. */
  readonly state: string;
  readonly parentPid: number;
  /** Pid of the leader of its Unix session. */
  readonly session: number;
  /** Counts also a main thread that has ended, and ended threads that a tracer has not reaped. */
  readonly threads: number;
  /** Clock ticks from boot to the process's start. Together with the pid, they identify a process for good. */
  readonly startTicks: number;
  /** For a zombie, how it ended, as in `ChildExit`. Meaningless for a process that is alive. */
  readonly exit: { readonly code: number; readonly signal: number };
}

/**
 * Returns undefined when there is no such process. A dead one that nobody has reaped still exists (state Z).
 */
export function processStat(pid: number): ProcessStat | undefined {
  let text: string;
  try {
    // Node reads UTF-8 in one native call, which is several times faster. It can only garble the name, which is skipped.
    text = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return undefined;
  }
  const fields = fieldsOfStat(text);
  const status = Number(fields[49]);
  const signal = status & 0x7f;
  return {
    state: fields[0] ?? "?",
    parentPid: Number(fields[1]),
    session: Number(fields[3]),
    threads: Number(fields[17]),
    startTicks: Number(fields[19]),
    exit: { code: signal === 0 ? status >> 8 : 128 + signal, signal },
  };
}

const SYS_KCMP = 312;
const KCMP_VM = 1;

/** Tells whether a process runs in the memory of its parent, as the child of a vfork does until its exec. */
export function borrowsMemory(pid: number): boolean {
  const parent = processStat(pid)?.parentPid ?? 0;
  return Number(syscall(SYS_KCMP, "int", pid, "int", parent, "int", KCMP_VM, "long", 0, "long", 0)) === 0;
}

/**
 * Returns a hard limit of this process, which the processes that it starts inherit.
 * @param name The limit's name in /proc/self/limits, without "Max".
 */
export function hardLimit(name: "nice priority" | "open files" | "realtime priority"): number {
  const limits = readFileSync("/proc/self/limits", "latin1");
  const value = new RegExp(`^Max ${name} +\\S+ +(\\S+)`, "m").exec(limits)?.[1];
  return value === "unlimited" ? Infinity : Number(value ?? 0);
}

const isDead = (state = ""): boolean => state === "Z" || state === "X";

/**
 * Tells whether the process with this pid and these start ticks is still alive. It looks like a zombie as soon as its main
 * thread has ended, but it keeps its files and sockets until the last thread has.
 * @param startTicks Leave it out to ask about whichever process has the pid now.
 */
export function isAlive(pid: number, startTicks?: number): boolean {
  const stat = processStat(pid);
  if (stat === undefined || (startTicks !== undefined && stat.startTicks !== startTicks)) return false;
  if (!isDead(stat.state)) return true;
  // The listing can miss a live thread while others exit. So the process is dead only if its dead threads match the kernel's
  // thread count. Only threads that are listed both before and after that count is read are certainly included in it.
  const folder = `/proc/${pid}/task`;
  const hasEnded = (tid: string): boolean => isDead(fieldsOfStat(readText(`${folder}/${tid}/stat`))[0]);
  const ended = listFolder(folder).filter(hasEnded);
  const threads = processStat(pid)?.threads ?? 0;
  return ended.filter(hasEnded).length < threads;
}

/** Returns the process that a JSON file names by its pid and start ticks; undefined unless it is alive. */
export function recordedProcess(path: string): { pid: number; startTicks: number } | undefined {
  let record: Record<string, unknown>;
  try {
    record = Object(JSON.parse(readFileSync(path, "utf8"))) as Record<string, unknown>;
  } catch {
    return undefined; // there is no file, or a power loss has damaged it: then that process is gone as well
  }
  const { pid, startTicks } = record;
  return typeof pid === "number" && typeof startTicks === "number" && isAlive(pid, startTicks)
    ? { pid, startTicks }
    : undefined;
}

/**
 * Signals the process with this pid and these start ticks, but no other process that has reused the pid.
 * Returns false when the process is gone.
 */
export function signalExactly(pid: number, startTicks: number, signal: NodeJS.Signals): boolean {
  // The pid could be reused between the check and the signal only if the kernel went through all pids meanwhile.
  if (!isAlive(pid, startTicks)) return false;
  return sendSignal(pid, signal);
}

/** @param namespaces A sum of `Namespace` values. */
export function unshare(namespaces: number): void {
  if (unshareCall(namespaces) !== 0) throw failed(`unshare(0x${namespaces.toString(16)})`);
}

/** @param descriptor An open /proc/PID/ns/… or /run/netns/…. */
export function enterNamespace(descriptor: number, namespace: number): void {
  if (setnsCall(descriptor, namespace) !== 0) throw failed(`setns(0x${namespace.toString(16)})`);
}

/** @param flags A sum of `MountFlag` values. */
export function mount(
  source: string,
  target: string,
  type: string | null,
  flags: number,
  data: string | null = null,
): void {
  if (mountCall(source, target, type, flags, data) !== 0)
    throw failed(`mount ${type ?? source} on ${target}`);
}

/** Works like `mount`, for a file system that has to read its disk first. */
export async function mountOnThread(
  source: string,
  target: string,
  type: string,
  flags: number,
  data: string,
): Promise<void> {
  const { errno, result } = await callOnThread(mountCall, source, target, type, flags, data);
  if (result !== 0) throw failed(`mount ${type} on ${target}`, errno);
}

const MNT_DETACH = 2;
/** Removes a mount and all mounts below it from the tree. They disappear for good when their last user does. */
export function detachMount(target: string): void {
  if (umount2(target, MNT_DETACH) !== 0) throw failed(`umount ${target}`);
}

const UMOUNT_NOFOLLOW = 8;
/**
 * Works like `detachMount`, but on another thread, because the kernel may have to write or free gigabytes first.
 * It does not report a failure: the caller looks at what is still mounted.
 */
export async function tryDetachMount(target: string): Promise<void> {
  await callOnThread(umount2, target, MNT_DETACH | UMOUNT_NOFOLLOW);
}

export function setHostName(name: string): void {
  if (sethostname(name, Buffer.byteLength(name)) !== 0) throw failed("sethostname");
}

/** The number of this system call is the same on every architecture. */
const SYS_CLOSE_RANGE = 436;
const CLOSE_RANGE_CLOEXEC = 4;

/**
 * Replaces this process by another program; the pid stays. Signals that Node ignores get their default action
 * back, and only the descriptors 0, 1 and 2 are passed on.
 * @param path Absolute path of the program.
 */
export function replaceProcess(path: string, argv: readonly string[], environment: NodeJS.ProcessEnv): never {
  for (const number of [constants.signals.SIGPIPE, constants.signals.SIGXFSZ]) setHandler(number, null);
  const all = 0xffff_ffff;
  if (Number(syscall(SYS_CLOSE_RANGE, "uint", 3, "uint", all, "uint", CLOSE_RANGE_CLOEXEC)) !== 0) {
    throw failed("close_range");
  }
  if (process.execve === undefined) throw new GodwitError("unavailable", "Node 24 or later is needed");
  process.execve(path, argv, environment);
  throw new GodwitError("internal", `${path} cannot be executed`);
}
