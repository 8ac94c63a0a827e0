/** Shows jobs and their runs as JSON and as tables. Pure. */

import { overlapWord } from "../../../proto/contract/jobs.ts";
import { conditionWord } from "../../../proto/contract/order.ts";
import type { JobInfo, JobRunInfo } from "../../../proto/gen/godwit/v1/job.ts";
import { EXIT } from "../failure.ts";
import { jobFields } from "../../manifest/job.ts";
import type { Column } from "../output.ts";
import { formatAge, formatDuration } from "../../../shared/text/quantity.ts";
import { durationText } from "../../../proto/settings/plain.ts";
import { dash, textOrNull, timeOrNull } from "../../text/words.ts";

/** A run that was stopped or timed out has not succeeded, even if its program answered the signal with 0. */
export const exitCodeOf = ({ exitCode = 0, state }: JobRunInfo): number =>
  state === "succeeded" ? EXIT.done : exitCode > 0 && exitCode < 256 ? exitCode : EXIT.failed;

export const runDocument = (run: JobRunInfo): Record<string, unknown> => ({
  run: run.number,
  revision: run.revision,
  cause: run.cause,
  state: run.state,
  exitCode: run.exitCode ?? null,
  message: textOrNull(run.message),
  container: textOrNull(run.container),
  createdAt: timeOrNull(run.createdAtMs),
  endedAt: timeOrNull(run.endedAtMs),
  attempts: run.attempts.map((attempt) => ({
    node: textOrNull(attempt.node),
    startedAt: timeOrNull(attempt.startedAtMs),
    endedAt: timeOrNull(attempt.endedAtMs),
    exitCode: attempt.exitCode ?? null,
    failure: textOrNull(attempt.failure),
  })),
});

export const jobRow = (info: JobInfo): Record<string, unknown> => ({
  name: info.name,
  state: info.state,
  image: info.spec?.template?.image ?? "",
  schedule: textOrNull(info.spec?.schedule ?? ""),
  timeZone: textOrNull(info.spec?.timeZone ?? ""),
  suspended: info.suspended,
  nextRunAt: timeOrNull(info.nextRunAtMs),
  skipped: textOrNull(info.skipped),
  revision: info.revision,
  version: info.version,
  succeeded: info.succeeded,
  lastRun: info.runs.map(runDocument).at(-1) ?? null,
  message: textOrNull(info.message),
  createdAt: timeOrNull(info.createdAtMs),
});

export const jobDetail = (info: JobInfo): Record<string, unknown> => ({
  ...jobRow(info),
  runs: info.runs.map(runDocument),
  spec: info.spec === undefined ? null : jobFields(info.spec),
});

const whenOf = ({ spec }: JobInfo): string =>
  spec?.schedule ? `${spec.schedule} ${spec.timeZone || "UTC"}` : spec?.manual ? "manual" : "once";

const nextOf = ({ nextRunAtMs, suspended }: JobInfo, nowMs: number): string =>
  suspended ? "suspended" : nextRunAtMs === 0 ? "-" : `in ${formatAge(Math.max(0, nextRunAtMs - nowMs))}`;

const ago = (run: JobRunInfo | undefined, nowMs: number): string =>
  run === undefined ? "-" : `${formatAge(nowMs - run.createdAtMs)} ago`;

export const jobColumns = (nowMs: number): Column<JobInfo>[] => [
  { title: "NAME", cell: (info) => info.name },
  { title: "STATE", cell: (info) => info.state },
  { title: "SCHEDULE", cell: whenOf },
  { title: "LAST", cell: (info) => ago(info.runs.at(-1), nowMs), right: true },
  { title: "NEXT", cell: (info) => nextOf(info, nowMs), right: true },
  { title: "IMAGE", cell: (info) => info.spec?.template?.image ?? "" },
  { title: "REVISION", cell: (info) => String(info.revision), right: true, wide: true },
  { title: "MESSAGE", cell: (info) => info.message },
];

function tookOf({ attempts, endedAtMs }: JobRunInfo, nowMs: number): string {
  const startedAtMs = attempts.find((one) => one.startedAtMs > 0)?.startedAtMs;
  return startedAtMs === undefined ? "-" : formatDuration(Math.max(0, (endedAtMs || nowMs) - startedAtMs));
}

export const runColumns = (nowMs: number): Column<JobRunInfo>[] => [
  { title: "RUN", cell: (run) => String(run.number), right: true },
  { title: "STATE", cell: (run) => run.state },
  { title: "EXIT", cell: (run) => String(run.exitCode ?? "-"), right: true },
  { title: "ATTEMPTS", cell: (run) => String(run.attempts.length), right: true },
  { title: "CAUSE", cell: (run) => run.cause },
  { title: "REVISION", cell: (run) => String(run.revision), right: true },
  { title: "NODE", cell: (run) => dash(run.attempts.at(-1)?.node ?? "") },
  { title: "BEGAN", cell: (run) => ago(run, nowMs), right: true },
  { title: "TOOK", cell: (run) => tookOf(run, nowMs), right: true },
  { title: "MESSAGE", cell: (run) => run.message },
];

export function jobSummary(info: JobInfo, nowMs: number): (readonly [string, string])[] {
  const { after = [], overlap, retries = 0, template, timeoutSeconds = 0 } = info.spec ?? {};
  const next = timeOrNull(info.nextRunAtMs);
  return [
    ["Name", info.name],
    ["State", info.message === "" ? info.state : `${info.state}: ${info.message}`],
    ["Schedule", whenOf(info)],
    ["Next run", `${nextOf(info, nowMs)}${next === null ? "" : `, at ${next}`}`],
    ...(info.skipped === "" ? [] : [["Skipped", `its last time, because ${info.skipped}`] as const]),
    ["Overlap", overlap === undefined ? "-" : overlapWord(overlap)],
    ["After", dash(after.map(({ condition, name }) => `${name} ${conditionWord(condition)}`).join(", "))],
    ["Retries", String(retries)],
    ["Time limit", durationText(timeoutSeconds * 1_000) ?? "none"],
    ["Revision", `${info.revision}, which has ${info.succeeded ? "" : "not "}succeeded`],
    ["Image", `${template?.image ?? ""} (${template?.imageDigest ?? ""})`],
    ["Created", `${formatAge(nowMs - info.createdAtMs)} ago`],
  ];
}
