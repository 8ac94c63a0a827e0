/** Commands about the runs of jobs and their attempts. */

import { DEFAULT_KEPT_RUNS } from "../../../proto/contract/jobs.ts";
import {
  type Job,
  JobAttempt,
  type JobAttemptCreated,
  type JobAttemptEnded,
  type JobAttemptTimedOut,
  type JobDue,
  type JobOutputKept,
  JobRun,
  type JobRunGivenUp,
  type JobRunRequested,
  type JobStopRequested,
  Overlap,
  RunResult,
} from "../../../proto/gen/godwit/v1/job.ts";
import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { formatSeconds } from "../../model/quantity.ts";
import type { Cluster } from "../cluster.ts";
import {
  containerOfRun,
  endingOf,
  isOpen,
  liveAttempt,
  overlapRefusal,
  resultAfter,
  runAhead,
  runOfContainer,
  skipReason,
  specOfRun,
} from "../jobs.ts";
import { unmetOf } from "../order.ts";
import { CHECKS_PORTS } from "../port-owners.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";
import { containerCreated, containerDesiredSet, containerRemoveRequested } from "./containers.ts";

export const noSuchJob = (name: string): Outcome =>
  reject("not-found", `there is no job ${name}: "godwit job ls" lists them`);
export const beingRemoved = (name: string): Outcome => reject("refused", `the job ${name} is being removed`);
const overtaken = (name: string): Outcome => reject("refused", `the job ${name} has gone on meanwhile`);

/** Drops the oldest ended runs. A run that still has a container is kept, because the next run waits for that container. */
function prune(cluster: Cluster, job: Job): void {
  const ended = job.runs.filter((run) => !isOpen(run));
  const surplus = new Set(ended.slice(0, -(job.spec?.keepRuns || DEFAULT_KEPT_RUNS)));
  job.runs = job.runs.filter((run) => !surplus.has(run) || containerOfRun(cluster, run) !== undefined);
}

function endRun(
  cluster: Cluster,
  job: Job,
  run: JobRun,
  result: RunResult,
  reason: string,
  atMs: number,
): void {
  Object.assign(run, { result, reason, endedAtMs: atMs });
  if (result === RunResult.SUCCEEDED) job.succeededRevision = Math.max(job.succeededRevision, run.revision);
  prune(cluster, job);
}

/** Tells the container to stop, unless it has ended by itself: then its own result counts. */
function stopAttempt(cluster: Cluster, attempt: JobAttempt, failure: string, context: ApplyContext): void {
  if (endingOf(cluster, attempt) !== undefined) return;
  attempt.failure ||= failure;
  const { containerId: id } = attempt;
  containerDesiredSet(cluster, { id, desired: DesiredState.STOPPED, restartGeneration: 0 }, context);
}

/** If the run has a container, the run ends only when the container has stopped. */
export function stopRun(
  cluster: Cluster,
  job: Job,
  run: JobRun,
  reason: string,
  context: ApplyContext,
): void {
  const attempt = liveAttempt(run);
  if (attempt === undefined) return endRun(cluster, job, run, RunResult.STOPPED, reason, context.atMs);
  run.reason ||= reason;
  stopAttempt(cluster, attempt, reason, context);
}

export function addRun(cluster: Cluster, job: Job, cause: string, context: ApplyContext, id = ""): void {
  const number = (job.lastRun += 1);
  if (job.spec?.overlap === Overlap.REPLACE)
    for (const run of job.runs.filter(isOpen))
      stopRun(cluster, job, run, `run ${number} replaces it`, context);
  job.runs.push(JobRun.fromPartial({ id, number, revision: job.revision, cause, createdAtMs: context.atMs }));
}

export const jobRunRequested = (
  cluster: Cluster,
  { id, name }: JobRunRequested,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  if (job === undefined) return noSuchJob(name);
  if (job.removing) return beingRemoved(name);
  const refusal = overlapRefusal(job);
  if (refusal !== undefined)
    return reject(
      "refused",
      `the job ${name} cannot run now, because ${refusal}: see "godwit job wait" and "godwit job stop"`,
    );
  addRun(cluster, job, "manual", context, id);
  return undefined;
};

export const jobDue = (
  cluster: Cluster,
  { dueAtMs, lateMs, name, version }: JobDue,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  if (job === undefined) return noSuchJob(name);
  if (job.version !== version || job.suspended || job.removing || dueAtMs <= job.scheduledUntilMs)
    return overtaken(name);
  job.scheduledUntilMs = dueAtMs;
  job.skipped = skipReason(job, lateMs) ?? "";
  if (job.skipped === "") addRun(cluster, job, "schedule", context);
  return undefined;
};

export const jobStopRequested = (
  cluster: Cluster,
  { name, run }: JobStopRequested,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  if (job === undefined) return noSuchJob(name);
  const runs = job.runs.filter((one) => isOpen(one) && (run === 0 || one.number === run));
  if (runs.length === 0)
    return reject(
      "refused",
      `the job ${name} has no ${run === 0 ? "run" : `run ${run}`} that could be stopped`,
    );
  for (const one of runs) stopRun(cluster, job, one, "it was stopped on request", context);
  return undefined;
};

/** Finds a run that is open and between its attempts. */
const waitingRun = (job: Job | undefined, number: number): JobRun | undefined =>
  job?.runs.find((run) => run.number === number && isOpen(run) && liveAttempt(run) === undefined);

export const jobAttemptCreated = (
  cluster: Cluster,
  { containerId, name, run: number, solePorts }: JobAttemptCreated,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  const run = waitingRun(job, number);
  if (job === undefined || run === undefined || runAhead(cluster, job, run) !== undefined)
    return overtaken(name);
  // The planner may have looked before an apply changed the job or a service that it waits for.
  if (job.spec !== undefined && unmetOf(cluster, job.spec, 0) !== undefined) return overtaken(name);
  const refused = containerCreated(
    cluster,
    { id: containerId, spec: specOfRun(job, run), checksPorts: true, ...(solePorts && CHECKS_PORTS) },
    context,
  );
  const container = cluster.state.containers[containerId];
  if (refused !== undefined || container === undefined) return refused;
  container.job = name;
  run.attempts.push(JobAttempt.fromPartial({ containerId }));
  return undefined;
};

export const jobRunGivenUp = (
  cluster: Cluster,
  { name, reason, run: number }: JobRunGivenUp,
  { atMs }: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  const run = waitingRun(job, number);
  if (job === undefined || run === undefined) return overtaken(name);
  endRun(cluster, job, run, RunResult.FAILED, reason, atMs);
  return undefined;
};

export const jobAttemptTimedOut = (
  cluster: Cluster,
  { containerId, name }: JobAttemptTimedOut,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  const attempt = runOfContainer(job, containerId)?.attempts.at(-1);
  if (attempt?.endedAtMs !== 0) return overtaken(name);
  const limit = formatSeconds((job?.spec?.timeoutSeconds ?? 0) * 1_000);
  stopAttempt(cluster, attempt, `it exceeded its time limit of ${limit}`, context);
  return undefined;
};

export const jobAttemptEnded = (
  cluster: Cluster,
  { containerId: id, name }: JobAttemptEnded,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  const run = runOfContainer(job, id);
  const attempt = run && liveAttempt(run);
  const ending = attempt && endingOf(cluster, attempt);
  if (job === undefined || run === undefined || attempt === undefined || ending === undefined)
    return overtaken(name);
  const { exitCode, failure, lost } = ending;
  const node = cluster.state.containers[id]?.allocation?.node ?? attempt.node;
  Object.assign(attempt, { endedAtMs: context.atMs, exitCode, failure, node });
  if (lost !== undefined) {
    attempt.output = { bytes: 0, offset: 0, lost };
    // A frozen container must not go on when its node is back.
    containerRemoveRequested(cluster, { id, force: true }, context);
  }
  // The agent would go on trying to start a container that has failed.
  else containerDesiredSet(cluster, { id, desired: DesiredState.STOPPED, restartGeneration: 0 }, context);
  const result = resultAfter(job, run, ending);
  if (result !== RunResult.UNSPECIFIED)
    endRun(cluster, job, run, result, result === RunResult.STOPPED ? run.reason : failure, context.atMs);
  return undefined;
};

export const jobOutputKept = ({ state }: Cluster, { containerId, name, output }: JobOutputKept): Outcome => {
  const attempt = runOfContainer(state.jobs[name], containerId)?.attempts.at(-1);
  if (output === undefined) return reject("invalid", "no output given");
  if (attempt === undefined || attempt.endedAtMs === 0 || attempt.output !== undefined)
    return overtaken(name);
  attempt.output = output;
  return undefined;
};
