/** Keeps isolated containers from holding up a drain, or the other containers in it. Pure. */

import { tenantOf } from "../../proto/contract/tenant.ts";
import type { Container, Drain, Migration } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../state/cluster.ts";
import { TENANTS_TURN_MS } from "./move-limits.ts";

/** A cold move gets longer than a live one, because only a stop can follow it. */
export const COLD_OVERTIME_MS = 300_000;

/** A drain does not repeat a move that was aborted for this reason. */
export const TOO_LATE = "it was not complete in time for the drain's deadline";

/** Returns the last drain of the move's source, if the move is bound by its deadline. A leaving host watches its own time. */
function bindingDrain(
  { state }: Pick<Cluster, "state">,
  { containerId, from }: Migration,
): Drain | undefined {
  const { drain, leaving } = state.nodes[from] ?? {};
  const isBound = tenantOf(state.containers[containerId]?.spec) !== undefined && leaving === undefined;
  return isBound && drain?.deadlineMs !== 0 ? drain : undefined;
}

/** Whether a move is to make way for the drain's next resort: a cold move, or a stop. */
export function isTooLate(cluster: Cluster, move: Migration, nowMs: number): boolean {
  const drain = bindingDrain(cluster, move);
  if (drain?.outcome !== "" || move.asleep === true || move.stoppedWith !== undefined) return false;
  const lateMs = nowMs - Math.max(drain.deadlineMs, move.startedAtMs);
  if (move.mode !== MigrationMode.COLD) return lateMs > TENANTS_TURN_MS;
  // The drain's own cold move has a shorter grace period than somebody else's.
  return lateMs > COLD_OVERTIME_MS && (drain.force || move.drainId !== drain.id);
}

/** See MigrationOrder.stop_within_ms. */
export function stopTermsOf(cluster: Pick<Cluster, "state">, move: Migration): { stopWithinMs?: number } {
  const drain = bindingDrain(cluster, move);
  return drain?.id === move.drainId && move.mode === MigrationMode.COLD
    ? { stopWithinMs: Math.max(0, drain.deadlineMs - move.startedAtMs) }
    : {};
}

/** Puts tenants last by the number of whole turns that their moves have used, so that many short moves gain them nothing. */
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
    Math.floor((usedMs.get(tenantOf(container.spec)) ?? 0) / TENANTS_TURN_MS);
  return departures.toSorted((a, b) => turnsOf(a) - turnsOf(b));
}
