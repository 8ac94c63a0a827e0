/**
 * Calculates the times of a job's schedule. It reads no clock. The result depends on this machine's table of time
 * zones, so the state machine must not use it: the leader writes the times into the log.
 */

import { Cron, CronPattern } from "croner";
import { messageOf } from "../../shared/error.ts";
import type { Job, JobSpec } from "../gen/godwit/v1/job.ts";

type Schedule = Pick<JobSpec, "schedule" | "timeZone">;

const WORDS = ["@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually"];
/** The cron library also accepts seconds and dates, which Godwit does not support. */
const FIVE_FIELDS = /^[\w*,/#-]+( +[\w*,/#-]+){3} +\+?[\w*,/#-]+$/;
const MAX_LENGTH = 256;
const MINUTE_MS = 60_000;

const startsWithStar = (field: string): boolean => field.startsWith("*");

/** Whether cron needs both the day and the weekday, while the library by itself, and so version 0.4, needs one of them. */
function needsBothDays([, , day = "*", , weekday = "*"]: readonly string[]): boolean {
  const hasPlainStar = [day, weekday].some((field) => /^\*(,|$)/.test(field));
  return [day, weekday].some(startsWithStar) && !hasPlainStar && !weekday.startsWith("+");
}

/** The number of values that each field has. */
const FIELD_SIZES = [60, 24, 31, 12, 7];

/**
 * Spells a schedule so that every version runs it on the days of Debian's cron. That may need a "+". Cron also takes
 * steps that are larger than their field, as in the usual line for a month's first Monday, and the library does not.
 */
export function withCronsDays(schedule: string): string {
  const given = schedule.split(/ +/);
  const fields = given.map((field, at) =>
    field.replaceAll(/(?<=\/)\d+/g, (step) => String(Math.min(Number(step), FIELD_SIZES[at] ?? Infinity))),
  );
  const spelt = (needsBothDays(fields) ? fields.with(4, `+${fields[4]}`) : fields).join(" ");
  return spelt === given.join(" ") ? schedule : spelt;
}

/** Rewrites a schedule of version 0.4 or earlier so that it has the same times by cron's rule. */
function keepingTimes({ schedule, timeZone }: Schedule): string {
  const fields = schedule.split(/ +/);
  if (fields.length < 5) return schedule;
  let [minute = "", hour = "", day = "", month = "", weekday = ""] = fields;
  if (needsBothDays(fields)) [day, weekday] = [day.replace(/^\*/, "1-31"), weekday.replace(/^\*/, "0-6")];
  // Any step used to count as a star when the clocks change.
  if (timeZone !== "" && ![minute, hour].some(startsWithStar))
    [minute, hour] = [minute.replace(/^0-59\//, "*/"), hour.replace(/^0-23\//, "*/")];
  const rewritten = [minute, hour, day, month, weekday].join(" ");
  return rewritten === fields.join(" ") ? schedule : rewritten;
}

/** Returns the schedule of a job, or of its backup, as cron's rule spells it. */
export const scheduleOf = ({ followsCron, spec }: Pick<Job, "followsCron" | "spec">): string =>
  spec === undefined ? "" : followsCron === true ? spec.schedule : keepingTimes(spec);

/**
 * When the clocks change, cron neither skips nor repeats a run unless its minute or hour begins with a star. The library
 * does that only for times without any step, so it gets them as lists.
 */
function withFixedTimes(schedule: string): string {
  const fields = schedule.split(/ +/);
  if (fields.length < 5 || fields.slice(0, 2).some(startsWithStar)) return schedule;
  const { hour, minute } = new CronPattern(schedule);
  const lists = [minute, hour].map((flags) => flags.flatMap((isSet, at) => (isSet ? at : [])).join());
  return [...lists, ...fields.slice(2)].join(" ");
}

/** Returns the first time after `afterMs`, or undefined if there is none. */
export function nextTime({ schedule, timeZone }: Schedule, afterMs: number): number | undefined {
  if (schedule === "") return undefined;
  // By default, a list or range of times would lose a run or get one more when the clocks change.
  const cron = new Cron(withFixedTimes(withCronsDays(schedule)), {
    timezone: timeZone || "UTC",
    fixedTimeRule: "no-wildcard",
  });
  return cron.nextRun(new Date(afterMs))?.getTime();
}

/** Returns the last time up to `nowMs`, given one that is not later. Bisection keeps this quick after a long outage. */
export function lastTime(schedule: Schedule, knownMs: number, nowMs: number): number {
  let last = knownMs;
  for (let limit = nowMs; limit - last >= MINUTE_MS;) {
    const middle = last + Math.floor((limit - last) / 2);
    const next = nextTime(schedule, middle) ?? Infinity;
    if (next <= limit) last = next;
    else limit = middle;
  }
  return last;
}

/** Says what is wrong with a schedule, or returns undefined. */
export function scheduleFault(schedule: string): string | undefined {
  const shown = JSON.stringify(schedule.slice(0, 60));
  if (schedule.length > MAX_LENGTH || !(WORDS.includes(schedule) || FIVE_FIELDS.test(schedule)))
    return `expected minute, hour, day, month and weekday such as "30 2 * * *", or a word such as @daily, found ${shown}`;
  try {
    return nextTime({ schedule, timeZone: "" }, 0) === undefined ? `${shown} never comes` : undefined;
  } catch (error) {
    return `${shown} is invalid: ${messageOf(error).replace(/^CronPattern: /, "")}`;
  }
}

/** Says what is wrong with a time zone, or returns undefined. */
export function timeZoneFault(timeZone: string): string | undefined {
  try {
    Intl.DateTimeFormat("en", { timeZone });
    return undefined;
  } catch {
    return `there is no time zone ${JSON.stringify(timeZone.slice(0, 60))}: use a name such as Europe/Berlin`;
  }
}
