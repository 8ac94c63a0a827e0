/** Commands of migrations that have started: switch, end, and the return of a container to its source. */

import {
  AllocationState,
  MigrationState,
  type Container,
  type DirectMovesSet,
  type Migration,
  type MigrationAborted,
  type MigrationCancelRequested,
  type MigrationFinished,
  type MigrationLost,
  type MigrationReturned,
  type MigrationSwitched,
} from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isStolen } from "../removed-hosts.ts";
import { insertEnded, keptName, reindex, type Cluster } from "../cluster.ts";
import { followOrigin } from "../evacuation.ts";
import { reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { carryVolumes } from "../volumes.ts";
import { movesWith } from "../sharing.ts";
import { closeRequest, isAsleep, isWaking, request } from "../sleep.ts";
import { staysStopped } from "../conditions.ts";
import { sever } from "../severed.ts";
import { ignoresSleepRequests } from "../old-rules.ts";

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

/** Returns the abort reason for the other moves of a group, when this move is aborted for `reason`. */
export const abortedWith = ({ cancelRequested, containerName }: Migration, reason: string): string =>
  cancelRequested ? reason : `${reason} (in the move of ${containerName}, which shares a volume with it)`;

/**
 * Ends a running or switched migration, which leaves the container free for the next one. Before the switch, that ends
 * the moves of its whole group.
 */
export const endMigration = (
  cluster: Cluster,
  migration: Migration,
  outcome: MigrationState,
  error: string,
  atMs: number,
): void => {
  for (const one of migration.state === MigrationState.RUNNING
    ? movesWith(cluster, migration)
    : [migration]) {
    if (migration.errorCode !== undefined) one.errorCode = migration.errorCode;
    endOne(cluster, one, outcome, one === migration ? error : abortedWith(migration, error), atMs);
  }
};

const endOne = (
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

/**
 * Refuses to hand a container to a host that an operator has marked as stolen since the step was planned. A host that
 * is merely lost needs no such check, because the same planning rounds decide that, one after the other.
 */
const stolenCheck = ({ state }: Cluster, node: string): Outcome =>
  isStolen(state, node)
    ? reject("refused", `node ${node} is marked as stolen and cannot run containers`)
    : undefined;

/** Returns the move's container, if it still belongs to this move and is on this node with this epoch. */
const containerOn = (
  { state }: Cluster,
  { containerId, id }: Migration,
  node: string,
  epoch: number,
): Container | undefined => {
  const container = state.containers[containerId];
  const { allocation, migrationId } = container ?? {};
  return migrationId === id && allocation?.node === node && allocation.epoch === epoch
    ? container
    : undefined;
};

/** Returns why the move no longer fits its container, which has woken or fallen asleep on the source. */
export const sleepMismatch = (migration: Migration, container: Container | undefined): string | undefined => {
  if (container === undefined || isAsleep(container) === (migration.asleep === true)) return undefined;
  return `the container ${migration.asleep === true ? "woke" : "fell asleep"} during the move`;
};

/** The switch: gives the container, and its whole group, to the target. No other command does this. */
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
  const moves = movesWith(cluster, migration);
  const fits = (one: Migration): boolean => {
    const container = containerOn(cluster, one, one.from, one.epoch - 1);
    return container !== undefined && sleepMismatch(one, container) === undefined;
  };
  if (!moves.every(fits)) return reject("refused", `migration ${id} no longer fits its container`);
  for (const one of moves) switchOne(cluster, one, atMs);
  return undefined;
};

const switchOne = (cluster: Cluster, migration: Migration, atMs: number): void => {
  const container = cluster.state.containers[migration.containerId];
  const allocation = container?.allocation;
  if (container === undefined || allocation === undefined) return;
  const { asleep } = allocation;
  reindex(cluster, container, () => {
    // Only the source knows that a sleeper should wake, so the target is asked to wake it.
    if (isWaking(container)) request(container, true);
    if (ignoresSleepRequests(cluster, migration.to)) closeRequest(container);
    container.allocation = {
      ...(asleep && { asleep: { ...asleep, lacks: "", wakesAfterBoot: false } }),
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
  carryVolumes(cluster, container, migration.group?.volumes);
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

/**
 * Whether the source of a switched migration still has its frozen copy, as far as the log shows. In a group, this must
 * hold for every container: once one has run on the target, only the target has the volumes' current files.
 */
export const isHeldBySource = (cluster: Cluster, migration: Migration): boolean =>
  cluster.state.nodes[migration.from] !== undefined &&
  movesWith(cluster, migration).every(({ containerId, group, state, stoppedWith }) => {
    const container = cluster.state.containers[containerId];
    const isIdle = group !== undefined && stoppedWith !== undefined;
    if (container === undefined) return isIdle;
    const hasNotRun =
      container.allocation?.state === AllocationState.STARTING || (isIdle && staysStopped(container));
    return state === MigrationState.SWITCHED && hasNotRun;
  });

/** Whether the container still needs memory that only its source has. */
export const isLostWithSource = ({ mode, state }: Migration): boolean =>
  mode === MigrationMode.POSTCOPY && state === MigrationState.SWITCHED;

/**
 * Gives a switched container and its group back to the source; this is the only way back after the switch. The new epoch is
 * above the target's, so the target can never run the container.
 */
export const returnToSource = (
  cluster: Cluster,
  migration: Migration,
  reason: string,
  atMs: number,
): Outcome => {
  const { from, group, id } = migration;
  const moves = movesWith(cluster, migration).filter(({ state }) => state === MigrationState.SWITCHED);
  if (
    moves.some((one) => containerOn(cluster, one, one.to, one.epoch) === undefined) ||
    cluster.state.nodes[from] === undefined ||
    (group !== undefined && !isHeldBySource(cluster, migration))
  )
    return reject("refused", `migration ${id} no longer fits its container`);
  for (const one of moves) returnOne(cluster, one, reason, atMs);
  return undefined;
};

const returnOne = (cluster: Cluster, migration: Migration, reason: string, atMs: number): void => {
  const { epoch, from } = migration;
  const container = cluster.state.containers[migration.containerId];
  const allocation = container?.allocation;
  if (container === undefined || allocation === undefined) return;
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
  carryVolumes(cluster, container, migration.group?.volumes);
  endMigration(cluster, migration, MigrationState.ABORTED, reason, atMs);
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
  const container = cluster.state.containers[migration.containerId];
  // The target may have got all memory after all.
  if (container !== undefined) sever(cluster, container, atMs, false);
  endMigration(cluster, migration, MigrationState.LOST, lost.reason, atMs);
  return undefined;
};

export const migrationCancelRequested = (cluster: Cluster, { id }: MigrationCancelRequested): Outcome => {
  const migration = find(cluster, id);
  if (migration === undefined) return missing(id);
  if (migration.state !== MigrationState.RUNNING) return tooLate(migration);
  for (const one of movesWith(cluster, migration)) one.cancelRequested = true;
  return undefined;
};
