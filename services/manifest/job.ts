/** Reads a job from a file, and writes it as the fields of one. */

import { isFullName } from "../../proto/contract/full-names.ts";
import {
  MAX_JOB_NAME,
  MAX_KEPT_RUNS,
  MAX_RETRIES,
  OVERLAPS,
  overlapWord,
} from "../../proto/contract/jobs.ts";
import { scheduleFault, timeZoneFault } from "../../proto/contract/schedule.ts";
import { JobSpec, Overlap } from "../../proto/gen/godwit/v1/job.ts";
import { type ContainerSpec, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { containerFields, specFromFile } from "../settings/container.ts";
import { durationText, type Fields, unlessEmpty, unlessZero } from "../../proto/settings/plain.ts";
import { afterFields, afterOf } from "./after.ts";
import type { MapReader } from "./reader.ts";

function templateOf(map: MapReader): ContainerSpec {
  const spec = specFromFile(map);
  if (map.has("restart") && spec.restart !== RestartPolicy.NEVER)
    map.report("restart", 'restart: the container of a job is not restarted; give the job "retries"');
  return { ...spec, restart: RestartPolicy.NEVER };
}

function checkedText(
  map: MapReader,
  key: string,
  expected: string,
  faultOf: (text: string) => string | undefined,
): string {
  const text = map.text(key, expected);
  const fault = text === undefined ? undefined : faultOf(text);
  if (fault !== undefined) map.report(key, `${key}: ${fault}`);
  return text ?? "";
}

const seconds = (map: MapReader, key: string): number => Math.ceil((map.durationMs(key) ?? 0) / 1_000);

/** @param given the job's name, if the file has it as the key of this mapping */
export function jobOf(map: MapReader, given?: string): JobSpec {
  if (given === undefined) map.require("name", "what the job is called");
  map.require("container", "what its containers are made of");
  const name = given ?? map.text("name", "a name");
  if (name !== undefined && (!isFullName(name) || name.length > MAX_JOB_NAME))
    map.report(
      "name",
      `name: expected 1 to ${MAX_JOB_NAME} lower-case letters, digits and dashes, no dash at either end`,
    );
  const spec = JobSpec.fromPartial({
    name: name ?? "",
    after: afterOf(map),
    retries: map.count("retries", "how often a failed attempt is repeated", 0, MAX_RETRIES) ?? 0,
    timeoutSeconds: seconds(map, "timeout"),
    schedule: checkedText(map, "schedule", 'five fields of cron such as "30 2 * * *"', scheduleFault),
    timeZone: checkedText(map, "timeZone", "a time zone such as Europe/Berlin", timeZoneFault),
    catchUpSeconds: seconds(map, "catchUp"),
    overlap: map.choice("overlap", OVERLAPS) ?? Overlap.UNSPECIFIED,
    manual: map.flag("manual") ?? false,
    keepRuns: map.count("keepRuns", "how many ended runs are kept", 1, MAX_KEPT_RUNS) ?? 0,
    template: map.within("container", "a mapping with image, command, env, limits, …", templateOf),
  });
  for (const key of ["timeZone", "catchUp"])
    if (map.has(key) && !map.has("schedule")) map.report(key, `${key}: the job has no "schedule"`);
  if (spec.manual && map.has("schedule")) map.report("manual", "manual: a job with a schedule is not manual");
  return spec;
}

export const jobFields = (spec: JobSpec): Fields => ({
  name: spec.name,
  after: afterFields(spec.after),
  retries: unlessZero(spec.retries),
  timeout: durationText(spec.timeoutSeconds * 1_000),
  schedule: unlessEmpty(spec.schedule),
  timeZone: unlessEmpty(spec.timeZone),
  catchUp: durationText(spec.catchUpSeconds * 1_000),
  overlap: overlapWord(spec.overlap) === "skip" ? undefined : overlapWord(spec.overlap),
  manual: spec.manual || undefined,
  keepRuns: unlessZero(spec.keepRuns),
  container: spec.template && containerFields({ ...spec.template, restart: RestartPolicy.UNSPECIFIED }),
});
