/** Placement filter for the compatibility of hosts. */

import { hostDifferences, isAlike, missingFeatures, otherArchitecture, provides } from "../host-match.ts";
import type { Demand, Spot } from "./demand.ts";
import type { Filter, Obstacle } from "./filter.ts";

const differences = ({ isCold, needs, source }: Demand, { node: { info } }: Spot): string[] => {
  if (info === undefined) return [];
  const missing = missingFeatures(needs, info);
  if (source === undefined) return missing;
  if (!isCold) return [...hostDifferences(source, info), ...missing];
  const foreign = otherArchitecture(source, info);
  return foreign === undefined ? missing : [foreign, ...missing];
};

/**
 * Requires that a running container can continue on the node without a restart; depends on CPU, kernel and
 * CRIU. After a cold move only the architecture and needed features count.
 */
export const HOST: Filter = {
  kind: "host",
  concerns: ({ needs, source }) => source !== undefined || needs.length > 0,
  blocks: (demand, spot) => {
    const { info } = spot.node;
    if (info === undefined) return false;
    for (const need of demand.needs) if (!provides(info, need)) return true;
    if (demand.source === undefined || isAlike(demand.source, info)) return false;
    return differences(demand, spot).length > 0;
  },
  obstacles: (demand, spot) =>
    differences(demand, spot).map((message): Obstacle => ({
      code: "refused",
      message,
      one:
        demand.source === undefined
          ? "lacks a feature that the container needs"
          : "is incompatible with the container's host",
      many:
        demand.source === undefined
          ? "lack a feature that the container needs"
          : "are incompatible with the container's host",
      particular: true,
    })),
};
