/**
 * Brings the jobs of a restored state up to date. The hosts know only the containers that exist now, so nobody can say
 * which runs have happened since the backup. Therefore nothing starts by itself that may have run already. Pure.
 */

import { shortName } from "../../../proto/contract/full-names.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { type Job, JobAttempt, JobRun, RunResult } from "../../../proto/gen/godwit/v1/job.ts";
import { type Container, DesiredState, type State } from "../../../proto/gen/godwit/v1/log.ts";

interface Findings {
  /** The containers that hosts have, by id. */
  readonly copies: ReadonlyMap<string, unknown>;
  readonly nowMs: number;
}

const UNKNOWN = "the control plane was restored, and it may have run since the backup";

/** Makes a container that is newer than the backup a run of its job, so that no other run starts beside it. */
function adoptRun(state: State, container: Container, nowMs: number): void {
  const { createdAtMs, id, spec } = container;
  const name = spec?.name ?? "";
  const [, short = "", digits] = /^(.+)-run([1-9][0-9]{0,6})$/.exec(shortName(name)) ?? [];
  const job = state.jobs[name.replace(shortName(name), short)];
  if (job?.spec === undefined || projectOfSpec(job.spec.template) !== projectOfSpec(spec)) return;
  const number = Number(digits);
  const run = JobRun.create({ number, revision: job.revision, cause: "manual", createdAtMs });
  const before = job.runs.find((one) => one.number === number);
  const ended = (before?.attempts ?? []).map((one) => ({ ...one, endedAtMs: one.endedAtMs || nowMs }));
  run.attempts = [...ended, JobAttempt.create({ containerId: id, startedAtMs: createdAtMs })];
  job.runs = [...job.runs.filter((one) => one !== before), run].sort((a, b) => a.number - b.number);
  job.lastRun = Math.max(job.lastRun, number);
  container.job = job.spec.name;
}

function adoptRuns(state: State, name: string, job: Job, { copies, nowMs }: Findings, notes: string[]): void {
  for (const run of job.runs.filter(({ result }) => result === RunResult.UNSPECIFIED)) {
    const attempt = run.attempts.at(-1);
    const container = state.containers[attempt?.containerId ?? ""];
    if (attempt?.endedAtMs === 0 && container !== undefined && copies.has(container.id)) {
      // The container's exit code counts only if it exits by itself. An attempt is never restarted.
      if (attempt.failure === "") container.desired = DesiredState.RUNNING;
      continue;
    }
    Object.assign(run, { result: RunResult.STOPPED, reason: UNKNOWN, endedAtMs: nowMs });
    if (attempt !== undefined) attempt.endedAtMs ||= nowMs;
    // Remove the container, or its node would start it again from its image.
    if (container !== undefined) container.removing = true;
    notes.push(
      `run ${run.number} of job ${name} is not continued, because it may have ended since the backup`,
    );
  }
}

export function adoptJobs(
  state: State,
  known: Pick<State, "containers">,
  findings: Findings,
  notes: string[],
): void {
  for (const container of Object.values(state.containers))
    if (known.containers[container.id] === undefined && container.service === "")
      adoptRun(state, container, findings.nowMs);
  for (const [name, job] of Object.entries(state.jobs)) {
    job.scheduledUntilMs = findings.nowMs;
    adoptRuns(state, name, job, findings, notes);
  }
}
