/** Reads when a job of a compose file runs. Pure. */

import { scheduleFault, timeZoneFault } from "../../../proto/contract/schedule.ts";
import { type JobSpec, Overlap } from "../../../proto/gen/godwit/v1/job.ts";
import type { Value } from "./section.ts";

/** A run that is later than this counts as missed. */
const LATE_SECONDS = 60;

function checked(value: Value, faultOf: (text: string) => string | undefined): string {
  const text = value.text() ?? "";
  const fault = text && faultOf(text);
  return fault ? (value.mistake(fault) ?? "") : text;
}

export function triggersOf(value: Value): Partial<JobSpec> {
  const triggers = value.section();
  const [manual, [first, second]] = [triggers.get("manual"), triggers.get("schedule").items()];
  if (!manual.isGiven && first === undefined) value.mistake('a job needs "manual" or "schedule" here');
  if (manual.flag() === false) manual.lose("Godwit cannot forbid that", "'godwit job run' runs it");
  second?.lose("a job has one schedule; add another job that extends this one", "only the first counts");
  if (first === undefined) return { manual: true };
  const long = first.tree?.kind === "map" ? first.section() : undefined;
  const cron = long?.get("cron") ?? first;
  if (!cron.text()) cron.mistake("expected five fields of cron");
  return {
    manual: false,
    schedule: checked(cron, scheduleFault),
    timeZone: long ? checked(long.get("timezone"), timeZoneFault) : "",
    overlap: long?.get("concurrency").choice({ forbid: Overlap.SKIP, queue: Overlap.QUEUE }) ?? Overlap.SKIP,
    catchUpSeconds: long?.get("missed_fires").choice({ one: 0, skip: LATE_SECONDS }) ?? 0,
  };
}
