/** Makes room on the node of a replica for the container whose host is lost. It can continue nowhere else. Pure. */

import { type Command, MigrationState } from "../../../proto/gen/godwit/v1/log.ts";
import { replicaFitCheck, restartDemand } from "../../state/rules/volumes.ts";
import type { Cluster } from "../../state/cluster.ts";
import { volumesNeededBy } from "../../state/sharing.ts";
import type { ObservedCluster } from "../observed-cluster.ts";
import { dueTakeOver, replicated } from "../replicas.ts";
import { planRoomOn } from "./make-room.ts";
import { carryOut, type PreemptionPlanning, roomIsMadeFor } from "./preemption.ts";
import { sharersWaitCheck } from "../../state/rules/volume-sharers.ts";

const REASON = "failover";
/** A container whose move has failed is left alone for this long. */
const REST_MS = 60_000;

export function planTakeOverRoom(
  cluster: Cluster,
  seen: ObservedCluster,
  planning: PreemptionPlanning,
): Command[] {
  const { index, state } = cluster;
  if (index.unplaced.size === 0) return [];
  const movesOf = (ids: Iterable<string>) =>
    [...ids].flatMap((id) => state.migrations[id] ?? []).filter(({ reason }) => reason === REASON);
  const busy = new Set(movesOf(index.moving).map(({ from }) => from));
  const awaited = roomIsMadeFor(cluster);
  return replicated(cluster).flatMap((volume) => {
    const container = dueTakeOver(cluster, seen, volume)?.container;
    const node = volume.replicaNode;
    if (container === undefined || busy.has(node) || awaited.has(container.id)) return [];
    if (volumesNeededBy(cluster, container).some(({ replicaNode }) => replicaNode !== node)) return [];
    if (
      replicaFitCheck(cluster, container, node) === undefined ||
      sharersWaitCheck(cluster, container) !== undefined
    )
      return [];
    const failed = movesOf(index.ended).filter(
      (one) => one.state === MigrationState.ABORTED && planning.nowMs - one.endedAtMs < REST_MS,
    );
    const plan = planRoomOn(
      cluster,
      seen,
      restartDemand(cluster, container),
      node,
      { ...planning, movesEquals: true },
      new Set(failed.map(({ containerId }) => containerId)),
    );
    if (plan === undefined) return [];
    busy.add(node);
    return carryOut(plan, container, REASON, planning);
  });
}
