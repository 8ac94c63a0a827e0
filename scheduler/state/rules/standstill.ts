/** Records the times in which the fence of a host froze its containers. */

import type { NodeStoodStill } from "../../../proto/gen/godwit/v1/log.ts";
import { standstillFault } from "../../model/report-check.ts";
import type { Cluster } from "../cluster.ts";
import { noSuchNode, reject, type Outcome } from "../rejection.ts";

/**
 * Number of records kept for each node: at least as many as a report carries, so that one that is reported
 * again is recognised.
 */
const MAX_KEPT = 16;

export const nodeStoodStill = (cluster: Cluster, { node: name, standstill }: NodeStoodStill): Outcome => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  const fault = standstill === undefined ? "the freeze is not described" : standstillFault(standstill);
  if (standstill === undefined || fault !== undefined) return reject("invalid", fault ?? "");
  const { count, newest, totalMs } = node.standstills ?? { count: 0, totalMs: 0, newest: [] };
  if (newest.some(({ id }) => id === standstill.id))
    return reject("refused", `freeze ${standstill.id} of node ${name} is already recorded`);
  node.standstills = {
    count: count + 1,
    totalMs: totalMs + standstill.lastedMs,
    newest: [...newest, standstill].slice(-MAX_KEPT),
  };
  return undefined;
};
