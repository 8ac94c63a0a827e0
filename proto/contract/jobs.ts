/** Defines the limits of jobs, and the words for their settings. Pure. */

import { type JobSpec, Overlap } from "../gen/godwit/v1/job.ts";
import { derivedName } from "./full-names.ts";

/** The name of a run's container adds "-run" and up to seven digits, and must have at most 63 characters. */
export const MAX_JOB_NAME = 52;
export const MAX_RETRIES = 20;
export const MAX_KEPT_RUNS = 100;
export const DEFAULT_KEPT_RUNS = 10;

export const OVERLAPS = {
  skip: Overlap.SKIP,
  queue: Overlap.QUEUE,
  replace: Overlap.REPLACE,
  allow: Overlap.ALLOW,
} as const;

export const overlapWord = (overlap: Overlap): string =>
  Object.entries(OVERLAPS).find(([, one]) => one === overlap)?.[0] ?? "skip";

/** Whether each revision of the job runs once without being asked. */
export const runsOnApply = ({ manual, schedule }: Pick<JobSpec, "manual" | "schedule">): boolean =>
  !manual && schedule === "";

/** For example, run 7 of "report.shop" has the container "report-run7.shop". */
export const runContainerName = (job: string, run: number): string =>
  derivedName(job, `run${run % 10_000_000}`);
