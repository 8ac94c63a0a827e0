import { Cron } from "croner";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { JobSpec } from "../gen/godwit/v1/job.ts";
import { lastTime, nextTime, scheduleFault, scheduleOf, timeZoneFault, withCronsDays } from "./schedule.ts";

function timesAfter(schedule: string, timeZone: string, from: string, count: number): string[] {
  let atMs = Date.parse(from);
  return Array.from({ length: count }, () => {
    atMs = nextTime({ schedule, timeZone }, atMs) ?? NaN;
    return new Date(atMs).toISOString().slice(5, 16);
  });
}

test.each([
  [
    "a time that the clocks skip comes when they have changed",
    "30 2 * * *",
    "2027-03-27T12:00Z",
    ["03-28T01:00", "03-29T00:30"],
  ],
  [
    "a time that the clocks repeat comes once",
    "30 2 * * *",
    "2027-10-30T12:00Z",
    ["10-31T00:30", "11-01T01:30"],
  ],
  [
    "it does not come again for somebody who asks in between",
    "30 2 * * *",
    "2027-10-31T01:10Z",
    ["11-01T01:30"],
  ],
  [
    "a schedule for every hour goes on through the repeated hour",
    "30 * * * *",
    "2027-10-31T00:00Z",
    ["10-31T00:30", "10-31T01:30", "10-31T02:30"],
  ],
  [
    "a day and a weekday each count, as in cron",
    "0 12 13 * fri",
    "2027-01-09T00:00Z",
    ["01-13T11:00", "01-15T11:00"],
  ],
  [
    "a skipped time of a list comes too",
    "30 2,14 * * *",
    "2027-03-27T20:00Z",
    ["03-28T01:00", "03-28T12:30"],
  ],
  ["several skipped times come as one", "0,30 2 * * *", "2027-03-27T20:00Z", ["03-28T01:00", "03-29T00:00"]],
  ["repeated times of a list come once", "0,30 2 * * *", "2027-10-31T00:10Z", ["10-31T00:30", "11-01T01:00"]],
  ["a step loses its skipped times", "*/30 2 * * *", "2027-03-27T20:00Z", ["03-29T00:00"]],
  ["a step has its repeated times twice", "0 */2 * * *", "2027-10-30T23:00Z", ["10-31T00:00", "10-31T01:00"]],
  [
    "a range with a step has its skipped time",
    "30 0-23/2 * * *",
    "2027-03-28T00:00Z",
    ["03-28T01:00", "03-28T02:30"],
  ],
  [
    "a range with a step has its repeated time once",
    "30 0-23/2 * * *",
    "2027-10-31T00:00Z",
    ["10-31T00:30", "10-31T03:30"],
  ],
  ["a word is in the time zone too", "@daily", "2027-07-01T00:00Z", ["07-01T22:00"]],
])("%s", (_, schedule, from, times) => {
  expect(timesAfter(schedule, "Europe/Berlin", from, times.length)).toEqual(times);
});

const DAYS = {
  "*": () => true,
  "*,5": () => true,
  "*/1": () => true,
  "*/2": (n: number) => n % 2 === 1,
  "*/10,2": (n: number) => n % 10 === 1 || n === 2,
  "2,*/10": (n: number) => n % 10 === 1 || n === 2,
  "1-7": (n: number) => n <= 7,
};
const WEEKDAYS = {
  "*": () => true,
  "*/3": (n: number) => n % 3 === 0,
  "1,*/7": (n: number) => n <= 1,
  "5-7": (n: number) => n >= 5 || n === 0,
  mon: (n: number) => n === 1,
};

/** Versions up to 0.4 gave the text to the library as it is. */
const earlierTimes = (schedule: string, timeZone: string, from: string, count: number): string[] =>
  new Cron(schedule, { timezone: timeZone || "UTC", fixedTimeRule: "no-wildcard" })
    .nextRuns(count, new Date(from))
    .map((one) => one.toISOString().slice(5, 16));

test("a schedule runs on the days of Debian's cron, and can be spelled so that earlier versions agree", () => {
  const years = Array.from({ length: 999 }, (_, at) => new Date(Date.UTC(2027, 0, 1 + at)));
  for (const [day, isDay] of Object.entries(DAYS))
    for (const [weekday, isWeekday] of Object.entries(WEEKDAYS)) {
      const schedule = `0 0 ${day} * ${weekday}`;
      const needed = day.startsWith("*") || weekday.startsWith("*") ? 2 : 1;
      const ofCron = years
        .filter((one) => Number(isDay(one.getUTCDate())) + Number(isWeekday(one.getUTCDay())) >= needed)
        .slice(0, 10)
        .map((one) => one.toISOString().slice(5, 16));
      expect(timesAfter(schedule, "", "2026-12-31T12:00Z", 10), schedule).toEqual(ofCron);
      expect(earlierTimes(withCronsDays(schedule), "", "2026-12-31T12:00Z", 10), schedule).toEqual(ofCron);
    }
});

test("a schedule of an earlier version keeps its times", () => {
  const ofDays = Object.keys(DAYS).flatMap((day) =>
    [...Object.keys(WEEKDAYS), "+1", "*/2#1"].map((weekday) => `0 0 ${day} * ${weekday}`),
  );
  for (const schedule of [...ofDays, "30 0-23/2 * * *", "0-59/30 2 * * *", "@daily"]) {
    const spec = JobSpec.create({ schedule, timeZone: "Europe/Berlin" });
    const rewritten = scheduleOf({ spec });
    expect(scheduleFault(rewritten)).toBeUndefined();
    for (const from of ["2027-03-27T20:00Z", "2027-10-30T20:00Z"])
      expect(timesAfter(rewritten, spec.timeZone, from, 6), schedule).toEqual(
        earlierTimes(schedule, spec.timeZone, from, 6),
      );
  }
});

test("the last time after an outage is the one that stepping finds", () => {
  const schedule = fc.constantFrom("*/20 * * * *", "30 2 * * *", "0,1 0-4 * * *");
  fc.assert(
    fc.property(
      schedule,
      fc.constantFrom("2027-03-27T22:00Z", "2027-10-30T22:00Z"),
      fc.nat(6 * 3_600_000),
      (schedule, from, ms) => {
        const spec = { schedule, timeZone: "Europe/Berlin" };
        const first = nextTime(spec, Date.parse(from)) ?? NaN;
        let last = first;
        for (let next = first; next <= first + ms; next = nextTime(spec, next) ?? Infinity) last = next;
        expect(lastTime(spec, first, first + ms)).toBe(last);
      },
    ),
    { numRuns: 40 },
  );
});

test.each([
  "",
  "* * * *",
  "* * * * * *",
  "60 * * * *",
  "0 0 30 2 *",
  "@reboot",
  "2027-01-01T00:00:00",
  "? * * * *",
  "*/0 * * * *",
])("the schedule %j is refused", (schedule) =>
  expect(scheduleFault(schedule)).toContain(JSON.stringify(schedule)),
);

test.each([
  "@hourly",
  "@midnight",
  "@annually",
  "0 0 29 2 *",
  "*/15 9-17 * jan-jun MON-FRI",
  "0 0 L * *",
  "0 0 * * 7",
])("the schedule %j is accepted", (schedule) => expect(scheduleFault(schedule)).toBeUndefined());

test("a time zone must exist", () => {
  expect([timeZoneFault("Asia/Kolkata"), timeZoneFault("Berlin")]).toEqual([
    undefined,
    expect.stringContaining('"Berlin"'),
  ]);
});

test("a step may be larger than its field, as in the usual line for a month's first Monday", () => {
  expect(timesAfter("0 3 */100,1-7 * MON", "", "2027-01-10T00:00Z", 2)).toEqual([
    "02-01T03:00",
    "03-01T03:00",
  ]);
  expect(timesAfter("*/90 */30 * * *", "", "2027-01-10T00:00Z", 2)).toEqual(["01-11T00:00", "01-12T00:00"]);
});
