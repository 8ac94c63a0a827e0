/** Lets the asynchronous I/O of a frozen container complete. CRIU would dump it without the requests in flight. */

import { setTimeout as delay } from "node:timers/promises";

import { DumpRefused } from "../../criu/dump-refused.ts";
import { aioStateOf, isAioInUse, usesAio } from "../../memory/io/aio.ts";
import type { ContainerCgroup } from "../../runtime/container/cgroup.ts";
import { aioPollBlocker } from "../preflight/unsupported.ts";

const DEADLINE_MS = 5_000;

/**
 * Call this when no thread of the container can start a request any more.
 * @throws DumpRefused when requests do not complete.
 */
export async function finishAsyncIo(cgroup: ContainerCgroup, signal: AbortSignal): Promise<void> {
  const users = isAioInUse() ? cgroup.processes().filter(usesAio) : [];
  if (users.length === 0) return;
  using _ = cgroup.liftIoRates();
  for (const deadlineMs = performance.now() + DEADLINE_MS; ;) {
    const states = users.map(aioStateOf);
    if (states.every(({ isIdle }) => isIdle)) return;
    if (states.some(({ polls }) => polls)) throw new DumpRefused(aioPollBlocker("a process").reason);
    if (performance.now() > deadlineMs)
      throw new DumpRefused(
        `its asynchronous I/O (io_submit) did not complete within ${DEADLINE_MS / 1000} s; try again when the disk has less to do`,
      );
    await delay(1, undefined, { signal });
  }
}
