import { expect, test } from "vitest";
import { Condition, Overlap } from "../../../proto/gen/godwit/v1/job.ts";
import { kindOf } from "../file-kind.ts";
import { project } from "./testing/project.ts";

const job = (triggers: string): string => `jobs: {a: {image: a, triggers: ${triggers}}}`;

test.each([
  ["{manual: true}", { manual: true, schedule: "" }],
  ["{manual: true, schedule: ['0 3 * * *']}", { manual: false, schedule: "0 3 * * *", catchUpSeconds: 0 }],
  [
    "{schedule: [{cron: '@daily', timezone: Europe/Paris, concurrency: queue, missed_fires: skip}]}",
    { schedule: "@daily", timeZone: "Europe/Paris", overlap: Overlap.QUEUE, catchUpSeconds: 60 },
  ],
])("the triggers %s", (triggers, spec) => {
  expect(project(job(triggers))).toMatchObject({ mistakes: [], services: [], jobs: [{ spec }] });
  expect(kindOf({ name: "f", text: job(triggers), folder: undefined })).toBe("compose");
});

test.each([
  [job("{}"), '"manual" or "schedule"'],
  [job("{manual: false, schedule: ['@daily']}"), "cannot forbid"],
  [job("{schedule: ['@daily', '@hourly']}"), "one schedule"],
  [job("{schedule: ['61 * * * *']}"), "invalid"],
  [job("{schedule: [{timezone: UTC}]}"), "five fields"],
  [job("{schedule: [{cron: '@daily', timezone: Paris}]}"), "no time zone"],
  [`services: {a: {image: a}}\n${job("{manual: true}")}`, "a service too"],
  [`services: {b: {image: a, depends_on: [a]}}\n${job("{manual: true}")}`, "cannot wait"],
  ["services: {a: {image: a, triggers: {manual: true}}}", "does not know"],
])("%j is refused", (text, message) =>
  expect(project(text).mistakes).toEqual([expect.stringContaining(message)]),
);

test("jobs are extended, included, overridden and ordered as services are", () => {
  const first = `include: [more.yaml]
services: {db: {image: a}}
jobs:
  dump: {image: a, command: [one], environment: [A=1], depends_on: [db], triggers: {manual: true}}
  late: {extends: dump, command: [two]}
  off: {profiles: [x]}`;
  const { jobs, mistakes } = project([first, "jobs: {dump: {command: [three], environment: {B: 2}}}"], {
    files: { "more.yaml": job("{manual: true}") },
  });
  expect(mistakes).toEqual([]);
  const after = [{ name: "db", condition: Condition.STARTED }];
  expect(jobs.map(({ spec }) => spec)).toMatchObject([
    { name: "a" },
    { name: "dump", after, template: { command: ["three"], env: { A: "1", B: "2" } } },
    { name: "late", after, manual: true, template: { command: ["two"] } },
  ]);
});
