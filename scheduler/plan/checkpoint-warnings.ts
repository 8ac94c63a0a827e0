/** Warns of containers whose periodic checkpoints have stopped coming. Pure. */

import { projectOfSpec } from "../../proto/contract/rights.ts";
import { AllocationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { newestCheckpoint } from "../state/checkpoint-fit.ts";
import { failedCheckpoint, lacksCheckpoint } from "../state/checkpoint-schedule.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import { formatTime } from "../model/quantity.ts";
import { needsItsFiles } from "../state/failover.ts";
import { chooseKeepers } from "./checkpoints.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

export const checkpointWarnings = (
  cluster: Cluster,
  seen: ObservedNodes,
  nowMs: number,
): { projects: string[]; text: string }[] =>
  [...cluster.index.periodic].flatMap((id) => {
    const container = cluster.state.containers[id];
    if (container?.allocation?.state !== AllocationState.RUNNING || container.removing) return [];
    const { node } = container.allocation;
    if (cluster.state.nodes[node]?.state !== NodeState.READY) return [];
    if (!lacksCheckpoint(cluster, container, nowMs)) return [];
    const newest = newestCheckpoint(cluster, id);
    const last = newest === undefined ? "it has none" : `the last is of ${formatTime(newest.startedAtMs)}`;
    const cause =
      failedCheckpoint(cluster, container)?.error ??
      (chooseKeepers(cluster, seen, container).length === 0 ? "no other node can store one" : undefined);
    const fate = needsItsFiles(cluster, container) ? "waits" : "restarts from its image";
    return {
      projects: [projectOfSpec(container.spec) ?? ""],
      text: `container ${nameOf(container)} gets no checkpoints on schedule (${last}), so it ${fate} if ${node} is lost${cause === undefined ? "" : `: ${cause}`}`,
    };
  });
