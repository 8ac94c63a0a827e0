/** Describes containers as users see them, from the replicated state. Pure. */

import { SILENT_STORAGE } from "../../../proto/contract/blockers.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { AllocationState, DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { Addresses } from "../../../proto/gen/godwit/v1/network.ts";
import { ContainerSpec, FailoverPolicy, HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import {
  beginsAnew,
  isResting,
  whyItWaits,
  zoneOf,
  type ContainerRuntime,
  type DeepReadonlyState,
  type Stranding,
} from "../../../scheduler/mod.ts";
import { sleepInfo, sleepMessage } from "./sleep.ts";

export type StateContainer = DeepReadonlyState["containers"][string];

type ContainerStateName =
  | "pending"
  | "starting"
  | "running"
  | "migrating"
  | "frozen"
  | "paused"
  | "asleep"
  | "stopping"
  | "stopped"
  | "exited"
  | "failed"
  | "lost"
  | "removing";

/** @param nodeLost the node that owns it has not renewed its lease, so nobody knows how the container is */
export function containerState(container: StateContainer, nodeLost: boolean): ContainerStateName {
  if (container.removing) return "removing";
  const isStopped = container.desired === DesiredState.STOPPED;
  const allocation = container.allocation;
  if (allocation === undefined) return isStopped ? "stopped" : "pending";
  if (isResting(container) && !nodeLost) return isStopped ? "stopped" : "pending";
  // A preempted container must stop on its node, and stays stopped until it is given a node again.
  const stop = isStopped || container.preemption?.endedAtMs === 0;
  // While the source of a migration is lost, the leader still decides about the migration. After the switch
  // there is nothing left to decide.
  const isSwitched = allocation.state === AllocationState.STARTING;
  if (nodeLost && (container.migrationId === "" || isSwitched)) return "lost";
  if (container.migrationId !== "") return "migrating";
  switch (allocation.state) {
    case AllocationState.UNSPECIFIED:
    case AllocationState.PENDING:
      return stop ? "stopped" : "pending";
    case AllocationState.STARTING:
      return stop ? "stopping" : "starting";
    case AllocationState.RUNNING:
      return stop ? "stopping" : "running";
    case AllocationState.FROZEN:
      return allocation.paused === true ? "paused" : "frozen";
    case AllocationState.ASLEEP:
      if (allocation.paused === true) return "paused";
      return stop ? "stopping" : "asleep";
    case AllocationState.EXITED:
      return stop ? "stopped" : "exited";
    case AllocationState.FAILED:
      return "failed";
  }
}

const ENDED = new Set<AllocationState | undefined>([AllocationState.EXITED, AllocationState.FAILED]);

const HEALTH: Readonly<Record<HealthState, string>> = {
  [HealthState.UNSPECIFIED]: "",
  [HealthState.STARTING]: "starting",
  [HealthState.HEALTHY]: "healthy",
  [HealthState.UNHEALTHY]: "unhealthy",
};

function lostMessage(state: DeepReadonlyState, container: StateContainer, name: string): string {
  const node = state.nodes[name];
  const why = whyItWaits(container);
  const lost = `its node ${name} is not reporting`;
  if (node === undefined || node.fenceMs === 0 || state.failoverOff)
    return `${lost}; the container may still run there`;
  const frozen = container.allocation?.asleep
    ? "sleeps there"
    : node.fenced
      ? "is frozen there"
      : "will freeze there soon";
  return why === undefined
    ? `${lost}; the container ${frozen}, and then continues elsewhere`
    : `${lost}; the container ${frozen} and waits: ${why}`;
}
const waitingMessage = ({ nominatedNode, placementFailure }: StateContainer): string =>
  nominatedNode === ""
    ? placementFailure
    : `containers of lower priority are making room on ${nominatedNode} (${placementFailure})`;

/**
 * Returns the failover policy in force. It can differ from the recorded one, because some clients send a
 * policy that their user did not choose.
 */
function effectiveFailover(container: StateContainer): FailoverPolicy {
  const failover = container.spec?.failover ?? FailoverPolicy.UNSPECIFIED;
  if (failover === FailoverPolicy.NEVER) return failover;
  return beginsAnew(container) ? FailoverPolicy.AUTO : FailoverPolicy.UNSPECIFIED;
}

/** Returns a copy, because the state is changed in place. */
const specOf = (container: StateContainer): ContainerSpec | undefined =>
  container.spec === undefined
    ? undefined
    : {
        ...ContainerSpec.fromPartial(container.spec as ContainerSpec),
        failover: effectiveFailover(container),
      };

export function containerInfo(
  state: DeepReadonlyState,
  container: StateContainer,
  runtime?: Partial<ContainerRuntime> & { readonly stranding?: Stranding | undefined },
): ContainerInfo {
  const allocation = container.allocation;
  const stranding = runtime?.stranding;
  const zone = container.releasedZone ?? zoneOf({ state }, allocation?.node ?? "");
  const nodeLost =
    stranding !== undefined ||
    (allocation !== undefined && state.nodes[allocation.node]?.state === NodeState.LOST);
  const message =
    stranding?.reason ??
    (allocation === undefined || nodeLost || isResting(container)
      ? waitingMessage(container)
      : (runtime?.blockers?.find(({ kind }) => kind === SILENT_STORAGE)?.reason ??
        sleepMessage(container) ??
        allocation.message));
  const sleep = sleepInfo(container, runtime?.sleep);
  return {
    id: container.id,
    spec: specOf(container),
    state: containerState(container, nodeLost),
    node: allocation?.node ?? "",
    epoch: allocation?.epoch ?? 0,
    address: container.address,
    ...(container.addresses === undefined
      ? {}
      : { addresses: Addresses.fromPartial(container.addresses as Addresses) }),
    restarts: allocation?.restarts ?? 0,
    exitCode: allocation?.exitCode ?? 0,
    ...(container.removing && ENDED.has(allocation?.state) && { hadEnded: true }),
    message: nodeLost && message === "" ? lostMessage(state, container, allocation?.node ?? "") : message,
    createdAtMs: container.createdAtMs,
    migrationId: container.migrationId,
    ...(stranding === undefined ? {} : { waitsFor: stranding.node }),
    ...(allocation === undefined && container.nominatedNode !== ""
      ? { nominatedNode: container.nominatedNode }
      : {}),
    ...(container.defaultLimits === undefined ? {} : { defaultLimits: { ...container.defaultLimits } }),
    ...(zone === "" ? {} : { zone }),
    ...(sleep && { sleep }),
    memoryBytes: runtime?.memoryBytes ?? 0,
    ...(runtime?.memoryKills === undefined ? {} : { memoryKills: { ...runtime.memoryKills } }),
    diskUsedBytes: runtime?.diskUsedBytes,
    blockers: [...(runtime?.blockers ?? [])],
    health: HEALTH[allocation?.health ?? HealthState.UNSPECIFIED],
    healthOutput: runtime?.healthOutput ?? "",
    restartInMs: runtime?.restartInMs ?? 0,
    service: container.service,
    ...(container.job !== undefined && { job: container.job }),
    serviceRevision: container.serviceRevision,
    desired: container.desired === DesiredState.STOPPED ? "stopped" : "running",
  };
}
