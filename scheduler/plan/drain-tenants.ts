/** Keeps isolated containers from holding up a drain, or the other containers in it. Pure. */

import { tenantOf } from "../../proto/contract/tenant.ts";
import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import type { Container, Drain, Migration } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../state/cluster.ts";
import { companionsOf } from "../state/group-move.ts";
import { repeatCheck } from "../state/run-once.ts";
import { movesWith } from "../state/sharing.ts";
import { timesFor, turnMsOf } from "../state/tenant-times.ts";
import { disruptionCheck, PlannedDisruptions } from "./disruption.ts";
import type { ObservedMoves } from "./observed-cluster.ts";

/** A drain does not repeat a move that was aborted for this reason. */
export const TOO_LATE = "it would not have been complete by the drain's deadline";

/** A live move runs at least this long before it is judged. It is also a cold move's assumed time without files. */
const LEAST_MOVE_MS = 5_000;

/** Whether a live move is to make way for a cold one, because only that is expected to end in time. */
export function isTooLate(cluster: Cluster, seen: ObservedMoves, move: Migration, nowMs: number): boolean {
  const [node, container] = [cluster.state.nodes[move.from], cluster.state.containers[move.containerId]];
  const times = timesFor(cluster, node, container);
  if (times === undefined || container === undefined || node?.drain?.outcome !== "") return false;
  if (move.mode === MigrationMode.COLD || move.asleep === true) return false;
  if (nowMs < Math.max(times.coldAtMs, move.startedAtMs + LEAST_MOVE_MS)) return false;
  const { copy, source } = seen.migrations.get(move.id) ?? {};
  // A cold move gains nothing while the target is not ready, or once the source has frozen the container.
  if (copy !== true || source?.phase === MigrationPhase.FROZEN || source?.phase === MigrationPhase.DUMPED)
    return false;
  const forecastOf = ({ id, predicted }: Migration) => seen.migrations.get(id)?.source?.forecast ?? predicted;
  const { copyBytesPerSecond = 0, totalMs = 0 } = forecastOf(move) ?? {};
  const fileBytes = movesWith(cluster, move).reduce(
    (sum, one) => sum + (forecastOf(one)?.filesystemBytes ?? 0),
    0,
  );
  const liveMs = source?.copy?.remainingMs || move.startedAtMs + totalMs - nowMs;
  const coldMs = LEAST_MOVE_MS + (1000 * fileBytes) / (copyBytesPerSecond || Infinity);
  const leftMs = times.stopAtMs - nowMs;
  if ((liveMs > 0 && liveMs <= leftMs) || coldMs > leftMs) return false;
  const group = [
    { container, mode: MigrationMode.COLD },
    ...companionsOf(cluster, container, MigrationMode.COLD),
  ];
  if (group.some((one) => repeatCheck(cluster, one.container, one.mode) !== undefined)) return false;
  return (
    node.drain.force ||
    (container.spec?.migration !== MigrationPolicy.NEVER &&
      disruptionCheck(cluster, new PlannedDisruptions(cluster), container) === undefined)
  );
}

/** Ends a cold move's stop grace period halfway through the time for cold moves. See MigrationOrder.stop_within_ms. */
export function stopTermsOf(cluster: Cluster, move: Migration): { stopWithinMs?: number } {
  const node = cluster.state.nodes[move.from];
  const times = timesFor(cluster, node, cluster.state.containers[move.containerId]);
  return times !== undefined && node?.drain?.id === move.drainId && move.mode === MigrationMode.COLD
    ? { stopWithinMs: Math.max(0, Math.round((times.coldAtMs + times.stopAtMs) / 2) - move.startedAtMs) }
    : {};
}

/**
 * Sorts by the time that each tenant's moves have used, in whole turns, so that many short moves count like a long
 * one.
 */
export function inFairOrder<T extends { readonly container: Container }>(
  { index, state }: Cluster,
  drain: Drain,
  departures: readonly T[],
): T[] {
  const usedMs = new Map<string | undefined, number>();
  for (const id of index.ended) {
    const move = state.migrations[id];
    if (move?.drainId !== drain.id) continue;
    const tenant = tenantOf(state.containers[move.containerId]?.spec);
    if (tenant !== undefined)
      usedMs.set(tenant, (usedMs.get(tenant) ?? 0) + move.endedAtMs - move.startedAtMs);
  }
  const turnsOf = ({ container }: T): number =>
    Math.floor((usedMs.get(tenantOf(container.spec)) ?? 0) / turnMsOf(drain));
  return departures.toSorted((a, b) => turnsOf(a) - turnsOf(b));
}
