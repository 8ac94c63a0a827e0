/** Handles the API's call that switches failover on and off. */

import type { Scheduler } from "../../../scheduler/mod.ts";
import { type Handlers, inCluster } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export const failoverHandlers = (calls: Calls, { failover }: Scheduler) =>
  ({
    setFailover: [inCluster("admin"), calls.change(({ enabled }) => failover.set(enabled).then(() => ({})))],
  }) satisfies Handlers;
