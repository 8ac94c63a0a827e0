/** Passes on what hosts say is wrong with their containers. Pure. */

import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

/** One fault of a host can hit all its containers, which must not hide the other warnings. */
const MOST_PER_NODE = 5;

export function containerWarnings({ state }: Cluster, { nodes }: ObservedNodes): string[] {
  return [...nodes].flatMap(([node, { warnings = [] }]) => {
    if (state.nodes[node]?.state !== NodeState.READY) return [];
    const all = [...warnings].map(
      ([id, warning]) => `container ${state.containers[id]?.spec?.name ?? id} on ${node} ${warning}`,
    );
    const more = all.sort().splice(MOST_PER_NODE).length;
    return more === 0
      ? all
      : [...all, `node ${node} warns of ${more} more of its containers: see its agent's log`];
  });
}
