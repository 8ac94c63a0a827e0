/** Handles the API's call that switches failover on and off. */

import type { SetFailoverRequest, SetFailoverResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";

export async function setFailover(
  scheduler: Scheduler,
  { enabled }: SetFailoverRequest,
): Promise<SetFailoverResponse> {
  await scheduler.failover.set(enabled);
  return {};
}
