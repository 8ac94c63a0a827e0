/**
 * Calculates the times of a job's schedule. It reads no clock. The result depends on this machine's table of time
 * zones, so the state machine must not use it: the leader writes the times into the log.
 */

import { Cron } from "croner";
import { messageOf } from "../../shared/error.ts";
import type { JobSpec } from "../gen/godwit/v1/job.ts";

type Schedule = Pick<JobSpec, "schedule" | "timeZone">;

const WORDS = ["@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually"];
/** The cron library also accepts seconds and dates, which Godwit does not support. */
const FIVE_FIELDS = /^[\w*,/#-]+( +[\w*,/#-]+){3} +\+?[\w*,/#-]+$/;
const MAX_LENGTH = 256;
const MINUTE_MS = 60_000;

/** Returns the first time after `afterMs`, or undefined if there is none. */
export function nextTime({ schedule, timeZone }: Schedule, afterMs: number): number | undefined {
  if (schedule === "") return undefined;
  // By default, a list or range of times would lose a run or get one more when the clocks change.
  const cron = new Cron(schedule, { timezone: timeZone || "UTC", fixedTimeRule: "no-wildcard" });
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

/**
 * Says how cron reads the schedule, if that differs. cron needs both day and weekday if either begins with a star. Version
 * 0.3 ran on either, and the text does not tell which its author expects, so taking cron's rule would drop runs.
 */
export function scheduleNotice(schedule: string): string | undefined {
  const fields = schedule.split(/ +/);
  const [, , day = "*", , weekday = "*"] = fields;
  if ([day, weekday].includes("*") || weekday.startsWith("+")) return undefined;
  if (!day.startsWith("*") && !weekday.startsWith("*")) return undefined;
  const both = fields.with(4, `+${weekday}`).join(" ");
  const either = fields.with(2, day.replace(/^\*/, "1-31")).with(4, weekday.replace(/^\*/, "0-6")).join(" ");
  return `"${schedule}" runs when the day or the weekday matches, but cron needs both: write "${both}" for that, or "${either}" to keep it`;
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
