/**
 * Answers questions about the runs of jobs. A run is a series of attempts, and each attempt is one container. An attempt
 * begins only when the container before it is gone from the log, and a container leaves the log only when it
 * certainly does not run. So no run happens twice at once, whichever scheduler leads.
 */

import { runContainerName } from "../../proto/contract/jobs.ts";
import { type Job, type JobAttempt, type JobRun, Overlap, RunResult } from "../../proto/gen/godwit/v1/job.ts";
import { AllocationState, type Container, DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, FailoverPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import type { Cluster } from "./cluster.ts";
import { isFenced } from "./failover.ts";

/** With `overlap: allow`, a job that never ends would otherwise fill the cluster. */
const MAX_OPEN_RUNS = 20;

export const isOpen = ({ result }: Pick<JobRun, "result">): boolean => result === RunResult.UNSPECIFIED;

/** Returns the attempt of the run that has not ended. */
export const liveAttempt = ({ attempts }: JobRun): JobAttempt | undefined =>
  attempts.at(-1)?.endedAtMs === 0 ? attempts.at(-1) : undefined;

/** Only the last attempt of a run can still have its container. */
export const containerOfRun = ({ state }: Cluster, { attempts }: JobRun): Container | undefined =>
  state.containers[attempts.at(-1)?.containerId ?? ""];

export const runOfContainer = (job: Job | undefined, id: string): JobRun | undefined =>
  job?.runs.findLast(({ attempts }) => attempts.at(-1)?.containerId === id);

export const specOfRun = ({ spec }: Job, { number }: JobRun): ContainerSpec => ({
  ...(spec?.template ?? ContainerSpec.create()),
  name: runContainerName(spec?.name ?? "", number),
});

/** Returns the run whose end or whose container this run has to wait for. That may be the run itself. */
export function runAhead(cluster: Cluster, job: Job, run: JobRun): JobRun | undefined {
  const rivals = job.spec?.overlap === Overlap.ALLOW ? [run] : job.runs;
  return rivals.find(
    (one) => containerOfRun(cluster, one) !== undefined || (isOpen(one) && one.number < run.number),
  );
}

/** Says why the job's rule for overlaps allows no further run now. */
export function overlapRefusal({ runs, spec }: Job): string | undefined {
  const open = runs.filter(isOpen);
  switch (spec?.overlap) {
    case Overlap.REPLACE:
      return undefined;
    case Overlap.ALLOW:
      return open.length < MAX_OPEN_RUNS ? undefined : `${open.length} runs have not ended`;
    case Overlap.QUEUE:
      return open[1] && `run ${open[1].number} is waiting already`;
    default:
      return open[0] && `run ${open[0].number} has not ended`;
  }
}

/** Returns why a scheduled run that is `lateMs` late is skipped; undefined means that it starts. */
export function skipReason(job: Job, lateMs: number): string | undefined {
  const limitMs = (job.spec?.catchUpSeconds ?? 0) * 1_000;
  return limitMs > 0 && lateMs > limitMs
    ? "the time was missed, and it is too late to catch up"
    : overlapRefusal(job);
}

export interface Ending {
  /** It is empty if the attempt has succeeded. */
  readonly failure: string;
  readonly exitCode?: number;
  /** Says why the output cannot be read any more. */
  readonly lost?: string;
}

/** Returns how the attempt has ended, or undefined while its container may still run. */
export function endingOf({ state }: Cluster, attempt: JobAttempt): Ending | undefined {
  const container = state.containers[attempt.containerId];
  const failed = (why: string): string => attempt.failure || why;
  const gone = (why: string): Ending => ({ failure: failed(why), lost: why });
  if (container === undefined) return gone("its container was removed");
  const { allocation, desired, migrationId, removing, spec } = container;
  // Wait for the move to end, because it decides which node has the container.
  if (migrationId !== "") return undefined;
  const isStopped = desired === DesiredState.STOPPED;
  if (allocation === undefined)
    return isStopped || removing ? gone("it was stopped before it had a node") : undefined;
  if (isOver(allocation.state)) {
    const { exitCode, message } = allocation;
    const said = message === "" ? "" : `: ${message}`;
    if (isStopped)
      return { failure: failed(`it was stopped${said}`), ...(attempt.startedAtMs > 0 && { exitCode }) };
    if (allocation.state === AllocationState.FAILED) return { failure: message || "it failed", exitCode };
    return { failure: exitCode === 0 ? "" : `it exited with code ${exitCode}${said}`, exitCode };
  }
  const node = state.nodes[allocation.node];
  const waits = spec?.failover === FailoverPolicy.NEVER && !isStopped;
  return node === undefined || (isFenced(node) && !waits)
    ? gone(`its node ${allocation.node} was lost`)
    : undefined;
}

/** Returns the result that the run has after this end of its last attempt. It stays open for a retry. */
export function resultAfter(job: Job, run: JobRun, { failure }: Ending): RunResult {
  if (failure === "") return RunResult.SUCCEEDED;
  if (run.reason !== "") return RunResult.STOPPED;
  // The template of an earlier revision is not kept.
  const isRetried = run.attempts.length <= (job.spec?.retries ?? 0) && run.revision === job.revision;
  return isRetried ? RunResult.UNSPECIFIED : RunResult.FAILED;
}

/** Notes where a job's container is, and when its program has started. Call this after each observation. */
export function noteAttempt({ state }: Cluster, container: Container, atMs: number): void {
  const { allocation, desired, id, job } = container;
  const attempt = job === undefined ? undefined : runOfContainer(state.jobs[job], id)?.attempts.at(-1);
  if (attempt === undefined || allocation === undefined) return;
  attempt.node = allocation.node;
  // A short program may end before it is seen running.
  const hasEnded = allocation.state === AllocationState.EXITED && desired === DesiredState.RUNNING;
  if (allocation.state === AllocationState.RUNNING || hasEnded) attempt.startedAtMs ||= atMs;
}

/** A job's container is placed only once, even if it outlives its node while its output is awaited. */
export const hasHadItsRun = ({ allocation, job }: Container): boolean =>
  job !== undefined && allocation !== undefined;
