/** Pauses containers, and lets them run again. */

import type { ContainerPauseSet } from "../../../proto/gen/godwit/v1/log.ts";
import { type Cluster, nameOf, reindex } from "../cluster.ts";
import { type Outcome, reject } from "../rejection.ts";
import { conditionCheck } from "../conditions.ts";
import { oldPauseCheck } from "../old-rules.ts";

export const containerPauseSet = (cluster: Cluster, { id, paused }: ContainerPauseSet): Outcome => {
  const container = cluster.state.containers[id];
  if (container === undefined) return reject("not-found", `there is no container ${id}`);
  const { allocation } = container;
  if (!paused && allocation?.paused !== true) return reject("refused", `${nameOf(container)} is not paused`);
  const refused = paused
    ? (conditionCheck(cluster, container, "pause") ?? oldPauseCheck(cluster, allocation?.node ?? ""))
    : undefined;
  if (refused !== undefined || allocation === undefined) return refused;
  reindex(cluster, container, () => (allocation.paused = paused || undefined));
  return undefined;
};
