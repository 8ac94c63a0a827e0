/**
 * Containers that were stopped to make room for others, and whose files nobody has given up. They stay on
 * their nodes, use only disk there, and are started again when there is room.
 */

import type {
  Container,
  ContainerRested,
  ContainerResumed,
  Preemption,
} from "../../proto/gen/godwit/v1/log.ts";
import { DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { endWaiting, limitsOf, nameOf, reindex, type Cluster, type NodeUse } from "./cluster.ts";
import { useOf } from "./capacity.ts";
import { isResting } from "./failover.ts";
import { demandOf } from "./fit/demand.ts";
import { obstaclesOf, spotOf } from "./fit/fit.ts";
import type { Obstacle } from "./fit/filter.ts";
import { reject, type ApplyContext, type Outcome } from "./rejection.ts";
import { touchContainer } from "./touched.ts";

/** Placements that are planned but not in the state yet. */
interface Planned {
  readonly containers: readonly Container[];
  of(node: string): Readonly<NodeUse>;
  containersOn(node: string): readonly Container[];
}

/** Returns what keeps the container from being started again on the node where it rests. */
export const obstaclesToResume = (
  cluster: Cluster,
  container: Container,
  planned?: Planned,
): readonly Obstacle[] => {
  const name = container.allocation?.node ?? "";
  const node = cluster.state.nodes[name];
  if (node === undefined) return [];
  const use = planned?.of(name) ?? useOf(cluster, name);
  const demand = demandOf(cluster, container, {
    mode: MigrationMode.COLD,
    ...(planned === undefined ? {} : { planned: planned.containers }),
  });
  return obstaclesOf(demand, {
    ...spotOf(cluster, name, node),
    // The disk space for its files is already reserved.
    use: { ...use, diskBytes: use.diskBytes - limitsOf(container).diskBytes },
    ...(planned === undefined ? {} : { planned: planned.containersOn(name) }),
  });
};

/**
 * Refuses to run a container on the node where it rests while others have its room.
 * @param node where it is to run, if that may be another node
 */
export const roomCheck = (cluster: Cluster, containerId: string, node?: string): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined || !isResting(container)) return undefined;
  if (node !== undefined && node !== container.allocation?.node) return undefined;
  const [obstacle] = obstaclesToResume(cluster, container);
  return obstacle === undefined ? undefined : reject(obstacle.code, obstacle.message);
};

/**
 * Applies `change` to a container that has stopped because it was asked to make room. Rejects any other
 * container, and one that was handled before.
 */
export const whenStopped = (
  cluster: Cluster,
  { containerId, node, epoch }: ContainerRested,
  change: (container: Container, preemption: Preemption) => void,
): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const { allocation, preemption } = container;
  if (allocation?.node !== node || allocation.epoch !== epoch)
    return reject("refused", `${nameOf(container)} is not on ${node}, or has another epoch there`);
  if (preemption === undefined || !cluster.index.placement.preempted.has(containerId) || isResting(container))
    return reject("refused", `${nameOf(container)} was not asked to make room`);
  reindex(cluster, container, () => change(container, preemption));
  return undefined;
};

export const containerRested = (cluster: Cluster, rested: ContainerRested): Outcome =>
  whenStopped(cluster, rested, (container, preemption) => {
    container.preemption = { ...preemption, resting: true };
    container.placementFailure = `stopped to make room for ${preemption.forName} (priority ${preemption.forPriority}): it goes on when ${rested.node}, where its files are, has room again`;
  });

export const containerResumed = (
  cluster: Cluster,
  { containerId, node, epoch }: ContainerResumed,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const { allocation, preemption } = container;
  if (allocation?.node !== node || allocation.epoch !== epoch || !isResting(container))
    return reject("refused", `${nameOf(container)} is not waiting for room on ${node}`);
  if (container.removing || container.desired !== DesiredState.RUNNING)
    return reject("refused", `${nameOf(container)} was told to stop`);
  const refused = roomCheck(cluster, containerId);
  if (refused !== undefined) return refused;
  reindex(cluster, container, () => {
    endWaiting(cluster, container, atMs);
    // This restarts it regardless of its restart policy, because it was stopped and has not ended by itself.
    if (preemption?.hadEnded !== true) container.restartGeneration += 1;
  });
  touchContainer(cluster, container);
  return undefined;
};
