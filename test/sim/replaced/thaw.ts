/** Replaces agent/migration/source/thaw.ts. */

import type { ContainerRuntime } from "../../../agent/runtime/runtime.ts";
import { type ContainerRecord, type RunningStatus } from "../../../agent/model/record.ts";
import { context } from "../context.ts";
import { sleep } from "./timers.ts";

export async function thaw(
  runtime: ContainerRuntime,
  record: ContainerRecord,
  { isWanted = (): boolean => true } = {},
): Promise<RunningStatus | undefined> {
  if (record.status.kind !== "frozen") return undefined;
  const { init, startedAtMs } = record.status;
  const tookMs = context().random.between(0, 20);
  await sleep(tookMs);
  if (!isWanted()) return undefined;
  if (record.paused !== true) runtime.cgroup.thaw();
  return {
    kind: "running",
    init,
    startedAtMs,
    ...(tookMs > 17 && { unfinished: "the shim does not answer" }),
  };
}

export const finishThaw = (): Promise<void> => sleep(5);
