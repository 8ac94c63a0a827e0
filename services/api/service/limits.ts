/** Handles the API's calls about the limits that containers have by default. */

import type { DefaultLimitsInfo, SetDefaultLimitsRequest } from "../../../proto/gen/godwit/v1/api.ts";
import type { DefaultLimits } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

const setDefaultLimits = async (
  { limits }: Scheduler,
  { recommended, ...change }: SetDefaultLimitsRequest,
): Promise<DefaultLimitsInfo> => {
  const said = Object.entries(change).filter(([, value]) => value !== undefined);
  return {
    limits: await limits.setDefaults(Object.fromEntries(said) as Partial<DefaultLimits>, recommended),
  };
};

export const limitsHandlers = (calls: Calls, scheduler: Scheduler) =>
  ({
    getDefaultLimits: [inProject("view"), calls.unary(async () => ({ limits: scheduler.limits.defaults }))],
    setDefaultLimits: [inCluster("admin"), calls.change((request) => setDefaultLimits(scheduler, request))],
  }) satisfies Handlers;
