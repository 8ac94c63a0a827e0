/**
 * ptrace(2) and waitpid(2) for threads that are not children of this process, on x86_64.
 *
 * Tracing belongs to one thread. All calls here are synchronous and must be made on the same thread.
 */

import { closeSync, openSync, readSync } from "node:fs";

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import { WNOHANG } from "../../shared/linux/kernel-constants.ts";

const libc = koffi.load(null);
const ptraceCall = libc.func("long ptrace(int request, int pid, uintptr_t address, uintptr_t data)");
const ptraceBuffer = libc.func("long ptrace(int request, int pid, uintptr_t address, void *data)");
const waitpid = libc.func("int waitpid(int pid, _Out_ int *status, int options)");

const PTRACE_CONT = 7;
const PTRACE_GETREGS = 12;
const PTRACE_SETREGS = 13;
const PTRACE_DETACH = 17;
const PTRACE_SYSCALL = 24;
const PTRACE_SEIZE = 0x4206;
const PTRACE_INTERRUPT = 0x4207;
const PTRACE_GETSIGMASK = 0x420a;
const PTRACE_SETSIGMASK = 0x420b;
const AUDIT_ARCH_X86_64 = 0xc000_003e;
const PTRACE_GET_SYSCALL_INFO = 0x420e;
const PTRACE_GET_RSEQ_CONFIGURATION = 0x420f;
const PTRACE_O_TRACESYSGOOD = 1;
const PTRACE_O_SUSPEND_SECCOMP = 1 << 21;
const EVENT_STOP = 128;
const SIGTRAP = 5;
const WALL = 0x40000000;
const SIGNAL_SET_BYTES = 8;

/** Size of struct user_regs_struct, which has 27 words. */
const REGISTERS_BYTES = 27 * 8;
/** Index of some registers in that struct. */
const Word = { r10: 7, rax: 10, rdx: 12, rdi: 14, origRax: 15, rip: 16, cs: 17 } as const;
const [EINTR, ERESTARTNOHAND] = [4n, 514n];
/** Any stop ends these calls with EINTR. Each entry tests whether the call has no timeout, as in agent/c/tasks/waits.c. */
const ENDLESS = new Map<bigint, (rdx: bigint, r10: bigint) => boolean>([
  [65n, () => true], // semop
  [128n, (rdx) => rdx === 0n], // rt_sigtimedwait
  [220n, (_, r10) => r10 === 0n], // semtimedop
  [232n, (_, r10) => BigInt.asIntN(32, r10) < 0n], // epoll_wait
  [281n, (_, r10) => BigInt.asIntN(32, r10) < 0n], // epoll_pwait
  [441n, (_, r10) => r10 === 0n], // epoll_pwait2
]);
const CODE_SEGMENT_64 = 0x33n;

export type TraceStop =
  | { readonly kind: "interrupted" }
  | { readonly kind: "syscall" }
  | { readonly kind: "signal"; readonly signal: number }
  | { readonly kind: "stopped" }
  | { readonly kind: "gone" };

function must(result: number | bigint, call: string): void {
  if (Number(result) === -1) throw failed(call);
}

/** A thread that this process traces. Seccomp filters do not apply to it meanwhile. */
export class TracedThread {
  readonly tid: number;
  #pendingSignal = 0;

  private constructor(tid: number) {
    this.tid = tid;
  }

  /** @throws when the thread is gone, or is traced by another process. */
  static seize(tid: number): TracedThread {
    must(
      ptraceCall(PTRACE_SEIZE, tid, 0, PTRACE_O_TRACESYSGOOD | PTRACE_O_SUSPEND_SECCOMP),
      `ptrace(SEIZE, ${tid})`,
    );
    return new TracedThread(tid);
  }

  interrupt(): void {
    must(ptraceCall(PTRACE_INTERRUPT, this.tid, 0, 0), "ptrace(INTERRUPT)");
  }

  /**
   * Waits for the next stop. Returns undefined when there is none before `deadlineMs` (on the clock of
   * performance.now).
   */
  waitForStop(deadlineMs: number): TraceStop | undefined {
    const status = [0];
    for (;;) {
      const pid = Number(waitpid(this.tid, status, WALL | WNOHANG));
      if (pid === this.tid) break;
      if (pid < 0) return { kind: "gone" };
      if (performance.now() > deadlineMs) return undefined;
      Atomics.wait(IDLE, 0, 0, 0.05);
    }
    const value = status[0] ?? 0;
    if ((value & 0xff) !== 0x7f) return { kind: "gone" };
    const signal = (value >> 8) & 0xff;
    if (value >> 16 === EVENT_STOP) return { kind: signal === SIGTRAP ? "interrupted" : "stopped" };
    if (signal === (SIGTRAP | 0x80)) return { kind: "syscall" };
    this.#pendingSignal = signal;
    return { kind: "signal", signal };
  }

  registers(): Registers {
    const words = new BigUint64Array(REGISTERS_BYTES / 8);
    must(ptraceBuffer(PTRACE_GETREGS, this.tid, 0, new Uint8Array(words.buffer)), "ptrace(GETREGS)");
    return new Registers(words);
  }

  setRegisters(registers: Registers): void {
    must(
      ptraceBuffer(PTRACE_SETREGS, this.tid, 0, new Uint8Array(registers.words.buffer)),
      "ptrace(SETREGS)",
    );
  }

  /** If this stop has interrupted a wait that has no timeout, makes the kernel restart the call. */
  keepWaiting(): void {
    const registers = this.registers();
    const { [Word.origRax]: call = 0n, [Word.r10]: r10 = 0n, [Word.rdx]: rdx = 0n } = registers.words;
    if (!registers.is64Bit || registers.result !== -EINTR || ENDLESS.get(call)?.(rdx, r10) !== true) return;
    registers.words[Word.rax] = -ERESTARTNOHAND;
    this.setRegisters(registers);
  }

  /** Aborts the thread's restartable sequence (rseq). The kernel would no longer do so once the thread runs other code. */
  abortSequence(): void {
    const area = new BigUint64Array(3);
    must(ptraceBuffer(PTRACE_GET_RSEQ_CONFIGURATION, this.tid, area.byteLength, area), "ptrace(GET_RSEQ)");
    if (!area[0]) return;
    using opened = new DisposableStack();
    const memory = opened.adopt(openSync(`/proc/${this.tid}/mem`, "r"), closeSync);
    const wordsAt = (address = 0n): BigUint64Array => {
      const words = new BigUint64Array(4);
      if (address !== 0n) readSync(memory, words, 0, words.byteLength, address);
      return words;
    };
    const [, start = 0n, bytes = 0n, abort = 0n] = wordsAt(wordsAt(area[0])[1]);
    const registers = this.registers();
    if (BigInt.asUintN(64, (registers.words[Word.rip] ?? 0n) - start) >= bytes) return;
    registers.words[Word.rip] = abort;
    this.setRegisters(registers);
  }

  /**
   * Call this when the thread enters a system call. It may have run code of its own on the way, without seccomp, so any
   * other call than the one of `wanted` is skipped, and fails with ENOSYS.
   */
  skipUnless({ words }: Registers): void {
    const info = Buffer.alloc(32);
    must(ptraceBuffer(PTRACE_GET_SYSCALL_INFO, this.tid, info.byteLength, info), "ptrace(GET_SYSCALL_INFO)");
    const now = this.registers();
    const isWanted = now.words[Word.origRax] === words[Word.rax] && now.words[Word.rdi] === words[Word.rdi];
    if (isWanted && info.readUInt32LE(4) === AUDIT_ARCH_X86_64) return;
    now.words[Word.origRax] = -1n;
    this.setRegisters(now);
  }

  signalMask(): Buffer {
    const mask = Buffer.alloc(SIGNAL_SET_BYTES);
    must(ptraceBuffer(PTRACE_GETSIGMASK, this.tid, SIGNAL_SET_BYTES, mask), "ptrace(GETSIGMASK)");
    return mask;
  }

  setSignalMask(mask: Uint8Array): void {
    must(ptraceBuffer(PTRACE_SETSIGMASK, this.tid, SIGNAL_SET_BYTES, mask), "ptrace(SETSIGMASK)");
  }

  /** Continues the thread until it enters or leaves a system call. */
  continueToSyscall(): void {
    must(ptraceCall(PTRACE_SYSCALL, this.tid, 0, 0), "ptrace(SYSCALL)");
  }

  continue(): void {
    must(ptraceCall(PTRACE_CONT, this.tid, 0, 0), "ptrace(CONT)");
  }

  /**
   * Releases a stopped thread and delivers the signal that it was stopped for. Returns false for a thread that
   * was killed meanwhile: it stays a zombie until `waitForStop` has reaped it.
   */
  detach(): boolean {
    return Number(ptraceCall(PTRACE_DETACH, this.tid, 0, this.#pendingSignal)) === 0;
  }
}

const IDLE = new Int32Array(new SharedArrayBuffer(4));

/** A thread's general registers. */
export class Registers {
  readonly words: BigUint64Array<ArrayBuffer>;

  constructor(words: BigUint64Array<ArrayBuffer>) {
    this.words = words;
  }

  get is64Bit(): boolean {
    return this.words[Word.cs] === CODE_SEGMENT_64;
  }

  get result(): bigint {
    return BigInt.asIntN(64, this.words[Word.rax] ?? 0n);
  }

  /** Returns registers with which the thread executes the `syscall` instruction at `address`. */
  forCall(address: bigint, number: number, first: number): Registers {
    const words = this.words.slice();
    words[Word.rip] = address;
    words[Word.rax] = BigInt(number);
    words[Word.rdi] = BigInt(first);
    // Without this, the kernel would believe that it has to restart a system call of the thread's own.
    words[Word.origRax] = 0xffff_ffff_ffff_ffffn;
    return new Registers(words);
  }
}
