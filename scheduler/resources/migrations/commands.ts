/** Commands of migrations: start, switch, end, and the return of a container to its source. */

import {
  AllocationState,
  MigrationState,
  type DirectMovesSet,
  type Migration,
  type MigrationAborted,
  type MigrationCancelRequested,
  type MigrationFinished,
  type MigrationLost,
  type MigrationReturned,
  type MigrationStarted,
  type MigrationSwitched,
} from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isId } from "../../../proto/contract/ids.ts";
import { balanceCheck } from "../balancing/commands.ts";
import { yieldCheck } from "../placement/commands.ts";
import { isStolen } from "../../state/removed-hosts.ts";
import { insertEnded, keptName, nameOf, reindex, type Cluster } from "../../state/cluster.ts";
import { followOrigin } from "../../state/evacuation.ts";
import { leaveCheck, modeCheck, resolveMode, stoppedMoveCheck, targetCheck } from "../../state/move-check.ts";
import { reject, type ApplyContext, type Outcome } from "../../state/rejection.ts";
import { verificationOf, verifyCheck } from "../../state/verification.ts";
import { carryVolumes } from "../../state/volumes.ts";

/** Number of ended migrations that are kept; the oldest ones beyond it are forgotten. */
const ENDED_MIGRATIONS_KEPT = 500;

/**
 * Whether the migration belongs to a drain or return that still runs. These count their moves and failures by
 * such records, so the records are kept.
 */
const ofRunningDrain = ({ state }: Cluster, { drainId, from, returnId, to }: Migration): boolean => {
  const drain = state.nodes[from]?.drain;
  const back = state.nodes[to]?.return;
  return (
    (drainId !== "" && drain?.id === drainId && drain.outcome === "") ||
    (returnId !== undefined && back?.id === returnId && back.outcome === "")
  );
};

const forgetOldest = (cluster: Cluster): void => {
  const { ended } = cluster.index;
  for (let at = 0; ended.length > ENDED_MIGRATIONS_KEPT && at < ended.length;) {
    const id = ended[at] ?? "";
    const migration = cluster.state.migrations[id];
    if (migration !== undefined && ofRunningDrain(cluster, migration)) {
      at += 1;
      continue;
    }
    delete cluster.state.migrations[id];
    ended.splice(at, 1);
  }
};

/** Ends a running or switched migration, which leaves the container free for the next one. */
export const endMigration = (
  cluster: Cluster,
  migration: Migration,
  outcome: MigrationState,
  error: string,
  atMs: number,
): void => {
  const end = (): void => {
    migration.state = outcome;
    migration.error = error;
    migration.endedAtMs = atMs;
    if (container?.migrationId === migration.id) container.migrationId = "";
  };
  const container = cluster.state.containers[migration.containerId];
  if (container === undefined) end();
  else reindex(cluster, container, end);
  cluster.index.moving.delete(migration.id);
  const waiting = cluster.state.containers[migration.forContainerId ?? ""];
  // The migration will not make the room that another container waits for.
  if (outcome === MigrationState.ABORTED && waiting !== undefined) waiting.nominatedNode = "";
  insertEnded(cluster, migration);
  forgetOldest(cluster);
};

/** Aborts the container's migration if it has not been switched yet: a stop or a removal takes precedence. */
export const abortMigrationOf = (cluster: Cluster, containerId: string, why: string, atMs: number): void => {
  const migration = cluster.state.migrations[cluster.state.containers[containerId]?.migrationId ?? ""];
  if (migration?.state === MigrationState.RUNNING)
    endMigration(cluster, migration, MigrationState.ABORTED, why, atMs);
};

const find = (cluster: Cluster, id: string): Migration | undefined => cluster.state.migrations[id];
const missing = (id: string): Outcome => reject("not-found", `there is no migration ${id}`);
const ENDED_AS: Partial<Record<MigrationState, string>> = {
  [MigrationState.FINISHED]: "has finished",
  [MigrationState.ABORTED]: "was aborted",
  [MigrationState.LOST]: "has ended: its container lost memory",
  [MigrationState.SWITCHED]: "cannot be undone: its container already belongs to the target",
};
const tooLate = (migration: Migration): Outcome =>
  reject(
    "refused",
    `migration ${migration.id} ${ENDED_AS[migration.state] ?? "is not in a state that allows this"}`,
  );

export const directMovesSet = ({ state }: Cluster, { enabled }: DirectMovesSet): Outcome => {
  state.directMoves = enabled;
  return undefined;
};

export const migrationStarted = (
  cluster: Cluster,
  start: MigrationStarted,
  { atMs }: ApplyContext,
): Outcome => {
  const { state, index } = cluster;
  if (!isId(start.id)) return reject("invalid", `${start.id} is not a valid migration id`);
  if (state.migrations[start.id] !== undefined)
    return reject("exists", `there is a migration ${start.id} already`);
  const container = state.containers[start.containerId];
  if (container === undefined) return reject("not-found", `there is no container ${start.containerId}`);
  const drain = state.nodes[start.from]?.drain;
  const force = start.drainId !== "" && drain?.id === start.drainId && drain.force;
  const mode = start.stopped ? MigrationMode.COLD : resolveMode(start.mode, container.spec?.migration);
  if (mode === undefined)
    return reject("refused", "unknown migration mode: use auto, precopy, postcopy, checkpoint or cold");
  const terms = { nodes: [start.from, start.to], mode, asked: start.verify };
  const refused =
    leaveCheck(cluster, container, force, start.stopped) ??
    modeCheck(container, mode, force) ??
    targetCheck(cluster, container, start.to, mode) ??
    (start.stopped ? stoppedMoveCheck(cluster, start.to) : undefined) ??
    verifyCheck(state, terms) ??
    balanceCheck(cluster, start);
  if (refused !== undefined) return refused;
  const { forContainerId } = start;
  const waiting = forContainerId === undefined ? undefined : state.containers[forContainerId];
  if (forContainerId !== undefined) {
    const stays = yieldCheck(container, waiting);
    if (stays !== undefined) return stays;
    if (!index.unplaced.has(forContainerId))
      return reject("refused", `${forContainerId} has a node already and needs no room`);
  }
  const allocation = container.allocation;
  if (allocation?.node !== start.from || start.epoch !== allocation.epoch + 1)
    return reject("refused", `${nameOf(container)} has moved since this move was planned: try again`);
  reindex(cluster, container, () => {
    state.migrations[start.id] = {
      id: start.id,
      containerId: start.containerId,
      containerName: nameOf(container),
      from: start.from,
      to: start.to,
      epoch: start.epoch,
      mode,
      blackoutBudgetMs: start.blackoutBudgetMs,
      state: MigrationState.RUNNING,
      reason: start.reason,
      error: "",
      cancelRequested: false,
      drainId: start.drainId,
      startedAtMs: atMs,
      switchedAtMs: 0,
      endedAtMs: 0,
      figures: undefined,
      bandwidthBytesPerSecond: start.bandwidthBytesPerSecond,
      ...(forContainerId === undefined ? {} : { forContainerId }),
      ...(start.predicted === undefined ? {} : { predicted: start.predicted }),
      ...(start.balance === undefined ? {} : { balance: start.balance }),
      ...(start.returnId === undefined ? {} : { returnId: start.returnId }),
      ...(start.stopped ? { stoppedWith: allocation.exitCode } : {}),
      ...verificationOf(state, container.spec, terms),
      ...(state.directMoves === true && { direct: true }),
    };
    container.migrationId = start.id;
  });
  index.moving.add(start.id);
  if (waiting !== undefined) waiting.nominatedNode = start.from;
  return undefined;
};

/**
 * Refuses to hand a container to a host that an operator has marked as stolen since the step was planned. A host that
 * is merely lost needs no such check, because the same planning rounds decide that, one after the other.
 */
const stolenCheck = ({ state }: Cluster, node: string): Outcome =>
  isStolen(state, node)
    ? reject("refused", `node ${node} is marked as stolen and cannot run containers`)
    : undefined;

/** The switch: gives the container to the target. No other command does this. */
export const migrationSwitched = (
  cluster: Cluster,
  { id }: MigrationSwitched,
  { atMs }: ApplyContext,
): Outcome => {
  const migration = find(cluster, id);
  if (migration === undefined) return missing(id);
  if (migration.state !== MigrationState.RUNNING) return tooLate(migration);
  if (migration.cancelRequested) return reject("refused", `migration ${id} is being cancelled`);
  const stolen = stolenCheck(cluster, migration.to);
  if (stolen !== undefined) return stolen;
  const container = cluster.state.containers[migration.containerId];
  const allocation = container?.allocation;
  if (
    container?.migrationId !== id ||
    allocation?.node !== migration.from ||
    allocation.epoch + 1 !== migration.epoch
  )
    return reject("refused", `migration ${id} no longer fits its container`);
  reindex(cluster, container, () => {
    container.allocation = {
      node: keptName(cluster, migration.to),
      epoch: migration.epoch,
      state: AllocationState.STARTING,
      exitCode: 0,
      restarts: allocation.restarts,
      message: "",
      placedAtMs: atMs,
      inheritsEpoch: 0,
      health: allocation.health,
      readyAtMs: allocation.readyAtMs,
      hasRun: true,
    };
    migration.state = MigrationState.SWITCHED;
    migration.switchedAtMs = atMs;
  });
  followOrigin(cluster, container, migration);
  carryVolumes(cluster, container);
  return undefined;
};

export const migrationAborted = (
  cluster: Cluster,
  { id, reason, errorCode, predicted }: MigrationAborted,
  { atMs }: ApplyContext,
): Outcome => {
  const migration = find(cluster, id);
  if (migration === undefined) return missing(id);
  if (migration.state !== MigrationState.RUNNING) return tooLate(migration);
  if (errorCode !== undefined) migration.errorCode = errorCode;
  if (predicted !== undefined) migration.predicted ??= predicted;
  endMigration(cluster, migration, MigrationState.ABORTED, reason, atMs);
  return undefined;
};

/** Whether the source of a switched migration still has its frozen copy, as far as the log shows. */
export const isHeldBySource = ({ state }: Cluster, migration: Migration): boolean =>
  migration.state === MigrationState.SWITCHED &&
  state.nodes[migration.from] !== undefined &&
  state.containers[migration.containerId]?.allocation?.state === AllocationState.STARTING;

/** Whether the container still needs memory that only its source has. */
export const isLostWithSource = ({ mode, state }: Migration): boolean =>
  mode === MigrationMode.POSTCOPY && state === MigrationState.SWITCHED;

/**
 * Gives a switched container back to its source; this is the only way back after the switch. The new epoch is
 * above the target's, so the target can never run the container.
 */
export const returnToSource = (
  cluster: Cluster,
  migration: Migration,
  reason: string,
  atMs: number,
): Outcome => {
  const { epoch, from, id, to } = migration;
  const container = cluster.state.containers[migration.containerId];
  const allocation = container?.allocation;
  if (
    container?.migrationId !== id ||
    allocation?.node !== to ||
    allocation.epoch !== epoch ||
    cluster.state.nodes[from] === undefined
  )
    return reject("refused", `migration ${id} no longer fits its container`);
  reindex(cluster, container, () => {
    container.allocation = {
      ...allocation,
      node: keptName(cluster, from),
      epoch: epoch + 1,
      state: AllocationState.STARTING,
      placedAtMs: atMs,
      inheritsEpoch: epoch - 1,
    };
  });
  followOrigin(cluster, container, migration);
  carryVolumes(cluster, container);
  endMigration(cluster, migration, MigrationState.ABORTED, reason, atMs);
  return undefined;
};

export const migrationReturned = (
  cluster: Cluster,
  { id, reason }: MigrationReturned,
  { atMs }: ApplyContext,
): Outcome => {
  const migration = find(cluster, id);
  if (migration === undefined) return missing(id);
  if (migration.state !== MigrationState.SWITCHED)
    return reject("refused", `migration ${id} has not been switched, so there is nothing to return`);
  return stolenCheck(cluster, migration.from) ?? returnToSource(cluster, migration, reason, atMs);
};

export const migrationFinished = (
  cluster: Cluster,
  finished: MigrationFinished,
  { atMs }: ApplyContext,
): Outcome => {
  const migration = find(cluster, finished.id);
  if (migration === undefined) return missing(finished.id);
  if (migration.state !== MigrationState.SWITCHED) return tooLate(migration);
  migration.figures = finished.figures;
  if (finished.trace !== undefined) migration.trace = finished.trace;
  if (finished.predicted !== undefined) migration.predicted ??= finished.predicted;
  endMigration(cluster, migration, MigrationState.FINISHED, "", atMs);
  return undefined;
};

/**
 * Ends a migration whose container has lost memory that no host has any more. A target that runs the
 * container without that memory ends it when it learns of this, and the restart policy decides what happens
 * next. A target that has nothing of the container restarts it from its image.
 */
export const migrationLost = (cluster: Cluster, lost: MigrationLost, { atMs }: ApplyContext): Outcome => {
  const migration = find(cluster, lost.id);
  if (migration === undefined) return missing(lost.id);
  if (migration.state !== MigrationState.SWITCHED)
    return reject("refused", `migration ${lost.id} has no memory left to lose`);
  migration.figures = lost.figures;
  if (lost.predicted !== undefined) migration.predicted ??= lost.predicted;
  endMigration(cluster, migration, MigrationState.LOST, lost.reason, atMs);
  return undefined;
};

export const migrationCancelRequested = (cluster: Cluster, { id }: MigrationCancelRequested): Outcome => {
  const migration = find(cluster, id);
  if (migration === undefined) return missing(id);
  if (migration.state !== MigrationState.RUNNING) return tooLate(migration);
  migration.cancelRequested = true;
  return undefined;
};
