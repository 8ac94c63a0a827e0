/** Derives from agents' reports what the log has to record: ended leases and the states of allocations. */

import {
  AllocationState,
  DesiredState,
  MigrationState,
  NodeState,
  type Command,
  type Container,
} from "../../proto/gen/godwit/v1/log.ts";
import type { ObservedAllocation } from "../../proto/gen/godwit/v1/agent.ts";
import { HealthState, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import { formatSeconds } from "../model/quantity.ts";
import { hasSleepNews } from "../state/rules/sleep.ts";
import type { Cluster } from "../state/cluster.ts";
import { isStolen } from "../state/removed-hosts.ts";
import { command } from "../state/command.ts";
import type { NodeSeen } from "./node-seen.ts";
import type { ObservedCluster } from "./observed-cluster.ts";
import { STOPPED_FOR_SHUTDOWN } from "../../proto/contract/leaving.ts";

const MAX_MESSAGE = 1024;

/**
 * Marks nodes as lost when their lease ends, and as ready when they are back. A lost node is back if a report or
 * beat of it was accepted while the log was being told of its loss.
 * @param names the nodes to check: without news of a node, only time changes anything
 */
export const planLeases = (
  cluster: Cluster,
  observed: ObservedCluster,
  { leaseMs, names, nowMs }: { leaseMs: number; names: Iterable<string>; nowMs: number },
): Command[] => {
  const commands: Command[] = [];
  for (const name of names) {
    const state = cluster.state.nodes[name]?.state;
    if (state === undefined) continue;
    const leftMs = observed.leaseUntilMs(name) - nowMs;
    if (state === NodeState.READY && leftMs <= 0)
      commands.push(
        command("nodeStateChanged", {
          node: name,
          state: NodeState.LOST,
          reason: `no report for ${formatSeconds(leaseMs)}`,
          // A new leader gives more than a lease to a node that it has never heard.
          silentMs: Math.max(
            0,
            Math.round(observed.nodes.has(name) ? leaseMs - leftMs : nowMs - observed.leaderSinceMs),
          ),
        }),
      );
    const mayBeBack = state === NodeState.LOST && !isStolen(cluster.state, name);
    if (mayBeBack && observed.isHeard(name, nowMs) && observed.nodes.has(name))
      commands.push(command("nodeStateChanged", { node: name, state: NodeState.READY, reason: "" }));
  }
  return commands;
};

/**
 * Whether the container is frozen only because it is being moved. Its migration shows that already, and a
 * separate log entry would delay the switch. After an abort the source still reports "frozen" until it has
 * read that it is the owner again.
 */
const isMigrationFreeze = (
  cluster: Cluster,
  container: Container,
  observed: ObservedAllocation,
  current: boolean,
): boolean =>
  observed.state === AllocationState.FROZEN &&
  (!current || cluster.state.migrations[container.migrationId]?.state === MigrationState.RUNNING);

/**
 * Whether the container was restored on a target whose lease has ended, where it may never have run. Until it
 * runs, the log keeps saying that it is starting and that its source still has it.
 */
const isHeldAtTarget = (
  cluster: Cluster,
  container: Container,
  observed: ObservedAllocation,
  fenceClosed: boolean,
): boolean =>
  fenceClosed &&
  observed.state === AllocationState.RUNNING &&
  container.allocation?.state === AllocationState.STARTING &&
  cluster.state.migrations[container.migrationId]?.state === MigrationState.SWITCHED;

/**
 * Whether a container that has run on its target starts there once more before its move has ended. The log must not
 * say "starting" a second time, because that would mean that the source's copy, outdated or deleted by now, is good.
 */
const startsAgainInMove = ({ state }: Cluster, container: Container, observed: ObservedAllocation): boolean =>
  observed.state === AllocationState.STARTING &&
  container.allocation?.state !== AllocationState.STARTING &&
  state.migrations[container.migrationId]?.state === MigrationState.SWITCHED;

/** The agent's message or, for a running but unhealthy container, the output of its health check. */
const messageOf = ({ health, healthOutput, message }: ObservedAllocation): string =>
  message === "" && health === HealthState.UNHEALTHY ? healthOutput : message;

/**
 * Records a container that is to be stopped and is not on its node as stopped. No report will ever name it:
 * its agent never heard of it or has given up restoring it, or the host came back with another disk.
 */
const notThere = (container: Container, node: string): Command | undefined => {
  const { allocation, desired, id, migrationId } = container;
  if (allocation?.node !== node || desired !== DesiredState.STOPPED || migrationId !== "") return undefined;
  if (isOver(allocation.state)) return undefined;
  const { restoreFrom } = allocation;
  const wasThere = allocation.state !== AllocationState.PENDING;
  return command("allocationObserved", {
    containerId: id,
    node,
    epoch: allocation.epoch,
    state: AllocationState.EXITED,
    exitCode: 0,
    restarts: 0,
    message: wasThere ? "gone from its host" : "stopped before it was started",
    health: HealthState.UNSPECIFIED,
    ...(restoreFrom === undefined
      ? {}
      : { restorePending: true, message: `stopped before checkpoint ${restoreFrom} was restored` }),
  });
};

/** A job that its host's shutdown has stopped counts as failed, whatever its exit code is. */
const withInterruption = (
  { job }: Container,
  observed: ObservedAllocation | undefined,
): ObservedAllocation | undefined =>
  job !== undefined &&
  observed?.state === AllocationState.EXITED &&
  observed.message.startsWith(STOPPED_FOR_SHUTDOWN)
    ? { ...observed, state: AllocationState.FAILED }
    : observed;

/** A paused container that has ended, as with its host, is stopped. Its restart policy would let it run otherwise. */
function endOfPause(container: Container, observed: ObservedAllocation): Command | undefined {
  const { allocation, id, removing, restartGeneration, spec } = container;
  const hasEnded = isOver(observed.state) && observed.restartGeneration >= restartGeneration;
  return allocation?.paused === true && hasEnded && !removing && spec?.restart !== RestartPolicy.NEVER
    ? command("containerDesiredSet", { id, desired: DesiredState.STOPPED, restartGeneration })
    : undefined;
}

/**
 * Compares a report with the log. "agreed" means that the log needs no entry, "later" that it may still need
 * one.
 */
const compare = (
  cluster: Cluster,
  node: string,
  { allocations, current, report }: NodeSeen,
  id: string,
): Command | "agreed" | "later" => {
  const container = cluster.state.containers[id];
  if (container === undefined) return "agreed";
  const observed = withInterruption(container, allocations.get(id));
  if (observed === undefined) return current ? (notThere(container, node) ?? "agreed") : "later";
  const { allocation } = container;
  if (allocation?.node !== node || allocation.epoch !== observed.epoch) return "agreed";
  if (observed.state === AllocationState.UNSPECIFIED) return "agreed";
  const stop = endOfPause(container, observed);
  if (stop !== undefined) return stop;
  if (isMigrationFreeze(cluster, container, observed, current)) return "later";
  if (isHeldAtTarget(cluster, container, observed, report.fenceClosed)) return "later";
  if (startsAgainInMove(cluster, container, observed)) return "later";
  // A restored container may exit before it is seen running, and the log must still learn of the restore.
  const endsRestore = allocation.restoreFrom !== undefined && isOver(observed.state);
  if (
    !endsRestore &&
    !hasSleepNews(container, observed) &&
    observed.state === allocation.state &&
    observed.exitCode === allocation.exitCode &&
    observed.restarts === allocation.restarts &&
    observed.health === allocation.health
  )
    return "agreed";
  return command("allocationObserved", {
    containerId: id,
    node,
    epoch: observed.epoch,
    state: observed.state,
    exitCode: observed.exitCode,
    restarts: observed.restarts,
    message: messageOf(observed).slice(0, MAX_MESSAGE),
    health: observed.health,
    ...(observed.sleep && { sleep: observed.sleep }),
  });
};

/**
 * Looks only at containers that reports or the log have changed. Those that led to a command are compared
 * again in the next round.
 */
export const planObserved = (cluster: Cluster, observed: ObservedCluster): Command[] => {
  const commands: Command[] = [];
  for (const node of observed.fresh) {
    const seen = observed.nodes.get(node);
    if (seen === undefined) continue;
    for (const id of seen.open) {
      const found = compare(cluster, node, seen, id);
      if (found === "agreed") seen.open.delete(id);
      else if (found !== "later") commands.push(found);
    }
  }
  return commands;
};
