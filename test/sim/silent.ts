import type { Scheduler } from "../../scheduler/mod.ts";
import type { Call } from "./requests.ts";

/** Makes a call that promises nothing which the referee would have to check. */
export const silent =
  (call: (scheduler: Scheduler) => Promise<unknown>): Call =>
  async (scheduler) => {
    await call(scheduler);
    return undefined;
  };
