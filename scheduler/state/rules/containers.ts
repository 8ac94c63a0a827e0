/** Commands of containers and their allocations. */

import { isId } from "../../../proto/contract/ids.ts";
import { NOT_RESTORED } from "../../../proto/contract/orders.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import {
  AllocationState,
  DesiredState,
  MigrationState,
  NodeState,
  type AllocationObserved,
  type AllocationPlaced,
  type Container,
  type ContainerCreated,
  type ContainerDesiredSet,
  type ContainerRemoved,
  type ContainerRemoveRequested,
} from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, HealthState, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../../model/allocation-state.ts";
import { FIRST_HOST, hostOf, LAST_HOST, usableHost } from "../../model/network.ts";
import { checkSpec } from "../../model/spec-check.ts";
import { endBackupSeries } from "../backup-series.ts";
import { addressesCheck, takeAddresses } from "../addresses.ts";
import { slotFor } from "../id-slots.ts";
import { imageOf } from "../image-of.ts";
import { dropUnusedReplaced } from "./images.ts";
import { abortMigrationOf, endMigration } from "./migrations.ts";
import { forgetCheckpointsOf, restoreCheck } from "./checkpoints.ts";
import { forgetOwnLosses, noteLoss, noteSetback } from "./losses.ts";
import { secretsCheck } from "./secrets.ts";
import { takeOverCheck, takeOverReplicas } from "./volumes.ts";
import { relocate } from "./volume-sharers.ts";
import { isWell } from "../availability.ts";
import { hasRun, isFenced, isHomeless, observeState } from "../failover.ts";
import { hasHadItsRun, noteAttempt } from "../jobs.ts";
import { CompactContainer } from "../compact-container.ts";
import { defaultsFor, settleLimits } from "./limits.ts";
import { endWaiting, enter, keptName, leave, nameOf, nextEpoch, reindex, type Cluster } from "../cluster.ts";
import { touchContainer } from "../touched.ts";
import { targetCheck } from "../move-check.ts";
import { reexamine } from "../port-claims.ts";
import { portsCheck } from "../port-owners.ts";
import { isUsedUp } from "../run-once.ts";
import { quotaCheck } from "../quota.ts";
import { outcomeOf, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { sharersOf, volumesWith } from "../sharing.ts";
import { carryVolumes, createVolumesOf, mountsCheck, noteVolumesMade } from "../volumes.ts";
import { rememberZone } from "../zones.ts";
import { presentVersion, withVersions } from "../secret-versions.ts";
import { closeRequest } from "../sleep.ts";
import { observeSleep } from "./sleep.ts";
import { conditionCheck } from "../conditions.ts";
import { isolationCheck, underRule } from "../isolation-rule.ts";
import { routesCheck } from "../route-owners.ts";
import { observeConnections, sever } from "../severed.ts";

const missing = (id: string): Outcome => reject("not-found", `there is no container ${id}`);

/**
 * Returns a host number for a new container. Numbers that were never used come first, then the one that has
 * been free for longest, so that no address is reused soon.
 */
const takeHost = (cluster: Cluster): number | undefined => {
  const { state } = cluster;
  const next = usableHost(Math.max(FIRST_HOST, state.nextAddress));
  if (next > LAST_HOST) return state.freeAddresses.shift();
  state.nextAddress = next + 1;
  return next;
};
const hasHost = ({ state }: Cluster): boolean =>
  usableHost(Math.max(FIRST_HOST, state.nextAddress)) <= LAST_HOST || state.freeAddresses.length > 0;

/**
 * Returns why there cannot be one more container like this, apart from room on a node; undefined means that
 * there can.
 */
export const creationCheck = (cluster: Cluster, given: ContainerSpec, service: string): Outcome => {
  const spec = underRule(cluster.state, given);
  if (imageOf(cluster, spec) === undefined)
    return reject("not-found", `there is no image ${spec.image}: "godwit image ls" lists them`);
  const refused =
    isolationCheck(cluster, given) ??
    quotaCheck(cluster, spec) ??
    addressesCheck(cluster, spec) ??
    secretsCheck(cluster, spec);
  if (refused !== undefined) return refused;
  return hasHost(cluster)
    ? mountsCheck(cluster, spec, service)
    : reject("exhausted", "all addresses of the container network are in use: remove containers first");
};

/** Returns why `containerCreated` would be rejected; undefined means that it would take effect. */
export const newContainerCheck = (
  cluster: Cluster,
  { checksPorts, id, solePorts, spec }: ContainerCreated,
  service = "",
): Outcome => {
  if (!isId(id)) return reject("invalid", `${id} is not a valid container id`);
  if (spec === undefined) return reject("invalid", "no specification given");
  const invalid = outcomeOf(() => checkSpec(spec));
  if (invalid !== undefined) return invalid;
  if (cluster.state.containers[id] !== undefined)
    return reject("exists", `there is a container ${id} already`);
  if (cluster.index.idByName.has(spec.name))
    return reject(
      "exists",
      `there is a container named ${spec.name} already: remove it or choose another name`,
    );
  return (
    creationCheck(cluster, spec, service) ??
    (service === "" ? routesCheck(cluster, { kind: "container", id, spec }) : undefined) ??
    (checksPorts ? portsCheck(cluster, { kind: "container", id }, spec, { solePorts }) : undefined)
  );
};

export const containerCreated = (
  cluster: Cluster,
  created: ContainerCreated,
  { atMs }: ApplyContext,
  membership?: { readonly service: string; readonly revision: number },
): Outcome => {
  const { id, keptCopy } = created;
  const refused = newContainerCheck(cluster, created, membership?.service);
  if (refused !== undefined || created.spec === undefined) return refused;
  const spec = underRule(cluster.state, created.spec);
  const host = takeHost(cluster) ?? FIRST_HOST;
  const container = new CompactContainer(
    {
      id,
      spec: cluster.index.templates.compact(spec),
      desired: DesiredState.RUNNING,
      allocation: undefined,
      createdAtMs: atMs,
      service: membership?.service ?? "",
      serviceRevision: membership?.revision ?? 0,
      defaultLimits: cluster.index.templates.limits(defaultsFor(cluster, spec.limits)),
    },
    host,
  );
  if (keptCopy !== undefined) container.keptOrigin = { copy: keptCopy, epoch: nextEpoch(container) };
  container.addresses = takeAddresses(cluster, spec, container.address);
  container.idSlot = slotFor(cluster, container);
  cluster.state.containers[id] = container;
  createVolumesOf(cluster, container, atMs);
  enter(cluster, container);
  if (created.ingress !== undefined) cluster.state.ingress = { containerId: id, settings: created.ingress };
  return undefined;
};

export const touch = (cluster: Cluster, container: Container): void => {
  if (container.service !== "") cluster.unsettled.add(container.service);
  touchContainer(cluster, container);
};

export const containerDesiredSet = (
  cluster: Cluster,
  set: ContainerDesiredSet,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[set.id];
  if (container === undefined) return missing(set.id);
  const isStop =
    set.desired === DesiredState.STOPPED && (container.job === undefined || set.restartGeneration === 0);
  const refused = conditionCheck(cluster, container, isStop ? "stop" : "start");
  if (refused !== undefined) return refused;
  if (set.desired === DesiredState.UNSPECIFIED) return reject("invalid", "no desired state given");
  if (set.restartGeneration < container.restartGeneration)
    return reject("refused", `${nameOf(container)} was restarted by somebody else just now: try again`);
  const restarts = set.restartGeneration > container.restartGeneration;
  if (restarts || set.desired === DesiredState.STOPPED) {
    const why =
      set.desired === DesiredState.STOPPED ? "the container was stopped" : "the container was restarted";
    abortMigrationOf(cluster, set.id, why, atMs);
  } else if (cluster.state.migrations[container.migrationId]?.stoppedWith !== undefined)
    abortMigrationOf(cluster, set.id, "the container was started", atMs);
  reindex(cluster, container, () => {
    container.desired = set.desired;
    container.restartGeneration = set.restartGeneration;
    if (restarts || set.desired === DesiredState.STOPPED) closeRequest(container);
    // People rotate a secret by setting it and restarting its containers, and that must not keep the old value.
    if (restarts && container.spec?.secrets[0]?.version !== undefined)
      container.spec = cluster.index.templates.compact(
        withVersions(
          ContainerSpec.fromPartial(container.spec),
          (ref) => presentVersion(cluster, ref) ?? ref.version,
        ),
      );
    const { allocation } = container;
    if (allocation === undefined) return;
    if (set.kill === true) allocation.kill = true;
    else if (allocation.kill === true && set.desired === DesiredState.RUNNING) allocation.kill = undefined;
    if (allocation.paused === true && (restarts || set.desired === DesiredState.STOPPED))
      allocation.paused = undefined;
  });
  // The container is about to stop, so it does not count as available until it is seen running again.
  if (restarts && container.allocation !== undefined) container.allocation.readyAtMs = 0;
  touch(cluster, container);
  return undefined;
};

/** Whether the container runs, or may start to run at any moment without a request. */
const isRunning = (container: Container): boolean => {
  switch (container.allocation?.state) {
    case AllocationState.RUNNING:
    case AllocationState.STARTING:
    case AllocationState.FROZEN:
    case AllocationState.ASLEEP:
      return true;
    default:
      return false;
  }
};

export const containerRemoveRequested = (
  cluster: Cluster,
  { id, force }: ContainerRemoveRequested,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[id];
  if (container === undefined) return missing(id);
  if (!force && isRunning(container))
    return reject(
      "refused",
      `${nameOf(container)} is ${container.allocation?.asleep ? "asleep" : "running"}: stop it first, or remove it with --force`,
    );
  const node = cluster.state.nodes[container.allocation?.node ?? ""];
  if (!force && node?.state === NodeState.LOST)
    return reject(
      "refused",
      `${nameOf(container)} is on a lost node and may still run there: remove it with --force`,
    );
  abortMigrationOf(cluster, id, "the container was removed", atMs);
  reindex(cluster, container, () => {
    container.removing = true;
    container.removeForce ||= force;
  });
  return undefined;
};

function noteFormerUser({ state }: Cluster, container: Container, removedAtMs: number): void {
  if (container.service !== "" || container.job !== undefined) return;
  for (const { name, path } of container.spec?.volumes.filter(isVolume) ?? []) {
    const volume = state.volumes[name];
    if (volume !== undefined) volume.formerUser = { name: nameOf(container), path, removedAtMs };
  }
}

export const containerRemoved = (
  cluster: Cluster,
  { id, keepsImages, notesUser }: ContainerRemoved,
  { atMs }: ApplyContext,
): Outcome => {
  const { state } = cluster;
  const container = state.containers[id];
  if (container === undefined) return missing(id);
  if (!container.removing) return reject("refused", `nobody asked to remove ${nameOf(container)}`);
  const migration = state.migrations[container.migrationId];
  if (migration !== undefined)
    endMigration(cluster, migration, MigrationState.FINISHED, "the container was removed", atMs);
  // A host that removes a running container tells its peers itself.
  const { asleep, node = "" } = container.allocation ?? {};
  if (asleep !== undefined || state.nodes[node]?.state !== NodeState.READY) sever(cluster, container, atMs);
  forgetCheckpointsOf(cluster, id);
  forgetOwnLosses(cluster, id);
  rememberZone(cluster, container);
  if (notesUser === true) noteFormerUser(cluster, container, atMs);
  leave(cluster, container);
  if (container.nominatedNode !== "") cluster.news.freed.add(container.nominatedNode);
  delete state.containers[id];
  // Clear the proxy's id. Clients choose container ids, so a new container could otherwise pose as the proxy.
  if (state.ingress?.containerId === id) cluster.state.ingress = { ...state.ingress, containerId: "" };
  state.freeAddresses.push(hostOf(container.address));
  if (keepsImages) state.keepsImages = true;
  if (container.spec !== undefined) dropUnusedReplaced(cluster, container.spec.imageDigest);
  return undefined;
};

export const allocationPlaced = (
  cluster: Cluster,
  placed: AllocationPlaced,
  { atMs }: ApplyContext,
): Outcome => {
  const { state } = cluster;
  const container = state.containers[placed.containerId];
  if (container === undefined) return missing(placed.containerId);
  if (container.removing) return reject("refused", `${nameOf(container)} is being removed`);
  const current = container.allocation;
  if (current !== undefined && !isHomeless(state.nodes, container))
    return reject("refused", `${nameOf(container)} already has a node: ${current.node}`);
  if (container.migrationId !== "") return reject("refused", `${nameOf(container)} is being moved`);
  if (hasHadItsRun(container))
    return reject("refused", `${nameOf(container)} runs only once: its job decides about a retry`);
  // Epochs only rise, even after a node was removed together with its copy.
  if (placed.epoch !== nextEpoch(container))
    return reject("refused", `epoch ${placed.epoch} is not the next one of ${nameOf(container)}`);
  const isTakenOver = placed.replicaAtMs !== undefined;
  const refused = isTakenOver
    ? takeOverCheck(cluster, container, placed.node)
    : targetCheck(cluster, container, placed.node, MigrationMode.COLD);
  if (refused !== undefined) return refused;
  const { checkpointId = "" } = placed;
  const unfit =
    checkpointId === "" ? undefined : restoreCheck(cluster, placed.containerId, checkpointId, placed.node);
  if (unfit !== undefined) return unfit;
  const [volumes, sharers] = isTakenOver
    ? [volumesWith(cluster, container), sharersOf(cluster, container)]
    : [[], []];
  if (placed.notesLoss === true)
    for (const one of [container, ...sharers]) if (!one.removing) noteLoss(cluster, one, placed, atMs);
  sever(cluster, container, atMs);
  reindex(cluster, container, () => {
    endBackupSeries(container);
    closeRequest(container);
    container.allocation = {
      node: keptName(cluster, placed.node),
      epoch: placed.epoch,
      state: AllocationState.PENDING,
      exitCode: 0,
      restarts: 0,
      message: "",
      placedAtMs: atMs,
      inheritsEpoch: 0,
      health: HealthState.UNSPECIFIED,
      readyAtMs: 0,
      ...(checkpointId === "" ? {} : { restoreFrom: checkpointId }),
    };
    settleLimits(cluster, container);
    container.idSlot = slotFor(cluster, container);
    endWaiting(cluster, container, atMs);
  });
  takeOverReplicas(cluster, volumes, placed.node);
  relocate(cluster, sharers, placed.node, atMs);
  carryVolumes(cluster, container);
  return undefined;
};

const BEGUN: ReadonlySet<AllocationState> = new Set([
  AllocationState.RUNNING,
  AllocationState.EXITED,
  AllocationState.FAILED,
]);

/** Whether a moved container is being started on its target. Its health and readiness do not change meanwhile. */
const isBeingRestored = (container: Container, seen: AllocationObserved): boolean =>
  container.migrationId !== "" && seen.state === AllocationState.STARTING;

/**
 * Records what a node has observed of a container. Without a node, the command records why the container
 * could not be placed.
 */
export const allocationObserved = (
  cluster: Cluster,
  seen: AllocationObserved,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[seen.containerId];
  if (container === undefined) return missing(seen.containerId);
  if (seen.node === "") {
    if (!cluster.index.unplaced.has(seen.containerId))
      return reject("refused", `${nameOf(container)} has a node`);
    container.placementFailure = seen.message;
    if (container.service !== "") cluster.unsettled.add(container.service);
    return undefined;
  }
  const allocation = container.allocation;
  if (allocation?.node !== seen.node || allocation.epoch !== seen.epoch)
    return reject("refused", `${nameOf(container)} is not on ${seen.node}, or has another epoch there`);
  const node = cluster.state.nodes[seen.node];
  if (node !== undefined && isFenced(node)) return reject("refused", `node ${seen.node} is lost`);
  if (allocation.paused === true && (isOver(seen.state) || seen.restarts !== allocation.restarts))
    reindex(cluster, container, () => (allocation.paused = undefined));
  // The orders of a sleeper that has moved say whether the log knows of its arrival.
  if (allocation.asleep !== undefined) touchContainer(cluster, container);
  observeConnections(cluster, container, seen, atMs);
  observeSleep(cluster, container, seen);
  const wasUsedUp = isUsedUp(container);
  observeState(allocation, seen);
  if (isUsedUp(container) !== wasUsedUp) touchContainer(cluster, container);
  if (container.spec?.ports[0] !== undefined) reexamine(cluster.index.ports);
  noteAttempt(cluster, container, atMs);
  if (hasRun(allocation)) noteVolumesMade(cluster, container);
  if (container.heldBack !== undefined && hasRun(allocation)) container.heldBack = undefined;
  // The container has started from the checkpoint or failed to; from now on it is started like any other.
  if (BEGUN.has(seen.state) && allocation.restoreFrom !== undefined && seen.restorePending !== true) {
    if (seen.message.includes(NOT_RESTORED)) noteSetback(cluster, container, seen.message);
    allocation.restoreFrom = undefined;
    touchContainer(cluster, container);
  }
  allocation.restarts = seen.restarts;
  allocation.message = seen.message;
  if (!isBeingRestored(container, seen)) {
    // The container's orders carry its health, so that a new target or agent continues from it.
    if (allocation.health !== seen.health) touchContainer(cluster, container);
    allocation.health = seen.health;
    // A sleeper answers its clients, unless it was saved for a shutdown.
    const serves = seen.state === AllocationState.RUNNING || allocation.asleep?.wakesAfterBoot === false;
    const isReady = serves && isWell(seen.health);
    if (!isReady) allocation.readyAtMs = 0;
    else if (allocation.readyAtMs === 0) allocation.readyAtMs = atMs;
  }
  if (container.service === "") return undefined;
  cluster.unsettled.add(container.service);
  cluster.relisted.containers.add(container.id);
  return undefined;
};
