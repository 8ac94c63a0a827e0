/** Handles the API's calls about jobs. */

import { GodwitError } from "../../../shared/error.ts";
import { runsOnApply } from "../../../proto/contract/jobs.ts";
import { MAX_SERVICES_APPLIED } from "../../../proto/contract/limits.ts";
import type { LookUpOptions } from "../../../proto/contract/lookup.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type {
  ApplyJobsRequest,
  ApplyJobsResponse,
  JobInfo,
  JobSpec,
} from "../../../proto/gen/godwit/v1/job.ts";
import { ownDataOf, type Scheduler } from "../../../scheduler/mod.ts";
import { fullName, type Names } from "../access/own-names.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import { demand, lookUpOwn, may, projectFor } from "../access/scope.ts";
import { authorizeSpec } from "../access/specs.ts";
import { checkUnowned } from "../components/ownership.ts";
import type { Calls } from "../calls.ts";
import { follow } from "../follow.ts";
import { checkDataMounted, jobWithImageVolumes } from "../image-volumes.ts";
import type { JobOutput } from "../job-output/keeper.ts";
import { readJobOutput } from "../job-output/read.ts";

/** Returns the specification with full names, if the caller may apply it. */
function authorize(names: Names, { template, ...spec }: JobSpec): JobSpec {
  const name = fullName(names, "job", spec.name, projectFor(template?.project ?? "", "run", spec.name));
  const before = names.state().jobs[name]?.spec?.template;
  if (before !== undefined) demand(projectOfSpec(before));
  // A job has no replicas, so it always takes the name of a volume as it is.
  return {
    ...spec,
    name,
    template: template && authorizeSpec(names, template, { name, before, isJob: true }),
  };
}

/** A job from before version 0.5 that has had its run stays as it is, because a new revision would run again. */
function withImageVolumes(scheduler: Names & Pick<Scheduler, "jobs">, given: JobSpec): JobSpec {
  const state = scheduler.state();
  const isOlder = ownDataOf({ state }, state.jobs[given.name]?.spec?.template).length > 0;
  if (isOlder && runsOnApply(given) && !scheduler.jobs.wouldRun(given)) return given;
  const spec = jobWithImageVolumes(state, given);
  checkDataMounted(state, spec);
  return spec;
}

/** @param ofApplication is true if the caller has checked who owns the jobs */
export async function applyJobs(
  scheduler: Names & Pick<Scheduler, "jobs">,
  { dryRun, jobs }: ApplyJobsRequest,
  ofApplication = false,
): Promise<ApplyJobsResponse> {
  if (jobs.length === 0 || jobs.length > MAX_SERVICES_APPLIED)
    throw new GodwitError(
      "invalid",
      `the request has ${jobs.length} jobs; send 1 to ${MAX_SERVICES_APPLIED}`,
    );
  const applications = jobs.map(({ expectedVersion, spec }) => {
    if (spec === undefined) throw new GodwitError("invalid", "the request has a job without a spec");
    return { spec: withImageVolumes(scheduler, authorize(scheduler, spec)), expectedVersion };
  });
  if (!ofApplication) for (const { spec } of applications) checkUnowned(scheduler.state(), "job", spec);
  return { jobs: dryRun ? scheduler.jobs.plan(applications) : await scheduler.jobs.apply(applications) };
}

export const jobHandlers = (calls: Calls, output: JobOutput) => {
  const { scheduler } = output;
  const { jobs } = scheduler;
  const named = () =>
    Object.entries(scheduler.state().jobs).map(([name, { spec }]) => ({
      name,
      project: projectOfSpec(spec?.template),
    }));
  const find = (wanted: string, options?: LookUpOptions): string =>
    lookUpOwn(named(), wanted, "job", "'godwit job ls' lists them", options).name;
  const info = (name: string): JobInfo => {
    const found = jobs.view(name);
    if (found === undefined) throw new GodwitError("not-found", `job ${name} was removed in the meantime`);
    return found;
  };
  /** Answers with the job as the change has left it. */
  const change = <Q extends { name: string }>(make: (name: string, request: Q) => Promise<void>) =>
    calls.change(async (request: Q) => {
      const before = info(find(request.name));
      await make(before.name, request);
      return jobs.view(before.name) ?? before;
    });
  const planned = calls.unary((request: ApplyJobsRequest) => applyJobs(scheduler, request));
  const applied = calls.change((request: ApplyJobsRequest) => applyJobs(scheduler, request));
  return {
    // A dry run only reads, and what it reads must not be stale.
    applyJobs: [
      inProject("run"),
      (call, callback) => (call.request.dryRun ? planned : applied)(call, callback),
    ],
    listJobs: [
      inProject("view"),
      calls.unary(async () => {
        const seen = named().filter(({ project }) => may("view", project));
        return {
          jobs: seen
            .map(({ name }) => name)
            .sort()
            .map(info),
        };
      }),
    ],
    inspectJob: [inProject("view"), calls.unary(async ({ name }) => info(find(name, { byPrefix: true })))],
    watchJob: [
      inProject("view"),
      calls.leaderStream(({ name }, signal) => {
        const found = find(name, { byPrefix: true });
        return follow(scheduler, signal, () => jobs.view(found), { key: (job) => JSON.stringify(job) });
      }),
    ],
    runJob: [
      inProject("run"),
      calls.change(async ({ name }) => {
        const found = find(name);
        const run = await jobs.run(found);
        return { job: info(found), run };
      }),
    ],
    stopJob: [inProject("run"), change((name, { run }) => jobs.stop(name, run))],
    suspendJob: [inProject("run"), change((name, { suspended }) => jobs.suspend(name, suspended))],
    removeJob: [inProject("run"), change((name) => jobs.remove(name))],
    jobLogs: [
      inProject("logs"),
      calls.bulkStream((request, signal) =>
        readJobOutput(output, { ...request, name: find(request.name, { byPrefix: true }) }, signal),
      ),
    ],
  } satisfies Handlers;
};
