/** Describes jobs as users see them. */

import {
  type Job,
  type JobInfo,
  type JobRun,
  type JobRunInfo,
  RunResult,
} from "../../../proto/gen/godwit/v1/job.ts";
import { DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { type JobClock, nextRunAtMs, waitOfRun } from "../../plan/jobs.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { containerOfRun, isOpen, liveAttempt } from "../../state/jobs.ts";

const RESULTS = {
  [RunResult.SUCCEEDED]: "succeeded",
  [RunResult.FAILED]: "failed",
  [RunResult.STOPPED]: "stopped",
};

export function progressOf(
  cluster: Cluster,
  job: Job,
  run: JobRun,
  clock: JobClock,
): Pick<JobRunInfo, "message" | "state" | "stuck"> {
  if (run.result !== RunResult.UNSPECIFIED)
    return { state: RESULTS[run.result], message: run.reason, stuck: false };
  const attempt = liveAttempt(run);
  if (attempt === undefined) {
    const wait = waitOfRun(cluster, job, run, clock);
    return { state: "waiting", message: wait?.reason ?? "", stuck: wait?.isStuck ?? false };
  }
  const { allocation, desired, placementFailure = "" } = containerOfRun(cluster, run) ?? {};
  const state =
    desired === DesiredState.STOPPED ? "stopping" : attempt.startedAtMs === 0 ? "starting" : "running";
  if (cluster.state.nodes[allocation?.node ?? ""]?.state === NodeState.LOST)
    return {
      state,
      message: `its node ${allocation?.node} is lost, and it may still go on there`,
      stuck: true,
    };
  if (placementFailure !== "")
    return { state: "waiting", message: `waiting for a node: ${placementFailure}`, stuck: true };
  return { state, message: attempt.failure, stuck: false };
}

export function jobInfo(cluster: Cluster, job: Job, clock: JobClock): JobInfo {
  const { createdAtMs, removing, revision, skipped, spec, succeededRevision, suspended, version } = job;
  const runs = job.runs.map((run): JobRunInfo => {
    const container = containerOfRun(cluster, run);
    return {
      number: run.number,
      revision: run.revision,
      cause: run.cause,
      createdAtMs: run.createdAtMs,
      endedAtMs: run.endedAtMs,
      ...progressOf(cluster, job, run, clock),
      exitCode: isOpen(run) ? undefined : run.attempts.at(-1)?.exitCode,
      // The state is changed in place, so the answer must be a copy.
      attempts: structuredClone(run.attempts),
      container: container === undefined ? "" : nameOf(container),
    };
  });
  const shown = runs[job.runs.findIndex(isOpen)] ?? runs.findLast((run) => run.revision === revision);
  return {
    name: spec?.name ?? "",
    spec: structuredClone(spec),
    ...{ version, revision, runs, suspended, createdAtMs, skipped },
    succeeded: succeededRevision === revision,
    state: removing ? "removing" : (shown?.state ?? "idle"),
    message: removing && shown?.stuck !== true ? "" : (shown?.message ?? ""),
    nextRunAtMs: nextRunAtMs(job) ?? 0,
  };
}
