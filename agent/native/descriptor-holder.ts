/**
 * Keeps this process's file descriptors open after its death.
 *
 * This is done by a second process that shares the descriptor table (CLONE_FILES). It must not run any JavaScript,
 * because V8 withholds parts of its memory from forked processes. Therefore it begins inside the C library's pause(),
 * on a stack of its own, and stays there.
 */

import { constants } from "node:os";

import koffi from "koffi";

import { mapMemory } from "./anonymous-memory.ts";

const libc = koffi.load(null);
const dlsym = libc.func("void *dlsym(void *handle, const char *name)");
const clone = libc.func("int clone(void *function, uintptr_t stack, int flags, void *argument)");
const sigfillset = libc.func("int sigfillset(void *set)");
const pthreadSigmask = libc.func("int pthread_sigmask(int how, const void *set, void *old)");

const CLONE_FILES = 0x400;
const SIG_SETMASK = 2;
/** sizeof(sigset_t) in the C library. */
const SIGSET_BYTES = 128;
const STACK_BYTES = 64 * 1024;

/**
 * Starts the second process and returns its pid. Whatever this process has opened or opens later stays open
 * when it dies, until the second one is ended too. Call this early, because the second process also keeps
 * this process's memory as it is now.
 */
export function holdDescriptors(): number {
  using stack = mapMemory(STACK_BYTES, "write");
  const [all, before] = [Buffer.alloc(SIGSET_BYTES), Buffer.alloc(SIGSET_BYTES)];
  sigfillset(all);
  // Only SIGKILL may reach the second process: other signals would call this process's handlers in it.
  pthreadSigmask(SIG_SETMASK, all, before);
  const pid = Number(clone(dlsym(null, "pause"), stack.end, CLONE_FILES | constants.signals.SIGCHLD, null));
  const errno = koffi.errno();
  pthreadSigmask(SIG_SETMASK, before, null);
  if (pid < 0) throw new Error(`clone: errno ${errno}`);
  return pid;
}
