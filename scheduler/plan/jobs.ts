/**
 * Plans the next steps of each job: runs that are due, and attempts to begin, stop, end and remove. Pure. All inputs are
 * in the log, so another leader continues at any point.
 */

import { lastTime, nextTime, scheduleOf } from "../../proto/contract/schedule.ts";
import {
  type Job,
  type JobAttempt,
  type JobRun,
  type JobSpec,
  Overlap,
} from "../../proto/gen/godwit/v1/job.ts";
import {
  AllocationState,
  type Command,
  type Container,
  DesiredState,
  NodeState,
} from "../../proto/gen/godwit/v1/log.ts";
import { isOver } from "../model/allocation-state.ts";
import { formatSeconds } from "../model/quantity.ts";
import { newContainerCheck } from "../state/rules/containers.ts";
import type { Cluster } from "../state/cluster.ts";
import { isFenced } from "../state/failover.ts";
import {
  containerOfRun,
  endingOf,
  isOpen,
  liveAttempt,
  runAhead,
  skipReason,
  specOfRun,
} from "../state/jobs.ts";
import { unmetOf } from "../state/order.ts";
import { CHECKS_PORTS } from "../state/port-owners.ts";
import { command, LONGEST_REASON } from "../state/command.ts";

/** The wait before the first retry doubles with each further one, up to the longest. */
const FIRST_RETRY_MS = 1_000;
const LONGEST_RETRY_MS = 60_000;
/** A run fails if it has waited this long for something that is stuck. */
const STUCK_MS = 300_000;
/** The API has this long to store the output of an ended attempt. Its container is removed then in any case. */
const OUTPUT_MS = 120_000;
/** A check of a container that does not exist yet needs some valid id. */
const UNUSED_ID = "0".repeat(16);

export interface JobClock {
  /** The time of day, from the same clock as the timestamps of log entries. */
  readonly nowMs: number;
  readonly leaderSinceMs: number;
}

/** Remembers the last answer for each job, because a search in a time zone is too slow for every round. */
const nextTimes = new WeakMap<JobSpec, { readonly afterMs: number; readonly atMs: number | undefined }>();

export function nextRunAtMs(job: Job): number | undefined {
  const { removing, scheduledUntilMs: afterMs, spec, suspended } = job;
  if (spec === undefined || spec.schedule === "" || suspended || removing) return undefined;
  if (nextTimes.get(spec)?.afterMs !== afterMs)
    nextTimes.set(spec, { afterMs, atMs: nextTime({ ...spec, schedule: scheduleOf(job) }, afterMs) });
  return nextTimes.get(spec)?.atMs;
}

export interface RunWait {
  readonly reason: string;
  /** It will not end by itself. */
  readonly isStuck: boolean;
  /** The run has to be given up. */
  readonly isHopeless?: boolean;
}

/** Says why an open run cannot begin its next attempt now. */
export function waitOfRun(cluster: Cluster, job: Job, run: JobRun, clock: JobClock): RunWait | undefined {
  const ahead = runAhead(cluster, job, run);
  if (ahead !== undefined) {
    const node = containerOfRun(cluster, ahead)?.allocation?.node ?? "";
    const isStuck = cluster.state.nodes[node]?.state === NodeState.LOST;
    const what =
      ahead === run ? "the container of its last attempt to be removed" : `run ${ahead.number} to end`;
    return { reason: `waiting for ${what}${isStuck ? ` on ${node}, which is lost` : ""}`, isStuck };
  }
  const last = run.attempts.at(-1);
  const delayMs = Math.min(FIRST_RETRY_MS * 2 ** (run.attempts.length - 1), LONGEST_RETRY_MS);
  if (last !== undefined && clock.nowMs < last.endedAtMs + delayMs)
    return { reason: `waiting for a retry, after ${last.failure}`, isStuck: false };
  const sinceMs = Math.max(
    run.createdAtMs,
    ...job.runs.map(({ attempts }) => attempts.at(-1)?.endedAtMs ?? 0),
  );
  const unmet = job.spec && unmetOf(cluster, job.spec, sinceMs);
  if (unmet !== undefined) {
    const { outlook, reason } = unmet;
    const isStuck = outlook !== "coming";
    if (outlook === "stuck" && clock.nowMs - Math.max(sinceMs, clock.leaderSinceMs) >= STUCK_MS)
      return { reason: `after ${formatSeconds(STUCK_MS)} still ${reason}`, isStuck, isHopeless: true };
    return { reason, isStuck, isHopeless: outlook === "failed" };
  }
  const refused = newContainerCheck(cluster, { id: UNUSED_ID, spec: specOfRun(job, run), ...CHECKS_PORTS });
  if (refused === undefined) return undefined;
  const reason = `no container can be made: ${refused.message}`;
  return {
    reason,
    isStuck: true,
    isHopeless: clock.nowMs - Math.max(sinceMs, clock.leaderSinceMs) >= STUCK_MS,
  };
}

/** Removes the container of an ended attempt. On a lost node, that needs the certainty that it does not run. */
function removal({ state }: Cluster, { allocation, id, removeForce, removing }: Container): Command[] {
  const node = state.nodes[allocation?.node ?? ""];
  if (node === undefined) return removing ? [] : [command("containerRemoveRequested", { id, force: true })];
  if (node.state !== NodeState.LOST)
    return removing || (allocation !== undefined && !isOver(allocation.state))
      ? []
      : [command("containerRemoveRequested", { id, force: false })];
  const isSafe = isFenced(node) || allocation?.state === AllocationState.EXITED;
  return isSafe && !removeForce ? [command("containerRemoveRequested", { id, force: true })] : [];
}

/** This goes before a command that stops the attempt, because a paused container would have to run for its stop signal. */
const killIfPaused = ({ state }: Cluster, { containerId: id }: JobAttempt): Command[] =>
  state.containers[id]?.allocation?.paused === true
    ? [
        command("containerDesiredSet", {
          id,
          desired: DesiredState.STOPPED,
          restartGeneration: 0,
          kill: true,
        }),
      ]
    : [];

function planAttempt(
  cluster: Cluster,
  name: string,
  job: Job,
  attempt: JobAttempt,
  clock: JobClock,
): Command[] {
  const { containerId, endedAtMs, failure, output, startedAtMs } = attempt;
  if (endedAtMs === 0) {
    if (endingOf(cluster, attempt) !== undefined) return [command("jobAttemptEnded", { name, containerId })];
    const limitMs = (job.spec?.timeoutSeconds ?? 0) * 1_000;
    const isLate = limitMs > 0 && startedAtMs > 0 && failure === "" && clock.nowMs - startedAtMs >= limitMs;
    if (!isLate) return [];
    return [...killIfPaused(cluster, attempt), command("jobAttemptTimedOut", { name, containerId })];
  }
  const container = cluster.state.containers[containerId];
  if (output !== undefined || job.removing) return container === undefined ? [] : removal(cluster, container);
  if (container !== undefined && clock.nowMs - Math.max(endedAtMs, clock.leaderSinceMs) < OUTPUT_MS)
    return [];
  const lost =
    container === undefined
      ? "its container was removed"
      : `it could not be fetched from ${attempt.node} and stored`;
  return [command("jobOutputKept", { name, containerId, output: { bytes: 0, offset: 0, lost } })];
}

function planJob(cluster: Cluster, name: string, job: Job, clock: JobClock, newId: () => string): Command[] {
  const commands: Command[] = [];
  for (const run of job.runs) {
    const attempt = run.attempts.at(-1);
    if (attempt !== undefined) commands.push(...planAttempt(cluster, name, job, attempt, clock));
    if (!isOpen(run) || liveAttempt(run) !== undefined) continue;
    const wait = waitOfRun(cluster, job, run, clock);
    if (wait === undefined)
      commands.push(
        command("jobAttemptCreated", { name, run: run.number, containerId: newId(), solePorts: true }),
      );
    else if (wait.isHopeless === true)
      commands.push(
        command("jobRunGivenUp", { name, run: run.number, reason: wait.reason.slice(0, LONGEST_REASON) }),
      );
  }
  if (job.removing && job.runs.every((run) => containerOfRun(cluster, run) === undefined))
    return [command("jobRemoved", { name })];
  const nextMs = nextRunAtMs(job) ?? Infinity;
  if (nextMs > clock.nowMs || job.spec === undefined) return commands;
  // After an outage, only the last of the missed times counts.
  const dueAtMs = lastTime({ ...job.spec, schedule: scheduleOf(job) }, nextMs, clock.nowMs);
  const lateMs = clock.nowMs - dueAtMs;
  const replaces = job.spec.overlap === Overlap.REPLACE && skipReason(job, lateMs) === undefined;
  const replaced = replaces ? job.runs.flatMap((run) => liveAttempt(run) ?? []) : [];
  return [
    ...commands,
    ...replaced.flatMap((attempt) => killIfPaused(cluster, attempt)),
    command("jobDue", { name, version: job.version, dueAtMs, lateMs }),
  ];
}

/** Needs schedulers of version 0.5 or later. */
export const planScheduleRewrites = ({ state }: Cluster): Command[] =>
  Object.entries(state.jobs).flatMap(([name, job]) => {
    const schedule = scheduleOf(job);
    return job.spec === undefined || schedule === job.spec.schedule
      ? []
      : command("jobScheduleRewritten", { name, version: job.version, schedule });
  });

export const planJobs = (cluster: Cluster, clock: JobClock, newId: () => string): Command[] =>
  Object.entries(cluster.state.jobs).flatMap(([name, job]) => planJob(cluster, name, job, clock, newId));
