import { expect, test } from "vitest";
import { SavedJob } from "../../../../proto/gen/godwit/v1/definitions.ts";
import { Job } from "../../../../proto/gen/godwit/v1/job.ts";
import { isSameJob } from "./restore-job.ts";

test("a backup of an earlier version means the times that its schedule had then", () => {
  const at = (schedule: string, followsCron?: true) => ({ spec: { name: "j", schedule }, followsCron });
  const [rewritten, asWritten] = [
    Job.create(at("0 0 1-31/2 * 1", true)),
    Job.create(at("0 0 */2 * 1", true)),
  ];
  const matches = (saved: SavedJob) => [rewritten, asWritten].map((job) => isSameJob(job, saved));
  expect(matches(SavedJob.create(at("0 0 */2 * 1")))).toEqual([true, false]);
  expect(matches(SavedJob.create(at("0 0 */2 * 1", true)))).toEqual([false, true]);
});
