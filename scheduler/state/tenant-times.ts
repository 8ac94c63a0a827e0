/** Says when a drain takes which step with isolated containers, so that they cannot hold it up beyond its deadline. Pure. */

import { isIsolated } from "../../proto/contract/isolation.ts";
import { LATE_GRACE_MS } from "../../proto/contract/stop-grace.ts";
import type { Container, Drain } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "./cluster.ts";
import { sharersOf } from "./sharing.ts";

/** With less time than this, even well-behaved containers could not move. */
export const SHORTEST_DRAIN_MS = 30_000;
/** This leaves time for a kill, or for the end of a move. */
export const SLACK_MS = 10_000;
const COLD_MS = { least: 15_000, most: 300_000 };
/** A container can prolong its move at will, so after this time a tenant's move counts only against that tenant. */
export const TENANTS_TURN_MS = 60_000;

export interface TenantTimes {
  /** Cold moves may begin now. */
  readonly coldAtMs: number;
  /** No more moves begin now, and a forced drain stops what is left. */
  readonly stopAtMs: number;
  readonly killAtMs: number;
  /** The drain no longer waits. */
  readonly overAtMs: number;
}

const spanMsOf = ({ deadlineMs, startedAtMs }: Drain): number =>
  Math.max(SHORTEST_DRAIN_MS, deadlineMs - startedAtMs);

/** A tenant delays others by two turns at most, which leaves them half of a short drain. */
export const turnMsOf = (drain: Drain | undefined): number =>
  drain?.outcome === "" && drain.deadlineMs > 0
    ? Math.min(TENANTS_TURN_MS, spanMsOf(drain) / 4)
    : TENANTS_TURN_MS;

/** The drain must have a deadline. */
export function tenantTimesOf(drain: Drain): TenantTimes {
  const killAtMs = drain.startedAtMs + spanMsOf(drain);
  const stopAtMs = killAtMs - (drain.force ? LATE_GRACE_MS : 0);
  const coldMs = Math.min(COLD_MS.most, Math.max(COLD_MS.least, spanMsOf(drain) / 4));
  return { coldAtMs: stopAtMs - coldMs, stopAtMs, killAtMs, overAtMs: killAtMs + SLACK_MS };
}

/** Returns undefined unless the container or one of its sharers is isolated. A leaving host enforces its own deadline. */
export function timesFor(
  cluster: Cluster,
  { drain, leaving }: { readonly drain?: Drain | undefined; readonly leaving?: unknown } = {},
  container?: Container,
): TenantTimes | undefined {
  if (drain === undefined || drain.deadlineMs === 0 || leaving !== undefined || container === undefined)
    return undefined;
  const isBound = [container, ...sharersOf(cluster, container)].some(({ spec }) => isIsolated(spec));
  return isBound ? tenantTimesOf(drain) : undefined;
}
