/** Replaces agent/migration/source/thaw.ts. */

import type { ContainerRuntime } from "../../../agent/runtime/container/runtime.ts";
import type { ContainerRecord } from "../../../agent/model/record.ts";
import { context } from "../context.ts";
import { sleep } from "./timers.ts";

export async function thaw(
  runtime: ContainerRuntime,
  record: ContainerRecord,
  isWanted = (): boolean => true,
): Promise<boolean> {
  if (record.status.kind !== "frozen") return false;
  await sleep(context().random.between(0, 20));
  if (!isWanted()) return false;
  runtime.cgroup.thaw();
  return true;
}
