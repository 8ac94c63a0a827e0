/** Creates a job with its image. Its runs are not in the backup, but a job that had succeeded does not run again. */

import { scheduleOf, withCronsDays } from "../../../proto/contract/schedule.ts";
import type { SavedJob } from "../../../proto/gen/godwit/v1/definitions.ts";
import { type Job, JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { sameValue } from "../../../scheduler/mod.ts";
import { plainTemplate, restoreTemplate, type Restoring } from "./restore-service.ts";
import type { StoredDefinitions } from "./store.ts";

export function isSameJob(present: Job, saved: SavedJob): boolean {
  const plain = (job: Job | SavedJob) =>
    JobSpec.fromPartial({
      ...job.spec,
      schedule: withCronsDays(scheduleOf(job)),
      template: plainTemplate(job.spec?.template),
    });
  return sameValue(plain(present), plain(saved));
}

export async function restoreJob(
  restoring: Restoring,
  saved: SavedJob,
  stored: StoredDefinitions,
): Promise<string[]> {
  await using undo = new AsyncDisposableStack();
  const template = await restoreTemplate(restoring, undo, saved, stored);
  const spec = JobSpec.fromPartial({ ...saved.spec, schedule: scheduleOf(saved), template });
  const [change] = await restoring.scheduler.jobs.apply([
    { spec, expectedVersion: 0, restored: saved.standing },
  ]);
  undo.move();
  return change?.runs === true ? ["it had not succeeded, and runs again"] : [];
}
