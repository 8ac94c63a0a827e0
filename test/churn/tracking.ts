/** Finds out which kind of write tracking a cluster uses. */

import { readFileSync } from "node:fs";

import type { WriteTracking } from "../../agent/memory/tracking/support.ts";
import type { TestCluster } from "../e2e/cluster.ts";

export type Tracking = WriteTracking["kind"];

/** Returns the kind that the agents have logged at their start. */
export function trackingOf({ dev }: TestCluster): string {
  const kinds = dev.nodes.map(({ name }) => {
    const log = readFileSync(`${dev.dataDir}/logs/${name}.log`, "utf8");
    return /"writeTracking":\{"kind":"([\w-]+)"/.exec(log)?.[1] ?? "unknown";
  });
  return [...new Set(kinds)].join(" and ");
}
