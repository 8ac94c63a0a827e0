/** `job ls`, `inspect`, `run`, `wait`, `logs`, `stop`, `suspend`, `resume` and `rm`. */

import { stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import type { JobInfo, JobRunInfo } from "../../../proto/gen/godwit/v1/job.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import type { LogFlags } from "../log-flags.ts";
import { type OutputFormat, printFields, printJson, printList } from "../output.ts";
import { patiently } from "../patience.ts";
import { oneLine, remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { lookUpAll } from "../several-names.ts";
import {
  exitCodeOf,
  jobColumns,
  jobDetail,
  jobRow,
  jobSummary,
  runColumns,
  runDocument,
} from "../shape/job.ts";
import { printLog, readLogOf } from "./stream.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly detach: boolean;
  readonly run?: number;
}

const isNotFound = (error: unknown) => isCallFailure(error) && error.code === GRPC.notFound;

export async function list(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  await printList(options.output, (await api.call("listJobs", {})).jobs, jobColumns(Date.now()), jobRow);
}

export async function inspect(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectJob", { name });
  if (options.output === "json") return printJson(jobDetail(info));
  await printFields(jobSummary(info, Date.now()));
  if (info.runs.length === 0) return;
  process.stdout.write("\n");
  await printList(options.output, info.runs, runColumns(Date.now()), runDocument);
}

function printOutput(
  api: ApiClient,
  which: { readonly name: string; readonly run: number; readonly attempt: number },
  flags: LogFlags,
  signal: AbortSignal,
): Promise<void> {
  const tail = flags.tail < 0 ? undefined : flags.tail;
  const pieces = readLogOf((how) => api.stub.jobLogs({ ...how, ...which, tail }), flags, signal);
  return printLog(pieces, flags);
}

export async function logs(
  name: string,
  options: Options & LogFlags & { readonly attempt?: number },
): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectJob", { name });
  // The numbers are fixed here, so that another scheduler continues with the same attempt.
  const found = info.runs.findLast((one) =>
    options.run ? one.number === options.run : one.attempts.length > 0,
  );
  const which = {
    name: info.name,
    run: options.run ?? found?.number ?? 0,
    attempt: options.attempt ?? found?.attempts.length ?? 0,
  };
  await waitInterruptibly(
    () => "",
    (signal) => printOutput(api, which, options, signal),
  );
}

/** Returns the run once it has ended. `onChange` sees each state of it, the last one too. */
async function untilEnded(
  api: ApiClient,
  name: string,
  number: number,
  signal: AbortSignal,
  onChange: (run: JobRunInfo) => Promise<void> | void,
): Promise<JobRunInfo> {
  for await (const { runs } of followStream(() => api.stub.watchJob({ name }), signal)) {
    const found = runs.find((one) => one.number === number);
    if (found === undefined) break;
    await onChange(found);
    if (found.endedAtMs > 0) return found;
  }
  throw new GodwitError("not-found", `the job ${name} has no run ${number}, or no longer`);
}

/** Waits for the run, and ends the command with its exit code. */
async function finish(
  api: ApiClient,
  name: string,
  number: number,
  options: Options,
  prints: boolean,
): Promise<void> {
  const hint = (): string =>
    `run ${number} of ${name} continues in the background; 'godwit job stop ${name}' stops it`;
  const flags = { follow: true, tail: -1, timestamps: false, raw: false };
  let printed = 0;
  let said = "";
  const ended = await waitInterruptibly(hint, (signal) =>
    untilEnded(api, name, number, signal, async ({ attempts, message, state, stuck }) => {
      if ((state === "waiting" || stuck) && message !== "" && message !== said)
        remark(oneLine(`godwit: ${(said = message)}`));
      // A container that waits for a node has no output to follow yet.
      for (; prints && !stuck && printed < attempts.length; printed += 1)
        await printOutput(api, { name, run: number, attempt: printed + 1 }, flags, signal).catch(
          (error: unknown) => {
            // The result of the run matters more than its output.
            if (signal.aborted || !isCallFailure(error)) throw error;
            remark(oneLine(`godwit: ${error.details}`));
          },
        );
    }),
  );
  if (options.output === "json") printJson(runDocument(ended));
  else if (!prints && ended.state === "succeeded") say(`run ${number} of ${name} has succeeded`);
  const how = ended.state === "stopped" ? "was stopped" : "has failed";
  if (ended.state !== "succeeded")
    throw new ExitWith(exitCodeOf(ended), `run ${number} of ${name} ${how}: ${ended.message}`);
}

export async function run(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { job, run: number } = await api.call("runJob", { name });
  const fullName = job?.name ?? name;
  if (!options.detach) await finish(api, fullName, number, options, options.output !== "json");
  else if (options.output === "json")
    printJson(job?.runs.filter((one) => one.number === number).map(runDocument)[0]);
  else say(`run ${number} of ${fullName} requested`);
}

export async function wait(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectJob", { name });
  const number = options.run ?? info.runs.at(-1)?.number;
  if (number === undefined) throw new GodwitError("not-found", `the job ${info.name} has not run yet`);
  await finish(api, info.name, number, options, false);
}

/** Waits for containers to stop, as long as that can be expected to take. */
function untilStopped(
  api: ApiClient,
  { name, spec }: JobInfo,
  isDone: (job: JobInfo) => boolean,
): Promise<void> {
  const hint = (): string => `${name} is still being stopped; check it with 'godwit job ls'`;
  return waitInterruptibly(hint, (interrupted) =>
    patiently({ hint, expectedMs: stopGraceMs(spec?.template) }, interrupted, async (signal, waitsFor) => {
      try {
        for await (const job of followStream(() => api.stub.watchJob({ name }), signal)) {
          if (isDone(job)) return;
          waitsFor(job.runs.find(({ stuck }) => stuck)?.message ?? `the container of ${name} is still there`);
        }
      } catch (error) {
        // The job was gone before it could be watched.
        if (!isNotFound(error)) throw error;
      }
    }),
  );
}

export async function stop(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("stopJob", { name, run: options.run ?? 0 });
  if (options.detach) return say(`${info.name}: stop requested`);
  const meant = new Set(options.run ? [options.run] : info.runs.map(({ number }) => number));
  await untilStopped(api, info, ({ runs }) =>
    runs.every(({ endedAtMs, number }) => endedAtMs > 0 || !meant.has(number)),
  );
  say(`${info.name} stopped`);
}

async function setSuspended(name: string, suspended: boolean, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("suspendJob", { name, suspended });
  say(
    suspended
      ? `${info.name} is suspended`
      : `${info.name} runs next at ${new Date(info.nextRunAtMs).toISOString()}`,
  );
}
export const suspend = (name: string, options: Options): Promise<void> => setSuspended(name, true, options);
export const resume = (name: string, options: Options): Promise<void> => setSuspended(name, false, options);

export async function remove(names: readonly string[], options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const found = await lookUpAll(names, {
    kind: "job",
    hint: "'godwit job ls' lists them",
    list: async () => (await api.call("listJobs", {})).jobs,
    label: ({ name }) => name,
  });
  for (const name of found) {
    const info = await api.call("removeJob", { name });
    if (!options.detach) await untilStopped(api, info, () => false);
    say(options.detach ? `${info.name}: removal requested` : `${info.name} removed`);
  }
}
