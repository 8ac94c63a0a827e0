/** Pauses containers, and lets them run again. */

import { Feature } from "../../../proto/contract/sandbox.ts";
import type { Container, ContainerPauseSet } from "../../../proto/gen/godwit/v1/log.ts";
import { type Cluster, nameOf, reindex } from "../../state/cluster.ts";
import { type Outcome, reject } from "../../state/rejection.ts";
import { conditionCheck } from "../../state/conditions.ts";

/** Returns why the container's node would ignore a pause, a kill or a signal. */
export const signalsCheck = ({ state }: Cluster, { allocation }: Container): Outcome =>
  allocation === undefined || state.nodes[allocation.node]?.info?.features.includes(Feature.signals) !== false
    ? undefined
    : reject(
        "refused",
        `the agent of ${allocation.node} is too old to pause, kill or signal containers: upgrade it`,
      );

export const containerPauseSet = (cluster: Cluster, { id, paused }: ContainerPauseSet): Outcome => {
  const container = cluster.state.containers[id];
  if (container === undefined) return reject("not-found", `there is no container ${id}`);
  const { allocation } = container;
  if (!paused && allocation?.paused !== true) return reject("refused", `${nameOf(container)} is not paused`);
  const refused = paused
    ? (conditionCheck(cluster, container, "pause") ?? signalsCheck(cluster, container))
    : undefined;
  if (refused !== undefined || allocation === undefined) return refused;
  reindex(cluster, container, () => (allocation.paused = paused || undefined));
  return undefined;
};
