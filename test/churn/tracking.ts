/** The kinds of write tracking: which of them this kernel has, and which one a cluster uses. */

import { readFileSync } from "node:fs";

import { canWriteProtect } from "../../agent/memory/tracking/support.ts";
import type { TestCluster } from "../e2e/cluster.ts";

export const TRACKINGS = ["write-protect", "soft-dirty", "compare"] as const;
export type Tracking = (typeof TRACKINGS)[number];

export function trackingsOfKernel(): Tracking[] {
  const has = {
    "write-protect": canWriteProtect(),
    "soft-dirty": /^VmFlags:.* sd\b/m.test(readFileSync("/proc/self/smaps", "utf8")),
    compare: true,
  };
  return TRACKINGS.filter((kind) => has[kind]);
}

/** Returns the kind that the agents have logged at their start. */
export function trackingOf({ dev }: TestCluster): string {
  const kinds = dev.nodes.map(({ name }) => {
    const log = readFileSync(`${dev.dataDir}/logs/${name}.log`, "utf8");
    return /"writeTracking":\{"kind":"([\w-]+)"/.exec(log)?.[1] ?? "unknown";
  });
  return [...new Set(kinds)].join(" and ");
}
