/** Shares out the threads of libuv's pool on which pages and chunks are read, hashed, compressed and encrypted. */

import { availableParallelism } from "node:os";

import type { BulkArgument, BulkFunction } from "./bulk-library.ts";

/** Default size of libuv's thread pool (https://docs.libuv.org/en/v1.x/threadpool.html). */
const POOL_THREADS = Number(process.env["UV_THREADPOOL_SIZE"] ?? 4);
/** Threads left for reading files and for waiting on sockets (readiness.ts). */
const OTHERS_THREADS = 4;

/** Below this size, handing data to another thread takes longer than processing it. */
export const WORTH_A_THREAD_BYTES = 128 * 1024;

/** Runs up to `count` calls at a time beside the event loop. */
export class BulkThreads {
  readonly count: number;
  #busy = 0;

  constructor(count: number) {
    this.count = Math.max(0, count);
  }

  get isFree(): boolean {
    return this.#busy < this.count;
  }

  /**
   * Makes the call on a thread if that is wanted and one is free, else at once. So no call ever waits in a queue.
   * Returns what `then` makes of its result.
   */
  run<T>(
    wantsThread: boolean,
    call: BulkFunction,
    values: readonly BulkArgument[],
    then: (result: number) => T,
  ): T | Promise<T> {
    if (!wantsThread || !this.isFree) return then(call.now(...values));
    this.#busy += 1;
    return call
      .onThread(...values)
      .finally(() => (this.#busy -= 1))
      .then(then);
  }
}

/** Shared by all streams of this process. One core is left to the event loop, and one to the containers and the network. */
export const BULK_THREADS = new BulkThreads(
  Math.min(availableParallelism() - 2, POOL_THREADS - OTHERS_THREADS),
);
