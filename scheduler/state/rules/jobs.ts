/** Commands about jobs as a whole, and the one that lets a waiting service go on. */

import { runsOnApply } from "../../../proto/contract/jobs.ts";
import { DEFAULT_PROJECT, projectOfSpec } from "../../../proto/contract/rights.ts";
import {
  Job,
  type JobApplication,
  type JobRemoved,
  type JobRemoveRequested,
  type JobsApplied,
  type JobScheduleRewritten,
  type JobSpec,
  type JobStanding,
  type JobSuspended,
  type ServiceCleared,
} from "../../../proto/gen/godwit/v1/job.ts";
import { Rollout, RolloutState } from "../../../proto/gen/godwit/v1/log.ts";
import { checkJobSpec } from "../../model/job-check.ts";
import { templateChange } from "../../model/service-policy.ts";
import { networksCheck } from "../addresses.ts";
import { type Cluster, reindexJob, reindexService } from "../cluster.ts";
import { imageOf } from "../image-of.ts";
import { containerOfRun, isOpen, liveAttempt } from "../jobs.ts";
import { cycleCheck, isGated, unmetOf } from "../order.ts";
import { disown } from "../ownership.ts";
import { type ApplyContext, type Outcome, outcomeOf, reject } from "../rejection.ts";
import { dropUnneededVersions } from "../secret-versions.ts";
import { dropUnusedReplaced } from "./images.ts";
import { secretsCheck } from "./secrets.ts";
import { addRun, beingRemoved, noSuchJob, stopRun } from "./job-runs.ts";
import { sameValue } from "../../../shared/same-value.ts";

/** The leader looks at every job in each round. */
const MAX_JOBS = 2_000;
const MAX_JOBS_OF_PROJECT = 500;

/** A change that can be applied in place, such as a new label, does not run a job again. */
const isNewRevision = (job: Job | undefined, { template }: JobSpec): boolean =>
  job?.spec?.template === undefined ||
  template === undefined ||
  templateChange(job.spec.template, template) === "rolling";

/** Whether applying the specification starts a run. */
export function startsRun(job: Job | undefined, spec: JobSpec, restored?: JobStanding): boolean {
  if (!runsOnApply(spec) || restored?.succeeded === true) return false;
  if (job === undefined || isNewRevision(job, spec)) return true;
  const isUnderWay = job.runs.some(
    (run) => isOpen(run) && run.revision === job.revision && run.reason === "",
  );
  return job.succeededRevision !== job.revision && !isUnderWay;
}

function applicationCheck(cluster: Cluster, { expectedVersion, spec }: JobApplication): Outcome {
  if (spec === undefined) return reject("invalid", "no job specification given");
  const invalid = outcomeOf(() => checkJobSpec(spec));
  if (invalid !== undefined) return invalid;
  const { name, template } = spec;
  const job = cluster.state.jobs[name];
  if (job?.removing === true) return beingRemoved(name);
  if ((job?.version ?? 0) !== expectedVersion)
    return reject(
      "refused",
      `the job ${name} was just changed by somebody else: check "godwit diff" and apply again`,
    );
  const project = projectOfSpec(job?.spec?.template ?? template);
  if (project !== projectOfSpec(template))
    return reject("refused", `the job ${name} belongs to the project ${project}: choose another name`);
  if (template === undefined || imageOf(cluster, template) === undefined)
    return reject("not-found", `there is no image ${template?.image ?? ""}: "godwit image ls" lists them`);
  return networksCheck(cluster, template) ?? secretsCheck(cluster, template);
}

/** Returns why `jobsApplied` would be rejected; undefined means that it would take effect. */
export function jobsCheck(cluster: Cluster, { jobs }: JobsApplied): Outcome {
  if (jobs.length === 0) return reject("invalid", "no job given");
  const given = new Map<string, JobSpec>();
  for (const one of jobs) {
    const refused = applicationCheck(cluster, one);
    if (refused !== undefined || one.spec === undefined) return refused;
    if (given.has(one.spec.name)) return reject("invalid", `the job ${one.spec.name} is given twice`);
    given.set(one.spec.name, one.spec);
  }
  const specs = [...given.values()];
  const all = [
    ...Object.values(cluster.state.jobs).flatMap(({ spec }) => (spec && !given.has(spec.name) ? spec : [])),
    ...specs,
  ];
  const ofProjects = Map.groupBy(all, ({ template }) => projectOfSpec(template));
  if (all.length > MAX_JOBS || ofProjects.values().some(({ length }) => length > MAX_JOBS_OF_PROJECT))
    return reject(
      "exhausted",
      `a project can have ${MAX_JOBS_OF_PROJECT} jobs, and a cluster ${MAX_JOBS}: remove some`,
    );
  return cycleCheck(cluster, "job", specs);
}

/** Drops the image and the secrets that only a former specification needed. */
function dropUnused(cluster: Cluster, former: JobSpec | undefined): void {
  if (former?.template === undefined) return;
  dropUnusedReplaced(cluster, former.template.imageDigest);
  dropUnneededVersions(cluster, former.template.project || DEFAULT_PROJECT);
}

function applyJob(
  cluster: Cluster,
  spec: JobSpec,
  restored: JobStanding | undefined,
  followsCron: boolean | undefined,
  context: ApplyContext,
): void {
  const known = cluster.state.jobs[spec.name];
  const job = known ?? Job.fromPartial({ createdAtMs: context.atMs });
  const [before, isNew, runs] = [job.spec, isNewRevision(known, spec), startsRun(known, spec, restored)];
  if (!runs && sameValue(before, spec)) return;
  reindexJob(cluster, spec.name, () => {
    cluster.state.jobs[spec.name] = Object.assign(job, { spec, followsCron, version: job.version + 1 });
  });
  dropUnused(cluster, before);
  // A new schedule starts now, so it has no missed runs to catch up on.
  if (before?.schedule !== spec.schedule || before.timeZone !== spec.timeZone)
    Object.assign(job, {
      scheduledUntilMs: context.atMs,
      skipped: "",
      suspended: job.suspended && spec.schedule !== "",
    });
  if (isNew) {
    job.revision += 1;
    // A running attempt may finish, because half a database migration may be worse than an outdated one.
    for (const run of job.runs.filter((one) => isOpen(one) && liveAttempt(one) === undefined))
      if (runs || run.attempts.length > 0) stopRun(cluster, job, run, "the job was changed", context);
      else run.revision = job.revision;
  }
  if (restored !== undefined)
    Object.assign(job, {
      succeededRevision: restored.succeeded ? job.revision : 0,
      suspended: restored.suspended,
    });
  if (runs) addRun(cluster, job, "apply", context);
}

export const jobsApplied = (cluster: Cluster, applied: JobsApplied, context: ApplyContext): Outcome => {
  const refused = jobsCheck(cluster, applied);
  if (refused !== undefined) return refused;
  for (const { restored, spec } of applied.jobs)
    if (spec !== undefined) applyJob(cluster, spec, restored, applied.followsCron, context);
  return undefined;
};

/** The times stay the same, so the job is still as far in its schedule, and a change that was planned for it still fits. */
export const jobScheduleRewritten = (
  { state }: Cluster,
  { name, schedule, version }: JobScheduleRewritten,
): Outcome => {
  const job = state.jobs[name];
  if (job?.spec === undefined) return noSuchJob(name);
  if (job.version !== version || job.followsCron === true || !job.spec.schedule || !schedule)
    return reject("refused", `the job ${name} was changed meanwhile`);
  Object.assign(job, { spec: { ...job.spec, schedule }, followsCron: true });
  return undefined;
};

export const jobSuspended = (
  { state }: Cluster,
  { name, suspended }: JobSuspended,
  { atMs }: ApplyContext,
): Outcome => {
  const job = state.jobs[name];
  if (job === undefined) return noSuchJob(name);
  if (job.spec?.schedule === "") return reject("refused", `the job ${name} has no schedule`);
  // Do not catch up on the runs that were due while the job was suspended.
  if (job.suspended && !suspended) job.scheduledUntilMs = atMs;
  job.suspended = suspended;
  return undefined;
};

export const jobRemoveRequested = (
  cluster: Cluster,
  { name }: JobRemoveRequested,
  context: ApplyContext,
): Outcome => {
  const job = cluster.state.jobs[name];
  if (job === undefined) return noSuchJob(name);
  if (job.removing) return undefined;
  Object.assign(job, { removing: true, version: job.version + 1 });
  for (const run of job.runs.filter(isOpen)) stopRun(cluster, job, run, "the job is being removed", context);
  return undefined;
};

export const jobRemoved = (cluster: Cluster, { name }: JobRemoved): Outcome => {
  const job = cluster.state.jobs[name];
  if (job === undefined) return noSuchJob(name);
  if (!job.removing) return reject("refused", `nobody asked to remove the job ${name}`);
  if (job.runs.some((run) => containerOfRun(cluster, run) !== undefined))
    return reject("refused", `the job ${name} still has containers`);
  reindexJob(cluster, name, () => delete cluster.state.jobs[name]);
  dropUnused(cluster, job.spec);
  disown(cluster, projectOfSpec(job.spec?.template), { kind: "job", name });
  return undefined;
};

export const serviceCleared = (
  cluster: Cluster,
  { name, revision }: ServiceCleared,
  { atMs }: ApplyContext,
): Outcome => {
  const service = cluster.state.services[name];
  if (service?.spec === undefined || service.revision !== revision || !isGated(service))
    return reject("refused", `the service ${name} was changed meanwhile`);
  const unmet = unmetOf(cluster, service.spec, atMs);
  if (unmet !== undefined) return reject("refused", unmet.reason);
  reindexService(cluster, name, () => {
    service.clearedRevision = revision;
    // The time limits of the roll-out begin now. One that was paused for a dependency goes on.
    service.rollout = Rollout.fromPartial({ state: RolloutState.RUNNING, startedAtMs: atMs });
  });
  return undefined;
};
