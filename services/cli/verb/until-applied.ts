/** Waits for the roll-outs and the jobs that `apply` has begun, and says which have failed. */

import { componentKey } from "../../../proto/contract/applications.ts";
import { runsOnApply } from "../../../proto/contract/jobs.ts";
import type { ServiceChange, ServiceInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { JobChange, JobInfo } from "../../../proto/gen/godwit/v1/job.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Plan } from "../../application/plan.ts";
import { type ApiClient, messagesOf } from "../../client/api-client.ts";
import { isCallFailure } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { versionChanges } from "../../manifest/compare.ts";
import { type OutputFormat, printJson } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { containerFields } from "../../settings/container.ts";
import { jobDetail } from "../shape/job.ts";
import { serviceDetail } from "../shape/service.ts";
import { quotedLines, untilRolledOut } from "./roll-out.ts";

const LAST_LINES = 20;

interface Outcome {
  readonly summary: string;
  readonly document: object;
  readonly failure: string | undefined;
}

/** Returns false if the service was rolled back to its earlier container settings. */
function isAsApplied({ spec }: ServiceInfo, change: ServiceChange): boolean {
  const written = (template: ContainerSpec | undefined): string =>
    template === undefined ? "" : JSON.stringify([containerFields(template), template.imageDigest]);
  const wanted = change.after?.template;
  return written(spec?.template) === written(wanted) && versionChanges(spec?.template, wanted).length === 0;
}

async function ofService(
  api: ApiClient,
  change: ServiceChange,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Outcome> {
  const afterVersion = change.version - Number(change.action === "none");
  const info = await untilRolledOut(api, change.name, { afterVersion, timeoutMs }, signal);
  const { available, message, name, revision, spec, state } = info;
  const why = state === "steady" ? "was changed by somebody else meanwhile" : `is ${state}: ${message}`;
  return {
    summary: `${name} is ${state} at revision ${revision}: ${available} of ${spec?.replicas ?? 0} available`,
    document: { ...serviceDetail(info), kind: "service" },
    failure: state === "paused" || !isAsApplied(info, change) ? `${name} ${why}` : undefined,
  };
}

async function remarkLastLines(
  api: ApiClient,
  name: string,
  run: number,
  signal: AbortSignal,
): Promise<void> {
  try {
    const request = { name, run, attempt: 0, follow: false, tail: LAST_LINES, timestamps: false };
    const pieces = await Array.fromAsync(messagesOf(api.stub.jobLogs(request), signal));
    const text = Buffer.concat(pieces.flatMap(({ stderr, stdout }) => [stdout, stderr])).toString();
    const head = `the last lines of the job ${name} ('godwit job logs ${name} --run ${run}' prints all):`;
    remark(
      text.trim() === "" ? `the job ${name} has printed nothing` : [head, ...quotedLines(text)].join("\n"),
    );
  } catch (error) {
    // The reason is reported also to somebody who may not read logs.
    if (signal.aborted || !isCallFailure(error)) throw error;
    remark(`cannot show the last lines of the job ${name}: ${error.details}`);
  }
}

async function ofJob(api: ApiClient, change: JobChange, timeoutMs: number, interrupted: AbortSignal) {
  const { name } = change;
  const late = AbortSignal.timeout(timeoutMs);
  let said = "";
  try {
    const signal = AbortSignal.any([interrupted, late]);
    for await (const info of followStream<JobInfo>(() => api.stub.watchJob({ name }), signal)) {
      const run = info.runs.findLast(({ revision }) => revision === info.revision);
      if (run === undefined || info.version < change.version + Number(change.action !== "none")) continue;
      const line = `job ${name}: ${run.state}${run.message && ` (${run.message})`}`;
      if (line !== said) remark(line);
      said = line;
      if (run.endedAtMs === 0) continue;
      const isGood = run.state === "succeeded";
      if (!isGood && run.attempts.length > 0) await remarkLastLines(api, name, run.number, signal);
      const summary = `job ${name} ${run.state === "stopped" ? "was" : "has"} ${run.state}`;
      const failure = isGood ? undefined : `${summary}: ${run.message}`;
      return { summary, document: { ...jobDetail(info), kind: "job" }, failure };
    }
  } catch (error) {
    if (!late.aborted || interrupted.aborted) throw error;
    throw new ExitWith(
      EXIT.failed,
      `the job ${name} did not end within ${formatDuration(timeoutMs)}; it continues in the background, 'godwit job wait ${name}' waits for it`,
    );
  }
  throw new ExitWith(EXIT.failed, `job ${name} was removed in the meantime`);
}

/** An application also waits for what an earlier, interrupted apply has begun. */
async function busyComponents(api: ApiClient, { changes, name, project }: Plan): Promise<Set<string>> {
  if (name === "" || !changes.some(({ job, service }) => job ?? service)) return new Set();
  const { parts } = await api.call("inspectApplication", { name, project });
  const busy = parts.filter(({ state }) => ["rolling-out", "waiting", "starting", "running"].includes(state));
  return new Set(busy.map(componentKey));
}

export async function untilApplied(
  api: ApiClient,
  plan: Plan,
  { output, timeoutMs }: { readonly output: OutputFormat; readonly timeoutMs: number },
): Promise<void> {
  const busy = await busyComponents(api, plan);
  const check = plan.name === "" ? "service ls" : `app inspect ${plan.name}`;
  const hint = (): string => `the roll-out continues in the background; check it with 'godwit ${check}'`;
  // If one wait is given up, the others end too.
  const ended = new AbortController();
  const outcomes = await waitInterruptibly(hint, (interrupted) => {
    const signal = AbortSignal.any([interrupted, ended.signal]);
    const waits = plan.changes.flatMap(({ action, job, kind, name, service }): Promise<Outcome> | [] => {
      const isBusy = busy.has(componentKey({ kind, name }));
      if (service && (action !== "none" || isBusy)) return ofService(api, service, timeoutMs, signal);
      if (job?.after && runsOnApply(job.after) && (job.runs || isBusy))
        return ofJob(api, job, timeoutMs, signal);
      return [];
    });
    return Promise.all(waits).finally(() => ended.abort());
  });
  if (output === "json") printJson(outcomes.map(({ document }) => document));
  else for (const { summary } of outcomes) say(summary);
  const failures = outcomes.flatMap(({ failure }) => failure ?? []);
  if (failures.length > 0) throw new ExitWith(EXIT.failed, failures.join("; "));
}
