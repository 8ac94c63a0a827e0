/** The events of default limits. */

import type { DefaultLimits } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatBytes } from "../../model/quantity.ts";
import { event, type Events } from "../event.ts";

/** Example: "50% of the host's memory, 8192 processes, …" */
const describeLimits = (limits: Partial<DefaultLimits> = {}): string => {
  const { logBytes = 0, memoryBytes = 0, memoryPercent = 0, openFiles = 0, pids = 0 } = limits;
  const parts = [
    memoryPercent > 0 ? `${memoryPercent}% of the host's memory` : "",
    memoryBytes > 0 ? `${formatBytes(memoryBytes)} of memory` : "",
    pids > 0 ? `${pids} processes` : "",
    openFiles > 0 ? `${openFiles} open files` : "",
    logBytes > 0 ? `${formatBytes(logBytes)} of output` : "",
  ];
  return `for containers without their own: ${parts.filter((part) => part !== "").join(", ") || "none"}`;
};

export const events: Events = {
  defaultLimitsSet: ({ limits }) => event("limits.set", "cluster", describeLimits(limits)),
};
