/**
 * Counts the requests of native asynchronous I/O (io_submit) that a process has in flight. A ring shows only those
 * that have completed, and neither /proc nor a system call tells of the others. So this reads the count of
 * references that the kernel keeps for each context (`kioctx.reqs` in fs/aio.c).
 */

import { closeSync, openSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { KernelTypes } from "../../native/btf.ts";
import { KernelMemory } from "../../native/kernel-memory.ts";
import { readLink, readText } from "../../../shared/linux/proc.ts";
import { sharedMappingsOf } from "../../native/shared-mappings.ts";
import { addressOf, openStreamPair } from "../../native/sockets.ts";
import { syscall } from "../../../shared/linux/system-call.ts";

const SYS_IO_SETUP = 206;
const SYS_IO_DESTROY = 207;
const SYS_IO_SUBMIT = 209;
const IOCB_CMD_POLL = 5;
const POLLIN = 1;
/** The lowest bits of a percpu_ref's pointer are flags. */
const FLAG_BITS = 3n;

export interface AioState {
  /** No request is in flight. */
  readonly isIdle: boolean;
  /** A request waits for a descriptor to become ready (IOCB_CMD_POLL), which may take for ever. */
  readonly polls: boolean;
}

interface Context {
  readonly references: bigint;
  /** No request has completed while the references were added up, so none was missed. */
  readonly isExact: boolean;
  readonly polls: boolean;
}

class AioContexts {
  readonly #kernel: KernelMemory;
  readonly #at;
  /** The reference count of a context without requests. */
  readonly #idle: bigint;

  constructor() {
    using types = new KernelTypes();
    const requests = types.offsetOf("kioctx", "reqs");
    this.#kernel = new KernelMemory(types);
    this.#at = {
      table: types.offsetOf("mm_struct", "ioctx_table"),
      size: types.offsetOf("kioctx_table", "nr"),
      contexts: types.offsetOf("kioctx_table", "table"),
      counters: requests + types.offsetOf("percpu_ref", "percpu_count_ptr"),
      data: requests + types.offsetOf("percpu_ref", "data"),
      count: types.offsetOf("percpu_ref_data", "count"),
      tail: types.offsetOf("kioctx", "tail"),
      cancellable: types.offsetOf("kioctx", "active_reqs"),
    };
    this.#idle = this.#calibrate();
  }

  /** Returns the idle reference count. It is a kernel internal, so it is trusted only if a test request raises it by one. */
  #calibrate(): bigint {
    using undo = new DisposableStack();
    const [silent] = openStreamPair(4096).map((end) => undo.adopt(end, closeSync));
    const id = Buffer.alloc(8);
    if (Number(syscall(SYS_IO_SETUP, "int", 1, "void *", id)) < 0) throw new Error("io_setup has failed");
    undo.defer(() => syscall(SYS_IO_DESTROY, "uint64_t", id.readBigUInt64LE()));
    const [before] = this.#contextsOf(process.pid);
    const request = Buffer.allocUnsafeSlow(64).fill(0);
    request.writeUInt16LE(IOCB_CMD_POLL, 16);
    request.writeUInt32LE(silent ?? 0, 20);
    request.writeUInt32LE(POLLIN, 24);
    const list = BigUint64Array.of(BigInt(addressOf(request)));
    syscall(SYS_IO_SUBMIT, "uint64_t", id.readBigUInt64LE(), "long", 1, "void *", list);
    const [after] = this.#contextsOf(process.pid);
    if (before?.polls !== false || after?.polls !== true || after.references !== before.references + 1n)
      throw new Error("this kernel counts requests in an unknown way");
    return before.references;
  }

  stateOf(pid: number): AioState {
    const contexts = this.#contextsOf(pid);
    return {
      isIdle: contexts.every(({ references, isExact }) => isExact && references === this.#idle),
      polls: contexts.some(({ polls }) => polls),
    };
  }

  #contextsOf(pid: number): Context[] {
    const kernel = this.#kernel;
    using opened = new DisposableStack();
    // This descriptor leads to the process's mm_struct, and keeps it from being freed.
    const memory = opened.adopt(openSync(`/proc/${pid}/mem`, "r"), closeSync);
    const table = kernel.word(kernel.objectOf(memory) + this.#at.table);
    const length = table === 0n ? 0 : Number(BigInt.asUintN(16, kernel.word(table + this.#at.size)));
    return Array.from({ length }, (_, index) => kernel.word(table + this.#at.contexts + BigInt(index * 8)))
      .filter((context) => context !== 0n)
      .map((context) => this.#read(context));
  }

  #read(context: bigint): Context {
    const kernel = this.#kernel;
    const at = this.#at;
    const tail = kernel.word(context + at.tail);
    const counters = kernel.word(context + at.counters) & ~FLAG_BITS;
    let references = kernel.word(kernel.word(context + at.data) + at.count);
    for (const offset of kernel.cpuOffsets) references += kernel.word(counters + offset);
    return {
      references: BigInt.asUintN(64, references),
      isExact: tail === kernel.word(context + at.tail),
      polls: kernel.word(context + at.cancellable) !== context + at.cancellable,
    };
  }
}

let contexts: AioContexts | undefined;

/** A ring has this name in /proc/PID/maps. */
export const AIO_RING = "/[aio] (deleted)";

/** Tells whether any process on the host has an AIO ring. That is much faster than checking each process. */
export const isAioInUse = (): boolean => readText("/proc/sys/fs/aio-nr") !== "0\n";

export const usesAio = (pid: number): boolean =>
  sharedMappingsOf(pid).some((link) => readLink(link) === AIO_RING);

/**
 * Returns the state of a process's AIO requests. The first call takes about 50 ms.
 * @throws GodwitError `refused` when this host cannot tell.
 */
export function aioStateOf(pid: number): AioState {
  try {
    contexts ??= new AioContexts();
  } catch (cause) {
    throw new GodwitError(
      "refused",
      `a process uses native asynchronous I/O (io_submit), and this host cannot see whether requests are in flight: ${GodwitError.from(cause).message}; that needs Linux 5.19 with BPF and BTF`,
      { cause },
    );
  }
  try {
    return contexts.stateOf(pid);
  } catch {
    // The process has exited or destroyed an AIO context in the meantime.
    return { isIdle: !usesAio(pid), polls: false };
  }
}
