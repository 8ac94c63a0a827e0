/** Explains migrations that nothing can end for now, and what an operator can do about them. Pure functions. */

import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, MigrationState, type Migration } from "../../proto/gen/godwit/v1/log.ts";
import { leavesFencedNode } from "../state/rules/failover.ts";
import type { Cluster } from "../state/cluster.ts";
import { hasArrived, mayBeReleased } from "./arrived.ts";
import { lost } from "./migrations.ts";
import type { ObservedMoves } from "./observed-cluster.ts";

/**
 * Why a switched migration is stuck; undefined when it is not. Its container belongs to the target. It may
 * continue elsewhere only when the target is known to be off, and a node that does not report may still be
 * running.
 */
export const stalledReason = (
  cluster: Cluster,
  seen: ObservedMoves,
  migration: Migration,
): string | undefined => {
  if (migration.state !== MigrationState.SWITCHED) return undefined;
  const { containerId, containerName, from, id, to } = migration;
  const source = lost(cluster, from);
  const target = lost(cluster, to);
  if (
    target === undefined &&
    source !== undefined &&
    hasArrived(seen, migration) &&
    !mayBeReleased(seen, migration)
  )
    return `${source} before all memory of ${containerName} was copied: its processes block when they need the rest, until ${from} is back; if ${from} will not come back, "godwit node rm --is-off ${from}" ends ${containerName}`;
  if (target === undefined)
    return source !== undefined && seen.migrations.get(id)?.target?.phase === MigrationPhase.GIVEN_UP
      ? `${to} could not restore ${containerName} and gave it back, but ${source}: it resumes when ${from} is back`
      : undefined;
  const allocation = cluster.state.containers[containerId]?.allocation;
  const hasRun = allocation?.state === AllocationState.RUNNING || hasArrived(seen, migration);
  const why = `${target} after ${containerName} was switched to it`;
  if (allocation?.state === AllocationState.ASLEEP)
    return `${why}, where it sleeps: it can wake when ${to} is back`;
  if (hasRun) return `${why} and ran there: it continues when ${to} is back`;
  const kept = source === undefined ? `${from} keeps its frozen copy` : `${source} too, with its frozen copy`;
  const node = cluster.state.nodes[to];
  const container = cluster.state.containers[containerId];
  const waits = container !== undefined && !leavesFencedNode(cluster, container);
  if (node !== undefined && node.fenceMs > 0 && !cluster.state.failoverOff && !waits)
    return `${why}, so it may still run there until the lease of ${to} has certainly ended; ${kept}, which then resumes`;
  return `${why}, so it may still run there; ${kept}. It continues when ${to} is back; if ${to} will not come back, make sure that it is off, then "godwit node rm --is-off ${to}" resumes ${containerName} on ${from}`;
};
