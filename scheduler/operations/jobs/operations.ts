/** Jobs: containers that run to their end, once or on a schedule. */

import { GodwitError } from "../../../shared/error.ts";
import { DEFAULT_PROJECT, projectOfSpec } from "../../../proto/contract/rights.ts";
import { scheduleFault, timeZoneFault, withCronsDays } from "../../../proto/contract/schedule.ts";
import { encoded } from "../../../proto/encoded.ts";
import {
  type JobApplication,
  type JobChange,
  type JobInfo,
  type JobOutputKept,
  type JobsApplied,
  JobSpec,
  RunResult,
} from "../../../proto/gen/godwit/v1/job.ts";
import { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkCommandSize } from "../../model/command-size.ts";
import { checkJobSpec } from "../../model/job-check.ts";
import { resolveSpec } from "../../model/resolve-spec.ts";
import { command } from "../../state/command.ts";
import type { JobClock } from "../../plan/jobs.ts";
import { isOpen } from "../../state/jobs.ts";
import { presentVersion, withVersions } from "../../state/secret-versions.ts";
import { requestCheck } from "../../state/isolation-rule.ts";
import { allow, Operations } from "../operations.ts";
import { secretsCheck } from "../../state/rules/secrets.ts";
import { jobsCheck, startsRun } from "../../state/rules/jobs.ts";
import { jobInfo, progressOf } from "./view.ts";
import { sameValue } from "../../../shared/same-value.ts";
import { hasNewSetting } from "../../state/upgrade.ts";
import { withDiskQuota, withNetworking, withSecretFiles } from "../containers/completed-spec.ts";

export class JobOperations extends Operations {
  get #clock(): JobClock {
    return { nowMs: this.context.nowMs(), leaderSinceMs: this.context.reports()?.leaderSinceMs ?? Infinity };
  }

  /** Earlier schedulers have another rule for schedules. */
  get #followsCron(): true | undefined {
    return !this.isUpgrading || undefined;
  }

  /** Checks the job, and completes its template with what depends on its image and on the cluster. */
  #resolved(given: JobSpec): JobSpec {
    const { cluster } = this;
    const { name, schedule, timeZone } = given;
    checkJobSpec(given);
    if (hasNewSetting(given.template ?? {})) this.requireUpgrade();
    const fault = schedule && (scheduleFault(schedule) ?? (timeZone && timeZoneFault(timeZone)));
    if (fault) throw new GodwitError("invalid", `the schedule of ${name}: ${fault}`);
    const wanted = withVersions(
      ContainerSpec.fromPartial({ ...given.template, restart: RestartPolicy.NEVER }),
      (ref) => presentVersion(cluster, ref),
    );
    allow(secretsCheck(cluster, wanted));
    const image = cluster.state.images[wanted.image];
    if (image === undefined)
      throw new GodwitError(
        "not-found",
        `there is no image ${wanted.image}, which the job ${name} needs: "godwit image pull" gets it`,
      );
    const resolved = withSecretFiles(resolveSpec(wanted, image));
    const template = withDiskQuota(withNetworking(resolved), cluster);
    // A job does not change only because the cluster was upgraded since it was last applied.
    const before = cluster.state.jobs[name]?.spec?.template?.limits;
    if (before?.diskEnforced && template.limits?.diskEnforced)
      template.limits = { ...template.limits, diskOnXfs: before.diskOnXfs };
    allow(requestCheck(cluster, template));
    return JobSpec.fromPartial({
      ...given,
      template,
      schedule: this.#followsCron ? schedule : withCronsDays(schedule),
    });
  }

  /** Whether applying the specification would start a run. */
  wouldRun(spec: JobSpec): boolean {
    return startsRun(this.cluster.state.jobs[spec.name], this.#resolved(spec));
  }

  /** Returns the changes and the command that makes them, or throws what the log would reject it with now. */
  #application(applications: readonly JobApplication[]): { changes: JobChange[]; applied: JobsApplied } {
    const applied: JobsApplied = { jobs: [], followsCron: this.#followsCron };
    const changes = applications.map(({ expectedVersion, restored, spec = JobSpec.create() }): JobChange => {
      const after = this.#resolved(spec);
      const job = this.cluster.state.jobs[after.name];
      const [version, runs] = [job?.version ?? 0, startsRun(job, after, restored)];
      const isSame = !runs && sameValue(job?.spec, after);
      if (!isSame || job?.removing === true || (expectedVersion ?? version) !== version)
        applied.jobs.push({ spec: after, expectedVersion: expectedVersion ?? version, restored });
      const action = job === undefined ? "create" : isSame ? "none" : "update";
      return { name: after.name, action, runs, version, before: structuredClone(job?.spec), after };
    });
    // Skip the check on a retry, which would conflict with the versions that its first attempt raised.
    if (applied.jobs.length > 0 && !this.isRequestDone) {
      checkCommandSize(encoded(Command, command("jobsApplied", applied)));
      allow(jobsCheck(this.cluster, applied));
    }
    return { changes, applied };
  }

  /** Returns what `apply` would change. Throws what `apply` would throw. */
  plan(applications: readonly JobApplication[]): JobChange[] {
    return this.#application(applications).changes;
  }

  /** Applies all of them or none. */
  async apply(applications: readonly JobApplication[]): Promise<JobChange[]> {
    const { applied, changes } = this.#application(applications);
    if (applied.jobs.length > 0) await this.propose(command("jobsApplied", applied));
    return changes;
  }

  /** Returns the number of the new run. A repeated request gets the same one. */
  async run(name: string): Promise<number> {
    const request = this.context.takeRequestId();
    const id = request ?? this.context.newId();
    await this.propose(command("jobRunRequested", { name, id }), request);
    const run = this.cluster.state.jobs[name]?.runs.find((one) => one.id === id);
    if (run === undefined) throw new GodwitError("not-found", `the run of ${name} has since been removed`);
    return run.number;
  }

  /** Run 0 means all open runs. */
  stop(name: string, run: number): Promise<void> {
    return this.propose(command("jobStopRequested", { name, run }));
  }

  suspend(name: string, suspended: boolean): Promise<void> {
    return this.propose(command("jobSuspended", { name, suspended }));
  }

  /** Resolves when the removal is recorded. The job is gone once its containers are. */
  remove(name: string): Promise<void> {
    return this.propose(command("jobRemoveRequested", { name }));
  }

  noteOutput(kept: JobOutputKept): Promise<void> {
    return this.record(command("jobOutputKept", kept));
  }

  view(name: string): JobInfo | undefined {
    const job = this.cluster.state.jobs[name];
    return job && jobInfo(this.cluster, job, this.#clock);
  }

  /** Warns of runs that are stuck, of jobs whose last run has failed, and of skipped times. */
  warnings(explained?: ReadonlySet<string>): { projects: string[]; text: string }[] {
    return Object.keys(this.cluster.state.jobs)
      .sort()
      .flatMap((name) => {
        const job = this.cluster.state.jobs[name];
        if (job === undefined || explained?.has(name)) return [];
        const projects = [projectOfSpec(job.spec?.template) ?? DEFAULT_PROJECT];
        const stuck = job.runs
          .map((run) => progressOf(this.cluster, job, run, this.#clock))
          .find((one) => one.stuck);
        if (stuck !== undefined) return { projects, text: `job ${name} is held up: ${stuck.message}` };
        const last = job.runs.findLast((run) => !isOpen(run));
        if (last?.result === RunResult.FAILED && last.revision === job.revision)
          return { projects, text: `job ${name} has failed in run ${last.number}: ${last.reason}` };
        return job.skipped === ""
          ? []
          : { projects, text: `job ${name} has skipped its last time: ${job.skipped}` };
      });
  }
}
