/**
 * Decides when a container's next checkpoint is due, and which checkpoints a failover may restore. Any other would
 * put the container further back in time than anybody has agreed to. Pure functions.
 */

import { LEAVING_CHECKPOINT } from "../../proto/contract/leaving.ts";
import { type Checkpoint, CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { type Container, MigrationState } from "../../proto/gen/godwit/v1/log.ts";
import { chainOf } from "./checkpoint-chain.ts";
import { completeCheckpoints } from "./checkpoint-fit.ts";
import type { Cluster } from "./cluster.ts";
import { isGivenUp, silentSinceMs } from "./failover.ts";

/** A checkpoint may be this late, besides the time that it takes. That covers an election of the leader. */
const LATE_MS = 30_000;
/** The shortest wait after a failed checkpoint, unless the interval is shorter. */
const RETRY_MS = 15_000;

const intervalMs = ({ spec }: Container): number => (spec?.checkpointEverySeconds ?? 0) * 1_000;

/**
 * Whether the container has only moved since the checkpoint. After a restore or a failover it has other files, and after
 * a user's restart it may have other settings.
 */
function continues(
  { state }: Cluster,
  { allocation, id, restartGeneration }: Container,
  checkpoint: Checkpoint,
): boolean {
  const { epoch } = checkpoint;
  if ((checkpoint.restartGeneration ?? Infinity) < restartGeneration) return false;
  if (allocation === undefined || allocation.epoch === epoch) return allocation !== undefined;
  const moved = new Set<number>();
  for (const move of Object.values(state.migrations)) {
    if (move.containerId !== id || move.switchedAtMs === 0 || move.epoch <= epoch) continue;
    moved.add(move.epoch);
    // A move that was returned to its source has taken two epochs.
    if (move.state === MigrationState.ABORTED) moved.add(move.epoch + 1);
  }
  return moved.size === allocation.epoch - epoch;
}

/** Returns the time by which the next checkpoint should have been stored. */
function onScheduleUntilMs(cluster: Cluster, container: Container, checkpoint: Checkpoint): number {
  if (intervalMs(container) === 0 || !continues(cluster, container, checkpoint)) return -Infinity;
  // The next one may have to send everything again, as the first of the chain did.
  const takesMs = Math.max(
    0,
    ...chainOf(cluster, checkpoint.id).map((one) => one.storedAtMs - one.startedAtMs),
  );
  return (
    Math.max(checkpoint.startedAtMs + intervalMs(container), checkpoint.storedAtMs) + 2 * takesMs + LATE_MS
  );
}

export const failedCheckpoint = ({ index, state }: Cluster, { id }: Container): Checkpoint | undefined =>
  [...(index.checkpointsOf.get(id) ?? [])]
    .map((one) => state.checkpoints[one])
    .find((one) => one?.state === CheckpointState.FAILED);

/** Returns when the next checkpoint of a container with a schedule should begin. */
export function checkpointDueAtMs(cluster: Cluster, container: Container): number {
  const everyMs = intervalMs(container);
  const placedAtMs = container.allocation?.placedAtMs ?? 0;
  const [newest] = completeCheckpoints(cluster, container.id);
  const dueAtMs =
    newest === undefined || continues(cluster, container, newest)
      ? (newest?.startedAtMs ?? placedAtMs) + everyMs
      : placedAtMs;
  const failedAtMs = failedCheckpoint(cluster, container)?.startedAtMs ?? -Infinity;
  // Each attempt may freeze the container, so the waits double up to the interval.
  return Math.max(dueAtMs, failedAtMs + Math.min(everyMs, Math.max(RETRY_MS, failedAtMs - dueAtMs)));
}

/** Whether a container should have a checkpoint by now, and has none that is on schedule. */
export function lacksCheckpoint(cluster: Cluster, container: Container, nowMs: number): boolean {
  const [newest] = completeCheckpoints(cluster, container.id);
  const placedAtMs = container.allocation?.placedAtMs ?? Infinity;
  if (newest === undefined) return nowMs > placedAtMs + intervalMs(container) + LATE_MS;
  const untilMs = onScheduleUntilMs(cluster, container, newest);
  return nowMs > (untilMs === -Infinity ? placedAtMs + LATE_MS : untilMs);
}

/**
 * Returns the checkpoints from which the container of a lost node may continue unasked, newest first: one that was
 * on schedule when the node fell silent, one for the node's notice, or the one that it was about to be restored from.
 * One that was taken by hand counts only within a schedule, whose checkpoint it has replaced.
 * @param nowMs counts if the log does not say when the node fell silent
 */
export function failoverCheckpoints(cluster: Cluster, container: Container, nowMs = Infinity): Checkpoint[] {
  const { allocation, id } = container;
  if (allocation === undefined || isGivenUp(container)) return [];
  const node = cluster.state.nodes[allocation.node];
  const noticeAtMs = node === undefined ? 0 : (node.leaving?.startedAtMs ?? Infinity);
  const silentMs = silentSinceMs(cluster.state.nodes, allocation) ?? nowMs;
  return completeCheckpoints(cluster, id).filter((one) =>
    allocation.restoreFrom === undefined
      ? (one.reason === LEAVING_CHECKPOINT &&
          one.epoch === allocation.epoch &&
          one.startedAtMs >= noticeAtMs) ||
        silentMs <= onScheduleUntilMs(cluster, container, one)
      : one.id === allocation.restoreFrom,
  );
}
