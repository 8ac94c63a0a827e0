/** Commands of checkpoints: taking them, keeping them, and restoring containers from them. */

import { isId } from "../../../proto/contract/ids.ts";
import { LEAVING_CHECKPOINT } from "../../../proto/contract/leaving.ts";
import {
  CheckpointState,
  type Checkpoint,
  type CheckpointFailed,
  type CheckpointRemoved,
  type CheckpointStarted,
  type CheckpointStored,
  type ContainerRestored,
} from "../../../proto/gen/godwit/v1/checkpoint.ts";
import {
  AllocationState,
  DesiredState,
  NodeState,
  type Container,
} from "../../../proto/gen/godwit/v1/log.ts";
import { HealthState, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { NO_CHECKPOINTS } from "../../../proto/settings/check/volumes.ts";
import { endBackupSeries } from "../backup-series.ts";
import { baseFault, isBuiltUpon } from "../checkpoint-chain.ts";
import { unfitFor } from "../checkpoint-fit.ts";
import {
  endWaiting,
  indexCheckpoint,
  keptName,
  nameOf,
  nextEpoch,
  reindex,
  type Cluster,
} from "../cluster.ts";
import { settleLimits } from "./limits.ts";
import { isFenced, isHomeless } from "../failover.ts";
import { targetCheck } from "../move-check.ts";
import { noSuchNode, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { roomCheck } from "../resting.ts";
import { zoneOf, zoneWords } from "../zones.ts";
import { isVerified } from "../verification.ts";
import { closeRequest } from "../sleep.ts";
import { isDown } from "../power.ts";
import { conditionCheck } from "../conditions.ts";
import { changeCheck } from "../isolation-rule.ts";
import { slotFor } from "../id-slots.ts";
import { sever } from "../severed.ts";
import { verificationAmong } from "../old-rules.ts";

const CHECKPOINT_KEY_BYTES = 32;
/** Largest number of checkpoints of one container. Those that an operator made are only removed by an operator. */
const MAX_OF_ONE = 100;
const MAX_ERROR = 1_024;

const missing = (id: string): Outcome => reject("not-found", `there is no checkpoint ${id}`);

const ofContainer = (cluster: Cluster, containerId: string): Checkpoint[] =>
  [...(cluster.index.checkpointsOf.get(containerId) ?? [])].flatMap(
    (id) => cluster.state.checkpoints[id] ?? [],
  );

const forget = (cluster: Cluster, checkpoint: Checkpoint): void => {
  indexCheckpoint(cluster, checkpoint, -1);
  delete cluster.state.checkpoints[checkpoint.id];
};

/**
 * Removes a checkpoint that is no longer wanted, together with those that were kept only as its base. If
 * another checkpoint builds upon it, it is kept as superseded until that one is removed.
 */
const release = (cluster: Cluster, checkpoint: Checkpoint): void => {
  if (isBuiltUpon(cluster, checkpoint)) {
    checkpoint.superseded = true;
    return;
  }
  forget(cluster, checkpoint);
  releaseUnwanted(cluster, checkpoint.baseId);
};

/** Removes a base that was kept only for a checkpoint that built upon it. */
const releaseUnwanted = (cluster: Cluster, baseId: string): void => {
  const base = cluster.state.checkpoints[baseId];
  if (base?.superseded === true) release(cluster, base);
};

/**
 * Removes all checkpoints of a removed container. Nodes delete the files of checkpoints that their orders no
 * longer name.
 */
export const forgetCheckpointsOf = (cluster: Cluster, containerId: string): void => {
  for (const checkpoint of ofContainer(cluster, containerId)) forget(cluster, checkpoint);
};

const change = (cluster: Cluster, checkpoint: Checkpoint, fields: Partial<Checkpoint>): void => {
  indexCheckpoint(cluster, checkpoint, -1);
  Object.assign(checkpoint, fields);
  indexCheckpoint(cluster, checkpoint, 1);
};

export const checkpointStarted = (
  cluster: Cluster,
  { baseId, containerId, epoch, id, keepers, key, reason, restartGeneration }: CheckpointStarted,
  { atMs }: ApplyContext,
): Outcome => {
  const { state } = cluster;
  if (!isId(id)) return reject("invalid", `${id} is not a valid checkpoint id`);
  if (state.checkpoints[id] !== undefined) return reject("exists", `there is a checkpoint ${id} already`);
  if (key.length !== CHECKPOINT_KEY_BYTES) return reject("invalid", "a checkpoint needs a key of 32 bytes");
  const container = state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const name = nameOf(container);
  const { allocation } = container;
  if (container.spec?.volumes[0] !== undefined) return reject("refused", NO_CHECKPOINTS);
  const unfit = conditionCheck(cluster, container, "checkpoint");
  if (unfit !== undefined) return unfit;
  const source = state.nodes[allocation?.node ?? ""];
  if (allocation?.epoch !== epoch || source?.info === undefined)
    return reject("refused", `${name} is not running, so no checkpoint of it can be taken`);
  const before = ofContainer(cluster, containerId);
  if (before.some((one) => one.state === CheckpointState.TAKING))
    return reject("refused", `a checkpoint of ${name} is being taken already`);
  const listed = before.filter(({ superseded }) => !superseded).length;
  if (listed >= MAX_OF_ONE)
    return reject("exhausted", `${name} has ${listed} checkpoints already: remove some first`);
  if (keepers.length === 0 || new Set(keepers).size !== keepers.length || keepers.includes(allocation.node))
    return reject(
      "invalid",
      "a checkpoint needs one or more different keepers, none of which runs the container",
    );
  for (const keeper of keepers)
    if (state.nodes[keeper]?.state !== NodeState.READY || isDown(state.nodes[keeper]))
      return reject("refused", `node ${keeper} is not ready`);
  const elsewhere = keepers.find((keeper) => zoneOf(cluster, keeper) !== zoneOf(cluster, allocation.node));
  if (elsewhere !== undefined)
    return reject(
      "refused",
      `node ${elsewhere} is in ${zoneWords(zoneOf(cluster, elsewhere))}, but ${name} must stay in ${zoneWords(zoneOf(cluster, allocation.node))}`,
    );
  const fault = baseId === "" ? undefined : baseFault(cluster, baseId, { containerId, epoch, keepers });
  if (fault !== undefined) return reject("refused", fault);
  for (const one of before) if (one.state === CheckpointState.FAILED) forget(cluster, one);
  const { arch, cpuFlags, criuVersion, features, platform } = source.info;
  const isWanted = isVerified(state, container.spec, { mode: MigrationMode.PRECOPY });
  const verify = isWanted ? verificationAmong(cluster, [allocation.node, ...keepers]).verify : undefined;
  const checkpoint: Checkpoint = {
    id,
    containerId,
    containerName: name,
    epoch,
    source: allocation.node,
    keepers,
    key,
    state: CheckpointState.TAKING,
    reason,
    error: "",
    startedAtMs: atMs,
    storedAtMs: 0,
    sizeBytes: 0,
    memoryBytes: 0,
    blackoutMs: 0,
    criuVersion,
    cpuFlags,
    features,
    arch,
    ...(platform && { platform }),
    baseId,
    superseded: false,
    wholeBytes: 0,
    ...(verify && { verify }),
    ...(restartGeneration !== undefined && { restartGeneration }),
  };
  state.checkpoints[id] = checkpoint;
  indexCheckpoint(cluster, checkpoint, 1);
  return undefined;
};

const taking = (cluster: Cluster, id: string): Checkpoint | undefined => {
  const checkpoint = cluster.state.checkpoints[id];
  return checkpoint?.state === CheckpointState.TAKING ? checkpoint : undefined;
};

/** Notes whether a container that is saved on a leaving host may continue from this checkpoint. */
const markLast = (cluster: Cluster, { containerId, epoch, reason }: Checkpoint, isThere: boolean): void => {
  const container = cluster.state.containers[containerId];
  const allocation = container?.allocation;
  if (reason !== LEAVING_CHECKPOINT || container === undefined || allocation?.epoch !== epoch) return;
  reindex(cluster, container, () => void (allocation.hasLastCheckpoint = isThere || undefined));
};

export const checkpointStored = (
  cluster: Cluster,
  { baseId, blackoutMs, id, memoryBytes, sizeBytes, wholeBytes }: CheckpointStored,
  { atMs }: ApplyContext,
): Outcome => {
  const checkpoint = taking(cluster, id);
  if (checkpoint === undefined) return missing(id);
  const { baseId: orderedBaseId, containerId } = checkpoint;
  if (baseId !== "" && baseId !== orderedBaseId)
    return reject("invalid", `checkpoint ${id} was not ordered to build upon ${baseId}`);
  change(cluster, checkpoint, {
    state: CheckpointState.STORED,
    storedAtMs: atMs,
    sizeBytes,
    memoryBytes,
    blackoutMs,
    baseId,
    wholeBytes,
  });
  if (baseId === "") releaseUnwanted(cluster, orderedBaseId);
  markLast(cluster, checkpoint, true);
  // If the container's node was lost meanwhile, the container can now be placed with this checkpoint.
  if (cluster.index.unplaced.has(containerId)) cluster.news.seeking.add(containerId);
  const used = cluster.state.containers[containerId]?.allocation?.restoreFrom;
  for (const older of ofContainer(cluster, containerId)) {
    const isReplaced = older.id !== id && older.reason === "periodic" && older.id !== used;
    if (isReplaced && !older.superseded) release(cluster, older);
  }
  return undefined;
};

export const checkpointFailed = (
  cluster: Cluster,
  { error, id }: CheckpointFailed,
  { atMs }: ApplyContext,
): Outcome => {
  const checkpoint = taking(cluster, id);
  if (checkpoint === undefined) return missing(id);
  const { baseId } = checkpoint;
  change(cluster, checkpoint, {
    state: CheckpointState.FAILED,
    error: error.slice(0, MAX_ERROR),
    storedAtMs: atMs,
    baseId: "",
  });
  releaseUnwanted(cluster, baseId);
  return undefined;
};

export const checkpointRemoved = (cluster: Cluster, { id }: CheckpointRemoved): Outcome => {
  const checkpoint = cluster.state.checkpoints[id];
  if (checkpoint === undefined || checkpoint.superseded) return missing(id);
  if (cluster.state.containers[checkpoint.containerId]?.allocation?.restoreFrom === id)
    return reject(
      "refused",
      `${checkpoint.containerName} is being restored from checkpoint ${id}: try again when it runs`,
    );
  markLast(cluster, checkpoint, false);
  // A container whose node was removed may have waited only because of this checkpoint.
  if (cluster.index.unplaced.has(checkpoint.containerId)) cluster.news.seeking.add(checkpoint.containerId);
  release(cluster, checkpoint);
  return undefined;
};

/** Returns why the container cannot be restored from the checkpoint on that node; undefined means that it can. */
export const restoreCheck = (
  cluster: Cluster,
  containerId: string,
  checkpointId: string,
  nodeName: string,
): Outcome => {
  const { state } = cluster;
  const checkpoint = state.checkpoints[checkpointId];
  const node = state.nodes[nodeName];
  const container = state.containers[containerId];
  if (checkpoint?.containerId !== containerId || checkpoint.superseded || container === undefined)
    return missing(checkpointId);
  if (checkpoint.state !== CheckpointState.STORED)
    return reject("refused", `checkpoint ${checkpointId} is not complete`);
  if (node?.info === undefined) return noSuchNode(nodeName);
  if (!checkpoint.keepers.includes(nodeName))
    return reject(
      "refused",
      `node ${nodeName} does not have checkpoint ${checkpointId}: use ${checkpoint.keepers.join(" or ")}`,
    );
  if (node.state !== NodeState.READY) return reject("refused", `node ${nodeName} is lost`);
  const [unfit] = unfitFor(checkpoint, node.info);
  if (unfit !== undefined) return reject("refused", unfit);
  // On the node where the container is stopped, its room is already reserved; see roomCheck for the exception.
  return container.allocation?.node === nodeName
    ? undefined
    : targetCheck(cluster, container, nodeName, MigrationMode.COLD);
};

/**
 * Returns why the container cannot be started from files other than its present ones: it may still run.
 * Undefined means that it can.
 */
export const replaceCheck = (
  cluster: Cluster,
  container: Container,
  epoch: number,
  leavesLostNode = false,
): Outcome => {
  const name = nameOf(container);
  const { allocation } = container;
  if (container.removing || container.retiring) return reject("refused", `${name} is being removed`);
  if (container.migrationId !== "") return reject("refused", `${name} is being moved`);
  if (container.job !== undefined) return reject("refused", `${name} belongs to a job, and runs only once`);
  if (epoch !== nextEpoch(container))
    return reject("refused", `epoch ${epoch} is not the next one of ${name}: try again`);
  // The container must have ended, so that two copies never run at the same time.
  const home = cluster.state.nodes[allocation?.node ?? ""];
  const hasEnded =
    allocation === undefined ||
    (leavesLostNode && home !== undefined && isFenced(home)) ||
    isHomeless(cluster.state.nodes, container) ||
    (container.desired === DesiredState.STOPPED &&
      (allocation.state === AllocationState.EXITED || allocation.state === AllocationState.FAILED));
  return hasEnded ? undefined : reject("refused", `${name} is not stopped: run "godwit stop ${name}" first`);
};

export const containerRestored = (
  cluster: Cluster,
  { checkpointId, checksRoom, containerId, epoch, leavesLostNode, node }: ContainerRestored,
  { atMs }: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const refused =
    // Skip the isolation rule if the node is lost: converting the container would mean removing the checkpoint, its only copy.
    (cluster.index.unplaced.has(containerId) ? undefined : changeCheck(cluster, container)) ??
    replaceCheck(cluster, container, epoch, leavesLostNode) ??
    restoreCheck(cluster, containerId, checkpointId, node) ??
    (checksRoom ? roomCheck(cluster, containerId, node) : undefined);
  if (refused !== undefined) return refused;
  beginOn(cluster, container, { node, epoch, atMs, restoreFrom: checkpointId });
  return undefined;
};

/** Makes the container run on the node under a new epoch, from files other than its present ones. */
export const beginOn = (
  cluster: Cluster,
  container: Container,
  {
    atMs,
    epoch,
    node,
    restoreFrom,
  }: {
    readonly node: string;
    readonly epoch: number;
    readonly atMs: number;
    readonly restoreFrom?: string;
  },
): void =>
  reindex(cluster, container, () => {
    sever(cluster, container, atMs);
    container.desired = DesiredState.RUNNING;
    endBackupSeries(container);
    closeRequest(container);
    container.allocation = {
      node: keptName(cluster, node),
      epoch,
      state: AllocationState.PENDING,
      exitCode: 0,
      restarts: container.allocation?.restarts ?? 0,
      message: "",
      placedAtMs: atMs,
      inheritsEpoch: 0,
      health: HealthState.UNSPECIFIED,
      readyAtMs: 0,
      ...(restoreFrom === undefined ? {} : { restoreFrom }),
    };
    settleLimits(cluster, container);
    container.idSlot = slotFor(cluster, container);
    endWaiting(cluster, container, atMs);
  });
