import { expect, test } from "vitest";
import { stringify } from "yaml";
import { JobChange } from "../../proto/gen/godwit/v1/job.ts";
import { jobChangeLines } from "./compare.ts";
import { jobFields, jobOf } from "./job.ts";
import { MapReader } from "./reader.ts";
import { TreeParser } from "../yaml/parser.ts";
import type { Mapping } from "../yaml/tree.ts";
import { Source } from "../yaml/source.ts";

function read(text: string) {
  const source = new Source("job.yaml", text);
  const [document] = new TreeParser().parse(source);
  const map = new MapReader(document?.tree as Mapping);
  const spec = jobOf(map, "report");
  map.finish();
  return { spec, problems: source.problems.map(({ message }) => message) };
}

test("a job is written as it was read", () => {
  const fields = {
    ...{ after: { db: "healthy", migrate: "succeeded" }, retries: 2, timeout: "90s", keepRuns: 3 },
    ...{ schedule: "30 2 * * *", timeZone: "Europe/Berlin", catchUp: "1h", overlap: "queue" },
    container: { image: "app", command: ["report"] },
  };
  const { problems, spec } = read(stringify(fields));
  expect([problems, jobFields(spec)]).toEqual([[], { name: "report", ...fields }]);
});

test("all mistakes in a job are reported", () => {
  const { problems } = read(
    "{schedule: 0 25 * * *, timeZone: Bonn, manual: true, after: {db: ready}, container: {image: a, restart: always}}",
  );
  expect(problems.map((one) => one.split(":")[0] ?? "").sort()).toEqual([
    "db",
    "manual",
    "restart",
    "schedule",
    "timeZone",
  ]);
});

test("the lines of a change say whether the job runs", () => {
  const [before, after] = ["a", "b"].map((image) => read(`container: {image: ${image}}`).spec);
  const change = JobChange.create({ name: "report", action: "update", runs: true, before, after });
  expect(jobChangeLines(change)).toEqual([
    "~ job report: changed, runs once",
    "    ~ container.image: a → b",
  ]);
  expect(jobChangeLines({ ...change, after: change.before })).toEqual([
    "~ job report: has not succeeded, runs again",
  ]);
});
