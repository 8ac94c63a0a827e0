/**
 * Decides which containers are started elsewhere when their node is lost.
 *
 * There are two rules. The log's rule (`isHomeless`) says what is possible without two running copies.
 * Entries of earlier versions are replayed by it, so it must not change. The planners' rule (`needsItsFiles`)
 * says that no files are given up without somebody's decision: such a container is placed elsewhere only with
 * a recent checkpoint (checkpoint-schedule.ts), and waits for its node otherwise.
 */

import { fencedStorageFeature, isVolume } from "../../proto/contract/volumes.ts";
import {
  AllocationState,
  DesiredState,
  NodeState,
  type Allocation,
  type Container,
  type Node,
} from "../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy, RestartPolicy, type ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { hasOwnData, type WithImages } from "./own-data.ts";

/** Exit code that an agent reports for a container that it could not start. */
const NOT_STARTED = 127;

/**
 * Whether an operator has decided that the container may be restarted from its image, without what it has
 * written under its present epoch.
 */
export const isGivenUp = (container: {
  readonly allocation?: Pick<Allocation, "epoch"> | undefined;
  readonly givenUpEpoch?: number;
}): boolean => {
  const { allocation, givenUpEpoch = 0 } = container;
  return givenUpEpoch > 0 && givenUpEpoch === allocation?.epoch;
};

interface Waiter {
  readonly desired: Container["desired"];
  readonly service: string;
  readonly allocation?:
    | Pick<
        Allocation,
        "asleep" | "epoch" | "state" | "exitCode" | "paused" | "hasLastCheckpoint" | "leavesSaved"
      >
    | undefined;
  readonly spec?: Pick<ContainerSpec, "failover" | "failoverSaid" | "restart"> | undefined;
  readonly givenUpEpoch?: number;
}

/** Whether the container sleeps, and no policy, operator or notice allows it to restart without its saved memory. */
export const needsItsMemory = (container: Waiter): boolean =>
  container.allocation?.asleep !== undefined &&
  container.allocation.hasLastCheckpoint !== true &&
  !(container.allocation.leavesSaved === true && container.allocation.asleep.wakesAfterBoot) &&
  !beginsAnew(container) &&
  !isGivenUp(container);

/** Returns why the container waits for its node; undefined means that it may be started elsewhere. */
export const whyItWaits = (container: Waiter): string | undefined =>
  whyPoliciesWait(container) ??
  (needsItsMemory(container) ? "it is asleep, and its memory is there" : undefined);

/** Returns why the container's own policies make it wait for its node. */
export const whyPoliciesWait = (container: Waiter): string | undefined => {
  const { allocation, desired, spec } = container;
  if (desired !== DesiredState.RUNNING) return "it was told to stop";
  if (isGivenUp(container)) return undefined;
  if (allocation?.paused === true) return "it is paused";
  if (spec?.failover === FailoverPolicy.NEVER) return 'its failover policy is "never"';
  if (spec?.restart === RestartPolicy.NEVER) return 'its restart policy is "never"';
  const hasSucceeded = allocation?.state === AllocationState.EXITED && allocation.exitCode === 0;
  return spec?.restart === RestartPolicy.ON_FAILURE && hasSucceeded ? "it had exited with code 0" : undefined;
};

/** Whether nothing runs on the node any more, as far as its fence can be trusted. */
export const isFenced = (node: Node): boolean => node.state === NodeState.LOST && node.fenced;

/** Returns when the lost or removed node of an allocation was last heard; undefined if that is not known. */
export const silentSinceMs = (
  nodes: { readonly [name: string]: Node },
  allocation: Pick<Allocation, "node" | "silentSinceMs">,
): number | undefined => (nodes[allocation.node] ?? allocation).silentSinceMs;

/** Whether the container has no node, or none on which it can continue. */
export const isHomeless = (nodes: { readonly [name: string]: Node }, container: Container): boolean => {
  const { allocation } = container;
  if (allocation === undefined) return true;
  const node = nodes[allocation.node];
  return node === undefined || (isFenced(node) && whyItWaits(container) === undefined);
};

const tellsThatItRan = ({ exitCode, state }: Pick<Allocation, "exitCode" | "state">): boolean =>
  state === AllocationState.RUNNING ||
  state === AllocationState.EXITED ||
  state === AllocationState.FROZEN ||
  state === AllocationState.ASLEEP ||
  (state === AllocationState.FAILED && exitCode !== NOT_STARTED);

/**
 * Whether the container has run under its present epoch, or continues from a copy that has, so that only its
 * node has its files.
 */
export const hasRun = (
  allocation: Pick<Allocation, "exitCode" | "hasRun" | "inheritsEpoch" | "restoreFrom" | "state">,
): boolean =>
  allocation.hasRun === true ||
  allocation.inheritsEpoch > 0 ||
  allocation.restoreFrom !== undefined ||
  tellsThatItRan(allocation);

/** Whether the container was stopped to make room and waits where its files are; see resting.ts. */
export const isResting = ({ preemption }: Pick<Container, "preemption">): boolean =>
  preemption?.resting === true && preemption.endedAtMs === 0;

/** Updates an allocation with what its node reports now, but remembers that the container has run. */
export const observeState = (allocation: Allocation, seen: Pick<Allocation, "exitCode" | "state">): void => {
  const ran = hasRun(allocation);
  allocation.state = seen.state;
  allocation.exitCode = seen.exitCode;
  if (ran && !tellsThatItRan(seen)) allocation.hasRun = true;
};

/**
 * Whether the container may be restarted from its image without a decision. The failover policy AUTO must
 * have been asked for explicitly, because clients of earlier versions sent it by default.
 */
export const beginsAnew = ({ service, spec }: Pick<Waiter, "service" | "spec">): boolean =>
  service !== "" || (spec?.failover === FailoverPolicy.AUTO && spec.failoverSaid);

/**
 * Whether the container's files are not given up automatically: without its node it continues from a
 * checkpoint or not at all. No policy gives up the data of an image's VOLUME.
 */
export const needsItsFiles = (cluster: WithImages, container: Container): boolean =>
  container.allocation !== undefined &&
  (!beginsAnew(container) || hasOwnData(cluster, container.spec)) &&
  !isGivenUp(container) &&
  (hasRun(container.allocation) || container.keptOrigin?.epoch === container.allocation.epoch);

/**
 * Returns the name of a shared storage to which the container's node may still write after its loss. Freezing the
 * container does not stop that: the node's kernel retries cached writes, over whatever a successor has written.
 * Removing the node and `start --anew` are an operator's word that it no longer does.
 */
export const unfencedStorage = (
  nodes: { readonly [name: string]: Node },
  container: Container,
): string | undefined => {
  const features = nodes[container.allocation?.node ?? ""]?.info?.features;
  if (features === undefined || isGivenUp(container)) return undefined;
  return container.spec?.volumes.find(
    (mount) => !isVolume(mount) && !mount.readOnly && !features.includes(fencedStorageFeature(mount.name)),
  )?.name;
};
