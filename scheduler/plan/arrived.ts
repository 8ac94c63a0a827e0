/** Tells from both hosts' reports how far a switched migration has come. Pure functions. */

import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, NodeState, type Migration } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import type { Cluster } from "../state/cluster.ts";
import { observedOn, type ObservedMoves, type ObservedNodes } from "./observed-cluster.ts";

const stateAtTarget = (
  seen: ObservedMoves,
  { containerId, epoch, to }: Migration,
): AllocationState | undefined => {
  const observed = observedOn(seen.nodes.get(to), containerId);
  return observed?.epoch === epoch ? observed.state : undefined;
};

const hasEnded = (seen: ObservedMoves, migration: Migration): boolean => {
  const state = stateAtTarget(seen, migration);
  return state !== undefined && isOver(state);
};

/**
 * Whether all containers on the node are frozen because its lease ended. A container that was restored there
 * may not have executed a single instruction yet.
 */
const isFenceClosed = ({ nodes }: ObservedNodes, node: string): boolean =>
  nodes.get(node)?.report.fenceClosed === true;

/** Whether the target has taken over the container: it runs or sleeps there, or ran there and ended. */
export const hasArrived = (seen: ObservedMoves, migration: Migration): boolean => {
  if (hasEnded(seen, migration)) return true;
  if (isFenceClosed(seen, migration.to)) return false;
  const phase = seen.migrations.get(migration.id)?.target?.phase;
  const state = stateAtTarget(seen, migration);
  return (
    phase === MigrationPhase.RUNNING ||
    phase === MigrationPhase.FILLING ||
    state === AllocationState.RUNNING ||
    state === AllocationState.ASLEEP
  );
};

/**
 * Whether all memory of a post-copied container is at the target, or is no longer needed because the
 * container ended.
 */
export const isWhole = (seen: ObservedMoves, migration: Migration): boolean =>
  seen.migrations.get(migration.id)?.target?.phase === MigrationPhase.RUNNING || hasEnded(seen, migration);

/** Whether the source may delete its frozen copy. */
export const mayBeReleased = (seen: ObservedMoves, migration: Migration): boolean =>
  hasArrived(seen, migration) && (migration.mode !== MigrationMode.POSTCOPY || isWhole(seen, migration));

/** Error code that says that a memory page no longer exists anywhere. */
const NOT_FOUND = "not-found";

/**
 * Returns why the memory that a running container still lacks will never arrive; undefined when it may.
 * Nothing is known of a source that does not answer, so its memory is waited for; its removal is handled
 * elsewhere.
 */
export const memoryLost = (
  cluster: Cluster,
  seen: ObservedMoves,
  migration: Migration,
): string | undefined => {
  const { containerId, epoch, from, id, mode } = migration;
  const { source, target } = seen.migrations.get(id) ?? {};
  if (mode !== MigrationMode.POSTCOPY || target?.phase !== MigrationPhase.FILLING) return undefined;
  // Both hosts are told when the container is being removed, so missing memory does not matter then.
  if (cluster.state.containers[containerId]?.removing !== false) return undefined;
  if (cluster.state.nodes[from]?.state !== NodeState.READY) return undefined;
  const what = (why: string): string => `memory not yet copied from ${from} is lost: ${why}`;
  if (source?.phase === MigrationPhase.FAILED && source.errorCode === NOT_FOUND) return what(source.error);
  const node = seen.nodes.get(from);
  const observed = observedOn(node, containerId);
  if (observed === undefined) return node?.current === true ? what("its copy there is gone") : undefined;
  return observed.epoch === epoch - 1 && isOver(observed.state)
    ? what(`its frozen processes there have ended${observed.message === "" ? "" : ` (${observed.message})`}`)
    : undefined;
};
