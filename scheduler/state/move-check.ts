/** Decides which container may be moved where. The API, drains and `apply` all use these checks. */

import { Feature } from "../../proto/contract/sandbox.ts";
import { AllocationState, DesiredState, NodeState, type Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import { nameOf, type Cluster } from "./cluster.ts";
import { isResting } from "./failover.ts";
import { groupDemandOf } from "./fit/group-demand.ts";
import { obstaclesOf, spotOf } from "./fit/fit.ts";
import { noSuchNode, reject, type Outcome, type Rejection } from "./rejection.ts";
import { isAsleep } from "./sleep.ts";

const notRunning = (container: Container): string => {
  const allocation = container.allocation;
  switch (allocation?.state) {
    case AllocationState.EXITED:
      return `is stopped (it exited with code ${allocation.exitCode})`;
    case AllocationState.FAILED:
      return `has failed${allocation.message === "" ? "" : ` (${allocation.message})`}`;
    case AllocationState.FROZEN:
      return "is frozen";
    default:
      return "has not started yet";
  }
};

/** Whether the container does not run, and its agent will not start it again by itself. */
export const staysStopped = ({ allocation, desired, spec }: Container): boolean => {
  if (allocation === undefined || !isOver(allocation.state)) return false;
  if (desired === DesiredState.STOPPED) return true;
  const isDone = spec?.restart === RestartPolicy.ON_FAILURE && allocation.exitCode === 0;
  return allocation.state === AllocationState.EXITED && (isDone || spec?.restart === RestartPolicy.NEVER);
};

/** Returns why the node cannot take part in the move of a stopped container. */
export const stoppedMoveCheck = ({ state }: Cluster, node: string): Outcome =>
  state.nodes[node]?.info?.features.includes(Feature.stoppedMoves) === true
    ? undefined
    : reject("refused", `the agent of ${node} is too old to move stopped containers: upgrade it`);

const runningCheck = (container: Container): Outcome => {
  const name = nameOf(container);
  if (container.allocation?.paused === true)
    return reject("refused", `${name} is paused, and would run after a move: unpause or stop it first`);
  const state = container.allocation?.state;
  if (state !== AllocationState.RUNNING && state !== AllocationState.ASLEEP)
    return reject(
      "refused",
      `${name} ${notRunning(container)}: ${staysStopped(container) ? "start it first, or move its files with --stopped" : "only a running container can be moved"}`,
    );
  return container.desired === DesiredState.RUNNING
    ? undefined
    : reject("refused", `${name} is being stopped`);
};

const stoppedCheck = (cluster: Cluster, container: Container): Outcome => {
  const name = nameOf(container);
  if (!staysStopped(container)) return reject("refused", `${name} is not stopped any more`);
  if (container.allocation?.restoreFrom !== undefined)
    return reject("refused", `${name} has yet to be restored from its checkpoint: start it first`);
  return stoppedMoveCheck(cluster, container.allocation?.node ?? "");
};

/**
 * Returns why the container cannot leave its node, whatever the target; undefined means that it can.
 * @param force overrides the container's migration policy
 * @param isStopped whether the move is one of a stopped container
 */
export const leaveCheck = (
  cluster: Cluster,
  container: Container,
  force: boolean,
  isStopped = false,
): Outcome => {
  const name = nameOf(container);
  const allocation = container.allocation;
  if (container.removing) return reject("refused", `${name} is being removed`);
  if (container.migrationId !== "") {
    const to = cluster.state.migrations[container.migrationId]?.to ?? "another node";
    return reject("refused", `${name} is already moving to ${to} (migration ${container.migrationId})`);
  }
  if (allocation === undefined)
    return reject(
      "refused",
      `${name} has no node yet: ${container.placementFailure || "it is being placed"}`,
    );
  const from = cluster.state.nodes[allocation.node];
  if (from === undefined || from.state === NodeState.LOST)
    return reject("refused", `${name} cannot be moved: its node ${allocation.node} is lost`);
  if (isResting(container))
    return reject(
      "refused",
      `${name} is waiting for room on ${allocation.node}: ${container.placementFailure}`,
    );
  const refused = isStopped ? stoppedCheck(cluster, container) : runningCheck(container);
  if (refused !== undefined) return refused;
  if (cluster.index.placement.preempted.has(container.id))
    return reject("refused", `${name} is being stopped to make room for ${container.preemption?.forName}`);
  const policy = container.spec?.migration;
  if (!force && policy === MigrationPolicy.NEVER)
    return reject("refused", `${name} has the migration policy "never"`);
  return undefined;
};

/**
 * Returns everything that keeps the node from taking the container.
 * @param needs kernel features that the container uses
 */
export const targetReasons = (
  cluster: Cluster,
  container: Container,
  to: string,
  mode: MigrationMode,
  needs: readonly string[] = [],
): Rejection[] => {
  const node = cluster.state.nodes[to];
  if (node === undefined) return [noSuchNode(to)];
  if (container.allocation?.node === to)
    return [reject("refused", `${nameOf(container)} is already on ${to}`)];
  return obstaclesOf(groupDemandOf(cluster, container, { mode, needs }), spotOf(cluster, to, node)).map(
    ({ code, message }) => reject(code, message),
  );
};

export const targetCheck = (
  cluster: Cluster,
  container: Container,
  to: string,
  mode: MigrationMode,
): Outcome => targetReasons(cluster, container, to, mode)[0];

const RESOLVED: Partial<Record<MigrationMode, MigrationMode>> = {
  [MigrationMode.UNSPECIFIED]: MigrationMode.PRECOPY,
  [MigrationMode.AUTO]: MigrationMode.PRECOPY,
  [MigrationMode.PRECOPY]: MigrationMode.PRECOPY,
  [MigrationMode.CHECKPOINT]: MigrationMode.CHECKPOINT,
  [MigrationMode.COLD]: MigrationMode.COLD,
  // Post-copy is only used on request: if the link is lost for good, so is the container.
  [MigrationMode.POSTCOPY]: MigrationMode.POSTCOPY,
};

const isAutomatic = (mode: MigrationMode): boolean =>
  mode === MigrationMode.AUTO || mode === MigrationMode.UNSPECIFIED;

/**
 * Returns the mode that a request results in for a container with this policy; undefined means that the mode
 * is not supported yet.
 */
export const resolveMode = (mode: MigrationMode, policy?: MigrationPolicy): MigrationMode | undefined =>
  policy === MigrationPolicy.COLD && isAutomatic(mode) ? MigrationMode.COLD : RESOLVED[mode];

/** Like `resolveMode`. A sleeper keeps its memory, so its move is planned like a live one, whatever its policy. */
export const modeFor = (container: Container, mode: MigrationMode): MigrationMode | undefined =>
  isAsleep(container) && mode !== MigrationMode.COLD
    ? MigrationMode.PRECOPY
    : resolveMode(mode, container.spec?.migration);

/**
 * Refuses a live move for a container whose policy is to be moved by a stop and a start, and a cold move for a
 * sleeper.
 */
export const modeCheck = (container: Container, mode: MigrationMode, force: boolean): Outcome => {
  if (isAsleep(container))
    return mode === MigrationMode.COLD
      ? reject(
          "refused",
          `${nameOf(container)} is asleep, and a cold move would discard its memory: leave out --mode, or stop it first`,
        )
      : undefined;
  return container.spec?.migration === MigrationPolicy.COLD && mode !== MigrationMode.COLD && !force
    ? reject(
        "refused",
        `${nameOf(container)} has the migration policy "cold": it can only be moved by a stop and a start (--mode cold), not live`,
      )
    : undefined;
};
