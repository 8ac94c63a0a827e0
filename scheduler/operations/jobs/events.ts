/** The events of jobs. */

import { runContainerName } from "../../../proto/contract/jobs.ts";
import { RunResult } from "../../../proto/gen/godwit/v1/job.ts";
import { endingOf, isOpen, liveAttempt, resultAfter, runOfContainer, skipReason } from "../../state/jobs.ts";
import { event, type Events } from "../event.ts";

export const events: Events = {
  jobsApplied: ({ jobs }, { state }) =>
    jobs.map(({ spec }) => {
      const { name = "", schedule = "", template } = spec ?? {};
      const kind = state.jobs[name] === undefined ? "job.created" : "job.changed";
      return event(kind, name, `${template?.image ?? ""}${schedule && `, at ${schedule}`}`);
    }),
  jobScheduleRewritten: ({ name, schedule }) =>
    event("job.changed", name, `its schedule is now written ${schedule}, which has the same times`),
  jobRunRequested: ({ name }, { state }) =>
    event("job.requested", name, `run ${(state.jobs[name]?.lastRun ?? 0) + 1}`),
  jobDue({ lateMs, name }, { state }) {
    const job = state.jobs[name];
    const reason = job && skipReason(job, lateMs);
    return reason === undefined ? [] : event("job.skipped", name, reason);
  },
  jobAttemptCreated({ name, run }, { state }) {
    const attempts = state.jobs[name]?.runs.find(({ number }) => number === run)?.attempts.length ?? 0;
    return [
      event("job.started", name, `run ${run}${attempts === 0 ? "" : `, attempt ${attempts + 1}`}`),
      event("container.created", runContainerName(name, run), `for the job ${name}`),
    ];
  },
  jobAttemptEnded({ containerId, name }, cluster) {
    const job = cluster.state.jobs[name];
    const run = runOfContainer(job, containerId);
    const attempt = run && liveAttempt(run);
    const ending = attempt && endingOf(cluster, attempt);
    if (job === undefined || run === undefined || ending === undefined) return [];
    const which = `run ${run.number}`;
    switch (resultAfter(job, run, ending)) {
      case RunResult.SUCCEEDED:
        return event("job.succeeded", name, which);
      case RunResult.FAILED:
        return event("job.failed", name, `${which}: ${ending.failure}`);
      case RunResult.STOPPED:
        return event("job.stopped", name, `${which}: ${run.reason}`);
      default:
        return event("job.retrying", name, `${which}, attempt ${run.attempts.length}: ${ending.failure}`);
    }
  },
  jobRunGivenUp: ({ name, reason, run }) => event("job.failed", name, `run ${run}: ${reason}`),
  jobStopRequested: ({ name, run }, { state }) =>
    (state.jobs[name]?.runs ?? [])
      .filter((one) => isOpen(one) && (run === 0 || one.number === run))
      .map(({ number }) => event("job.stopping", name, `run ${number}`)),
  jobSuspended: ({ name, suspended }) => event(suspended ? "job.suspended" : "job.resumed", name),
  jobRemoveRequested: ({ name }) => event("job.removing", name),
  jobRemoved: ({ name }) => event("job.removed", name),
  serviceCleared: ({ name, revision }) =>
    event("service.cleared", name, `revision ${revision} has waited for its dependencies, and starts`),
};
