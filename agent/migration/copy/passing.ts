/** Waits for states of a container that cannot move, but usually pass. */

import { setTimeout as delay } from "node:timers/promises";

import { DumpRefused } from "../../criu/dump-refused.ts";
import type { Obstacle } from "../preflight/hidden-state.ts";

/** A backup or an `xz` may be in such a state for some seconds. The container runs meanwhile. */
export const PASSES_WITHIN_MS = 20_000;

type Finder = (pid: number) => Obstacle | undefined;

export const firstObstacle = (pids: readonly number[], find: Finder): Obstacle | undefined =>
  pids.values().map(find).find(Boolean);

/**
 * @param deadlineMs by performance.now()
 * @throws DumpRefused with the obstacle's name if there still is one then
 */
export async function awaitPassing(
  pids: () => readonly number[],
  find: Finder,
  deadlineMs: number,
  signal: AbortSignal,
): Promise<void> {
  for (let looks = 1; ; looks += 1) {
    const found = firstObstacle(pids(), find);
    if (found === undefined) return;
    if (performance.now() > deadlineMs) throw new DumpRefused(found.blocker.reason);
    await delay(Math.min(looks, 50), undefined, { signal });
  }
}
