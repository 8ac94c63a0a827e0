/** Checks the specification of a job, and the dependencies of jobs and services. */

import { isFullName } from "../../proto/contract/full-names.ts";
import { MAX_JOB_NAME, MAX_KEPT_RUNS, MAX_RETRIES } from "../../proto/contract/jobs.ts";
import { conditionWord } from "../../proto/contract/order.ts";
import type { Dependency, JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import { ContainerSpec, PreemptionPolicy, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { invalid, quoted } from "../../proto/settings/invalid.ts";
import { checkSpec } from "./spec-check.ts";

const MAX_DEPENDENCIES = 64;

export function checkDependencies(waiter: string, after: readonly Dependency[]): void {
  if (after.length > MAX_DEPENDENCIES)
    throw invalid(`${waiter} has more than ${MAX_DEPENDENCIES} dependencies`);
  for (const { condition, name } of after) {
    if (!isFullName(name)) throw invalid(`${waiter} cannot wait for ${quoted(name)}, which is not a name`);
    if (conditionWord(condition) === "")
      throw invalid(`${waiter} waits for ${name} without a condition: started, healthy or succeeded`);
  }
}

/** Refuses the settings by which something other than the job would start or remove its containers. */
function checkTemplate(name: string, template: ContainerSpec): void {
  const { backupEverySeconds, checkpointEverySeconds, preemption, restart } = template;
  if (restart !== RestartPolicy.NEVER && restart !== RestartPolicy.UNSPECIFIED)
    throw invalid(`the container of the job ${name} is not restarted: give the job retries`);
  if (template.autoRemove === true || template.sandbox?.attached === true)
    throw invalid(
      `the job ${name} starts and removes its containers itself, so they cannot have --rm or --attach`,
    );
  if (preemption === PreemptionPolicy.STOP)
    throw invalid(`the container of the job ${name} may be moved to make room, but not stopped`);
  if (template.sleepAfterSeconds !== undefined)
    throw invalid(`the containers of the job ${name} run until they end, so they do not sleep`);
  if (template.routing !== undefined)
    throw invalid(`the job ${name} cannot have routes: only services and containers are served`);
  if (checkpointEverySeconds > 0 || backupEverySeconds > 0)
    throw invalid(
      `the containers of the job ${name} are removed when they end, so they have no scheduled checkpoints or backups`,
    );
}

/**
 * Checks everything that can be checked without the cluster's state and without a table of time zones.
 * @throws GodwitError `invalid` with what is wrong
 */
export function checkJobSpec(spec: JobSpec): void {
  const { after, catchUpSeconds, keepRuns, manual, name, retries, schedule, template, timeZone } = spec;
  if (template === undefined) throw invalid(`the job ${quoted(name)} has no container template`);
  if (name.length > MAX_JOB_NAME)
    throw invalid(`the job name ${quoted(name)} is longer than ${MAX_JOB_NAME} characters`);
  checkSpec(ContainerSpec.fromPartial({ ...template, name }));
  if (template.name !== "")
    throw invalid(`the template of ${name} must not have a name: Godwit names the containers`);
  if (template.node !== "")
    throw invalid(`the template of ${name} is pinned to a node: use a constraint instead`);
  checkTemplate(name, template);
  if (retries > MAX_RETRIES) throw invalid(`${name} cannot have ${retries} retries: use 0 to ${MAX_RETRIES}`);
  if (keepRuns > MAX_KEPT_RUNS)
    throw invalid(`${name} cannot keep ${keepRuns} runs: use 1 to ${MAX_KEPT_RUNS}`);
  if (schedule === "" && (timeZone !== "" || catchUpSeconds > 0))
    throw invalid(`${name} has no schedule, so it needs no time zone and has nothing to catch up on`);
  if (schedule !== "" && manual) throw invalid(`${name} has a schedule, so it cannot be manual`);
  checkDependencies(name, after);
}
