/** Placement filter for containers that are bound to certain CPUs. */

import { cpuRanges } from "../../../proto/contract/rates.ts";
import type { Demand, Spot } from "./demand.ts";
import type { Filter } from "./filter.ts";

const highestOf = ({ limits }: Demand): number => Math.max(...(cpuRanges(limits.cpuset ?? "") ?? []).flat());
const blocks = (demand: Demand, { node }: Spot): boolean =>
  highestOf(demand) * 1000 >= (node.info?.cpuMillis ?? 0);

export const CPUSET: Filter = {
  kind: "host",
  concerns: ({ limits }) => Boolean(limits.cpuset),
  blocks,
  obstacles: (demand, spot) => {
    const cpu = `no CPU ${highestOf(demand)}`;
    const message = `node ${spot.name} has ${cpu}, which --cpuset names`;
    return blocks(demand, spot) ? [{ code: "refused", message, one: `has ${cpu}`, many: `have ${cpu}` }] : [];
  },
};
