/**
 * The conditions that a container can be in, and what each operation does in each of them. Several may hold at once, as
 * for a job's container that moves; the first that refuses an operation gives the reason. docs/reference/states.md is made
 * from this table. The log is replayed by it, so a cell may change its words, but not between refusing and allowing. Pure.
 */

import { AllocationState, type Container, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { isResting } from "./failover.ts";
import { type Outcome, reject } from "./rejection.ts";
import { isAsleep } from "./sleep.ts";

export const OPERATIONS = [
  "start",
  "stop",
  "update",
  "pause",
  "sleep",
  "wake",
  "checkpoint",
  "move",
  "move --stopped",
] as const;
export type Operation = (typeof OPERATIONS)[number];

/** A refusal has the words that follow the container's name. `{…}` stands for one of `detailsOf`. */
type Cell = { readonly refusal: string } | { readonly effect: string };

interface Condition extends Readonly<Record<Operation, Cell>> {
  readonly holds: (container: Container, cluster: Cluster) => boolean;
}

const no = (refusal: string): Cell => ({ refusal });
const does = (effect: string): Cell => ({ effect });
/** This condition makes no difference to the operation. */
const AS_USUAL = does("");

const REMOVED = no("is being removed");
const NOT_RUNNING = no("is not running");
const NOT_UP = no("is neither running nor asleep");
const NO_CHECKPOINT = no("is not running, so no checkpoint of it can be taken");
const WAKE_FIRST = no("is asleep: wake it first");
const UNPAUSE_FIRST = no("is paused: unpause it first");
const NOT_STOPPED = no("is not stopped any more");
const moves = (cell: Cell) => ({ move: cell, "move --stopped": cell });
const NEED_PROCESSES = { pause: NOT_RUNNING, sleep: NOT_UP, wake: NOT_UP, checkpoint: NO_CHECKPOINT };

/** Whether the container does not run, and its agent will not start it again by itself. */
export const staysStopped = ({ allocation, desired, spec }: Container): boolean => {
  if (allocation === undefined || !isOver(allocation.state)) return false;
  if (desired === DesiredState.STOPPED) return true;
  const isDone = spec?.restart === RestartPolicy.ON_FAILURE && allocation.exitCode === 0;
  return allocation.state === AllocationState.EXITED && (isDone || spec?.restart === RestartPolicy.NEVER);
};

const isIn = ({ allocation }: Container, ...states: AllocationState[]): boolean =>
  states.some((one) => one === allocation?.state);
const isComing = (container: Container): boolean =>
  isIn(container, AllocationState.UNSPECIFIED, AllocationState.PENDING, AllocationState.STARTING);

// prettier-ignore
export const CONDITIONS: Readonly<Record<string, Condition>> = {
  "is being removed": {
    holds: ({ removing }) => removing,
    start: REMOVED, stop: REMOVED, update: REMOVED, ...NEED_PROCESSES, checkpoint: REMOVED, ...moves(REMOVED),
  },
  "belongs to a service": {
    holds: ({ service }) => service !== "",
    start: AS_USUAL, stop: AS_USUAL, update: no('belongs to the service {service}: change that with "godwit apply"'),
    pause: AS_USUAL, sleep: AS_USUAL, wake: AS_USUAL, checkpoint: AS_USUAL, ...moves(AS_USUAL),
  },
  "is no longer needed by its service": {
    holds: ({ retiring }) => retiring,
    start: no("is being removed: its service {service} no longer needs it"), stop: AS_USUAL, update: AS_USUAL,
    ...NEED_PROCESSES, checkpoint: AS_USUAL, ...moves(AS_USUAL),
  },
  "belongs to a job": {
    holds: ({ job }) => job !== undefined,
    start: no('runs only once: use "godwit job run {job}"'), stop: does("makes the attempt fail"),
    update: no('belongs to the job {job}: change that with "godwit apply"'),
    pause: AS_USUAL, sleep: no("belongs to a job, and jobs do not sleep"), wake: AS_USUAL, checkpoint: AS_USUAL, ...moves(AS_USUAL),
  },
  "has a shared volume": {
    holds: ({ spec }) => spec?.volumes.some(({ shared }) => shared) === true,
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, pause: AS_USUAL,
    sleep: does("fails if another container could disturb what it has open there"), wake: AS_USUAL, checkpoint: AS_USUAL,
    ...moves(does("takes the whole group along")),
  },
  "is moving": {
    holds: ({ migrationId }) => migrationId !== "",
    start: does("aborts the move of a stopped container"), stop: does("aborts the move, unless it has been switched"),
    update: no("is being moved: try again afterwards"), pause: no("is moving: pause it when it has arrived"),
    sleep: no("is moving: put it to sleep when it has arrived"), wake: does("wakes it on the target, or aborts a slow move"),
    checkpoint: no("is being moved: try again after the move"), ...moves(no("is already moving to {target} (migration {move})")),
  },
  "has no node": {
    holds: ({ allocation }) => allocation === undefined,
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, ...NEED_PROCESSES, ...moves(no("has no node yet: {why}")),
  },
  "is on a lost node": {
    holds: ({ allocation }, { state }) => allocation !== undefined && state.nodes[allocation.node]?.state !== NodeState.READY,
    start: does("lets it fail over if it can"), stop: does("keeps it from failing over"), update: AS_USUAL,
    pause: no("cannot be paused: its node {node} is lost"), sleep: no("cannot sleep: its node {node} is lost"),
    wake: no("cannot wake: its node {node} is lost"), checkpoint: no("is on a lost node"), ...moves(no("cannot be moved: its node {node} is lost")),
  },
  "has been stopped to make room": {
    holds: isResting,
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, pause: AS_USUAL, sleep: AS_USUAL, wake: AS_USUAL, checkpoint: AS_USUAL,
    ...moves(no("is waiting for room on {node}: {why}")),
  },
  "is paused": {
    holds: ({ allocation }) => allocation?.paused === true,
    start: AS_USUAL, stop: does("ends the pause too"), update: AS_USUAL, pause: AS_USUAL, sleep: UNPAUSE_FIRST, wake: UNPAUSE_FIRST, checkpoint: AS_USUAL,
    move: no("is paused, and would run after a move: unpause or stop it first"), "move --stopped": AS_USUAL,
  },
  "is asleep": {
    holds: isAsleep,
    start: AS_USUAL, stop: does("wakes it for its stop signal, if there is room"), update: does("takes effect when it wakes"),
    pause: WAKE_FIRST, sleep: AS_USUAL, wake: AS_USUAL, checkpoint: WAKE_FIRST, move: does("moves it asleep"), "move --stopped": NOT_STOPPED,
  },
  "is arriving asleep": {
    holds: (container) => isAsleep(container) && !isIn(container, AllocationState.ASLEEP, AllocationState.RUNNING),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, pause: WAKE_FIRST, sleep: AS_USUAL, wake: AS_USUAL, checkpoint: WAKE_FIRST,
    move: no("has not started yet: only a running container can be moved"), "move --stopped": NOT_STOPPED,
  },
  "is starting": {
    holds: (container) => isComing(container) && !isAsleep(container),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, ...NEED_PROCESSES,
    move: no("has not started yet: only a running container can be moved"), "move --stopped": NOT_STOPPED,
  },
  "is frozen": {
    holds: (container) => isIn(container, AllocationState.FROZEN) && !isAsleep(container),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, ...NEED_PROCESSES, pause: AS_USUAL,
    move: no("is frozen: only a running container can be moved"), "move --stopped": NOT_STOPPED,
  },
  "is stopped": {
    holds: staysStopped,
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, ...NEED_PROCESSES,
    move: no("{end}: start it first, or move its files with --stopped"), "move --stopped": does("moves its files"),
  },
  "waits for its restart": {
    holds: (container) => isIn(container, AllocationState.EXITED, AllocationState.FAILED) && !staysStopped(container),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, ...NEED_PROCESSES,
    move: no("{end}: only a running container can be moved"), "move --stopped": NOT_STOPPED,
  },
  "is being stopped": {
    holds: (container) => container.desired !== DesiredState.RUNNING && !staysStopped(container),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, ...NEED_PROCESSES, checkpoint: AS_USUAL, move: no("is being stopped"), "move --stopped": NOT_STOPPED,
  },
  "is being stopped to make room": {
    holds: ({ id }, { index }) => index.placement.preempted.has(id),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, pause: AS_USUAL, sleep: NOT_UP, wake: NOT_UP, checkpoint: AS_USUAL,
    ...moves(no("is being stopped to make room for {other}")),
  },
  "runs": {
    holds: (container) => isIn(container, AllocationState.RUNNING),
    start: AS_USUAL, stop: AS_USUAL, update: AS_USUAL, pause: AS_USUAL, sleep: AS_USUAL, wake: AS_USUAL, checkpoint: AS_USUAL, move: AS_USUAL, "move --stopped": NOT_STOPPED,
  },
};

const IN_ORDER = Object.values(CONDITIONS);

function detailsOf(
  { state }: Cluster,
  { allocation, job, migrationId, placementFailure, preemption, service }: Container,
): Record<string, string | undefined> {
  const failure = `has failed${allocation?.message ? ` (${allocation.message})` : ""}`;
  return {
    ...{ job, service, move: migrationId, node: allocation?.node, other: preemption?.forName },
    target: state.migrations[migrationId]?.to ?? "another node",
    why: placementFailure || "it is being placed",
    end:
      allocation?.state === AllocationState.FAILED
        ? failure
        : `is stopped (it exited with code ${allocation?.exitCode})`,
  };
}

/** Returns why the container's condition does not allow the operation. */
export function conditionCheck(cluster: Cluster, container: Container, operation: Operation): Outcome {
  for (const { holds, [operation]: cell } of IN_ORDER)
    if ("refusal" in cell && holds(container, cluster)) {
      const words = cell.refusal.replace(
        /\{(\w+)\}/g,
        (_, key: string) => detailsOf(cluster, container)[key] ?? "",
      );
      return reject("refused", `${nameOf(container)} ${words}`);
    }
  return undefined;
}
