/** Gives memory that moves have used back to the kernel, at a time when no container is waiting for the agent. */

import koffi from "koffi";

import { findCollect } from "../stream/garbage.ts";

const trimHeap = koffi.load("libc.so.6").func("int malloc_trim(size_t pad)");

const LOOK_MS = 250;
/** Between two moves of a drain, a target is idle for fewer looks than this. */
const CALM_LOOKS = 3;
/** A full garbage collection stops the agent for about 100 ms, so it is not worth running for less than this. */
const WORTH_BYTES = 24 * 1024 * 1024;
/** This much is returned even between two moves of a drain. */
const URGENT_BYTES = 4 * WORTH_BYTES;

export interface OwnMemory {
  readonly usedBytes: () => number;
  readonly collect: () => void;
  /** Returns freed memory to the kernel. By itself, glibc does that only at the end of its heap. */
  readonly trim: () => void;
}

const THIS_PROCESS: OwnMemory = {
  usedBytes: () => {
    // External buffers count towards V8's next collection, even if few of their pages are resident.
    const { external, rss } = process.memoryUsage();
    return rss + external;
  },
  // Another thread frees the collected buffers, and the second collection waits for it.
  collect: () => (["major", "minor"] as const).forEach((type) => findCollect()({ type })),
  trim: () => void trimHeap(0),
};

/**
 * A move leaves tens of megabytes of dead buffers. V8 would collect them when the next move adds more, which
 * may be in its blackout.
 */
export function returnMemoryAfterMoves(isMoving: () => boolean, memory = THIS_PROCESS): Disposable {
  let restingBytes = memory.usedBytes();
  let calmLooks = CALM_LOOKS;
  const timer = setInterval(() => {
    calmLooks = isMoving() ? 0 : calmLooks + 1;
    if (calmLooks === 0 || calmLooks > CALM_LOOKS) return;
    if (memory.usedBytes() - restingBytes < (calmLooks < CALM_LOOKS ? URGENT_BYTES : WORTH_BYTES)) return;
    memory.collect();
    memory.trim();
    restingBytes = memory.usedBytes();
  }, LOOK_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
