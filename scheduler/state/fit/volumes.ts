/** Placement filter for volumes. */

import { formatBytes } from "../../model/quantity.ts";
import { diskOf } from "../capacity.ts";
import type { Demand, Spot } from "./demand.ts";
import type { Filter, Obstacle } from "./filter.ts";

function obstacles(
  { leavingVolume, limits, source, volumes }: Demand,
  { name, node, use }: Spot,
): Obstacle[] {
  if (leavingVolume !== undefined && source === undefined) {
    const what = `wait until the volume ${leavingVolume} has moved`;
    return [
      { code: "refused", message: `node ${name} must ${what}`, one: `must ${what}`, many: `must ${what}` },
    ];
  }
  const absent = volumes.filter((volume) => volume.node !== name);
  // Only a move takes volumes along. A container that starts must go where they are.
  const fixed = source === undefined ? absent.find((volume) => volume.node !== "") : undefined;
  if (fixed !== undefined) {
    const what = `the volume ${fixed.name}, which is on ${fixed.node}`;
    return [
      {
        code: "refused",
        message: `node ${name} does not have ${what}`,
        one: `does not have ${what}`,
        many: `do not have ${what}`,
      },
    ];
  }
  const wanted = absent.reduce((sum, one) => sum + (one.replicaNode === name ? 0 : one.sizeBytes), 0);
  if (wanted === 0 || wanted <= diskOf(node) - use.diskBytes - limits.diskBytes) return [];
  const what = `${formatBytes(wanted)} of disk for its volumes`;
  return [
    { code: "exhausted", message: `node ${name} lacks ${what}`, one: `lacks ${what}`, many: `lack ${what}` },
  ];
}

/** Requires that the node has the container's volumes, or can get them and has room for them. */
export const VOLUMES: Filter = {
  kind: "volumes",
  concerns: ({ volumes }) => volumes.length > 0,
  blocks: (demand, spot) => obstacles(demand, spot).length > 0,
  obstacles,
};
