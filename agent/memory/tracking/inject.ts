/**
 * Creates a userfaultfd inside another process.
 *
 * A userfaultfd belongs to the memory of the process that creates it, so a tracked process has to create its
 * own. Its threads are stopped for some hundred microseconds. One of them executes the system call with an
 * instruction that every process has in its vDSO, so nothing is written into its memory. It then continues
 * with its old registers, and the kernel restarts a system call that was interrupted.
 *
 * If the tracer is killed in the middle of this, a thread is left with wrong registers. Therefore this runs
 * in a process of its own, which does nothing else (main.ts).
 */

import { closeSync, openSync, readdirSync, readSync } from "node:fs";

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import { type Registers, TracedThread, type TraceStop } from "../../native/ptrace.ts";
import { SYS_USERFAULTFD, USERFAULTFD_FLAGS } from "../../native/userfaultfd.ts";
import { readText } from "../../../shared/linux/proc.ts";

/**
 * How long all threads of a process may take to stop, and so the longest time that the process does not run.
 * A process that cannot be stopped in time is left alone.
 */
const PATIENCE_MS = 100;
const SYS_CLOSE = 3;
const SYSCALL_INSTRUCTION = Buffer.from([0x0f, 0x05]);
const VDSO_BYTES = 64 * 1024;

/**
 * Creates a userfaultfd inside a process.
 * @param whileStopped is called before the process goes on, when none of its threads is inside a system call
 * @returns The descriptor in this process; the tracked process keeps none.
 * @throws GodwitError when the process cannot be stopped in time, is gone, or is not a 64-bit one. With code
 * "unavailable" threads of it remain stopped, and only the end of this process releases them.
 */
export function makeUserfaultfdIn(pid: number, whileStopped?: (userfaultfd: number) => void): number {
  const deadlineMs = performance.now() + PATIENCE_MS;
  const instruction = findSyscallInstruction(pid);
  const threads = new Map<number, TracedThread>();
  const stopped = new Set<TracedThread>();
  const refused = (why: string): GodwitError => new GodwitError("refused", `process ${pid} ${why}`);
  try {
    // Threads may be created while others are being stopped.
    for (let before = -1; before !== threads.size;) {
      before = threads.size;
      for (const tid of threadsOf(pid)) {
        if (threads.has(tid)) continue;
        const thread = TracedThread.seize(tid);
        threads.set(tid, thread);
        thread.interrupt();
      }
      for (const thread of threads.values()) {
        if (stopped.has(thread)) continue;
        const stop = thread.waitForStop(deadlineMs);
        if (stop === undefined) throw refused(`does not stop within ${PATIENCE_MS} ms`);
        if (stop.kind === "gone") throw refused("has ended");
        stopped.add(thread);
        if (stop.kind === "stopped") throw refused("is stopped (SIGSTOP)");
        thread.keepWaiting();
      }
    }
    const leader = threads.get(pid);
    if (leader === undefined) throw refused("has no main thread");
    const userfaultfd = callsIn(leader, instruction, (call) => {
      const theirs = call(SYS_USERFAULTFD, USERFAULTFD_FLAGS);
      if (theirs < 0) throw refused(`cannot create a userfaultfd: errno ${-theirs}`);
      try {
        return takeDescriptor(pid, theirs);
      } finally {
        call(SYS_CLOSE, theirs);
      }
    });
    try {
      whileStopped?.(userfaultfd);
    } catch (error) {
      closeSync(userfaultfd);
      throw error;
    }
    return userfaultfd;
  } finally {
    for (const thread of stopped) if (thread.detach()) threads.delete(thread.tid);
    // The kernel reports the end of the main thread only after the others have been reaped.
    letGo([...threads.values()].reverse());
  }
}

/**
 * How long to wait for threads that were slow to stop. A thread that waits in vfork stops only when its child
 * starts a program, and a heavily loaded host delays all threads.
 */
const LET_GO_MS = 3_000;

/**
 * Releases threads that were asked to stop and have not stopped yet. Without this, each would hang as soon as
 * it stops. Reaps those that were killed, for which their parent would wait as long as the tracer lives.
 */
function letGo(threads: readonly TracedThread[]): void {
  const deadlineMs = performance.now() + LET_GO_MS;
  const release = (thread: TracedThread): void => {
    const stop = thread.waitForStop(deadlineMs);
    if (stop === undefined)
      throw new GodwitError("unavailable", `thread ${thread.tid} did not stop and cannot be released`);
    if (stop.kind !== "gone" && !thread.detach()) release(thread);
  };
  attemptAllSync(threads.map((thread) => () => release(thread)));
}

/**
 * Executes system calls in a stopped thread. Its registers and signal mask are restored when this returns or
 * throws.
 */
function callsIn<T>(
  thread: TracedThread,
  instruction: bigint,
  body: (call: (number: number, first: number) => number) => T,
): T {
  thread.abortSequence();
  const registers = thread.registers();
  if (!registers.is64Bit) throw new GodwitError("refused", `process ${thread.tid} is not a 64-bit process`);
  const mask = thread.signalMask();
  thread.setSignalMask(Buffer.alloc(mask.byteLength, 0xff));
  try {
    return body((number, first) => call(thread, registers.forCall(instruction, number, first)));
  } finally {
    attemptAllSync([() => thread.setRegisters(registers), () => thread.setSignalMask(mask)]);
    // Stop the thread once more, at a point where the kernel checks whether to restart the thread's own
    // system call.
    thread.interrupt();
    thread.continue();
    mustStop(thread);
  }
}

/**
 * How long a stopped thread may take to make a call or to get its own registers back. The limit allows for a
 * very busy host, because giving up half-way would kill the thread.
 */
const MUST_STOP_MS = 300_000;

function mustStop(thread: TracedThread): TraceStop {
  return thread.waitForStop(performance.now() + MUST_STOP_MS) ?? { kind: "gone" };
}

function call(thread: TracedThread, registers: Registers): number {
  thread.setRegisters(registers);
  // The thread stops twice: when it enters the system call and when it leaves it.
  for (let stops = 0; stops < 2; stops += 1) {
    thread.continueToSyscall();
    const stop = mustStop(thread);
    if (stop.kind !== "syscall")
      throw new GodwitError(
        "internal",
        `process ${thread.tid} did not complete a system call for the tracer: ${stop.kind}`,
      );
    if (stops === 0) thread.skipUnless(registers);
  }
  return Number(thread.registers().result);
}

function threadsOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(Number);
  } catch (cause) {
    throw new GodwitError("refused", `process ${pid} has ended`, { cause });
  }
}

/**
 * Finds the vDSO in the text of /proc/PID/maps. A mapped file may have the same name, but never inode 0.
 * Pure.
 */
export function vdsoIn(maps: string): AddressRange | undefined {
  const [, start, end] = /^([0-9a-f]+)-([0-9a-f]+) r.xp \S+ \S+ 0 +\[vdso\]$/m.exec(maps) ?? [];
  return start === undefined || end === undefined
    ? undefined
    : { start: parseInt(start, 16), end: parseInt(end, 16) };
}

/** Returns the address of a `syscall` instruction in the process's vDSO. */
function findSyscallInstruction(pid: number): bigint {
  const range = vdsoIn(readText(`/proc/${pid}/maps`));
  if (range === undefined) throw new GodwitError("refused", `process ${pid} has no vDSO`);
  const { end, start } = range;
  const bytes = Buffer.alloc(Math.min(end - start, VDSO_BYTES));
  using opened = new DisposableStack();
  const memory = opened.adopt(openSync(`/proc/${pid}/mem`, "r"), closeSync);
  const read = readSync(memory, bytes, 0, bytes.byteLength, start);
  const at = bytes.subarray(0, read).indexOf(SYSCALL_INSTRUCTION);
  if (at < 0) throw new GodwitError("refused", `process ${pid} has no syscall instruction in its vDSO`);
  return BigInt(start + at);
}
