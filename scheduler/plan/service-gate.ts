/** Holds back the roll-out of a service until its dependencies are met. Pure. */

import { type Command, RolloutState, type Service } from "../../proto/gen/godwit/v1/log.ts";
import { formatSeconds } from "../model/quantity.ts";
import { updateRules } from "../model/service-policy.ts";
import type { Cluster } from "../state/cluster.ts";
import { isGated, type Unmet, unmetOf } from "../state/order.ts";
import { command, LONGEST_REASON } from "../state/command.ts";

/** Returns the dependency for which the service's new revision waits. */
export const gateOf = (cluster: Cluster, service: Service): Unmet | undefined =>
  isGated(service) && service.spec !== undefined
    ? unmetOf(cluster, service.spec, service.rollout?.startedAtMs ?? 0)
    : undefined;

/**
 * Returns the steps of a service that is held back, or undefined if it may go on. A dependency that is coming has no
 * timeout here, because a job or a roll-out has its own.
 */
export function planGate(
  cluster: Cluster,
  service: Service,
  { leaderSinceMs, nowMs }: { readonly leaderSinceMs: number; readonly nowMs: number },
): Command[] | undefined {
  const { revision, rollout, spec } = service;
  if (!isGated(service) || spec === undefined) return undefined;
  const { name } = spec;
  const unmet = gateOf(cluster, service);
  if (unmet === undefined) return [command("serviceCleared", { name, revision })];
  if (rollout?.state !== RolloutState.RUNNING || unmet.outlook === "coming") return [];
  const { timeoutMs } = updateRules(spec);
  if (unmet.outlook === "stuck" && nowMs - Math.max(rollout.startedAtMs, leaderSinceMs) < timeoutMs)
    return [];
  const failure =
    unmet.outlook === "failed" ? unmet.reason : `after ${formatSeconds(timeoutMs)} still ${unmet.reason}`;
  return [
    command("serviceRolloutEnded", {
      name,
      revision,
      failure: failure.slice(0, LONGEST_REASON),
      failedContainer: "",
    }),
  ];
}
