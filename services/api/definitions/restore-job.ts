/** Creates a job with its image. Its runs are not in the backup, but a job that had succeeded does not run again. */

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { SavedJob } from "../../../proto/gen/godwit/v1/definitions.ts";
import { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { sameValue, withoutUnlimited } from "../../../scheduler/mod.ts";
import { demand } from "../access/scope.ts";
import { checkPrivileges } from "../access/specs.ts";
import { plainTemplate, restoreImage, type Restoring } from "./restore-service.ts";
import type { StoredDefinitions } from "./store.ts";

export function isSameJob(present: JobSpec, saved: SavedJob): boolean {
  const plain = (spec: JobSpec | undefined) =>
    JobSpec.fromPartial({ ...spec, template: plainTemplate(spec?.template) });
  return sameValue(plain(present), plain(saved.spec));
}

export async function restoreJob(
  restoring: Restoring,
  saved: SavedJob,
  stored: StoredDefinitions,
): Promise<string[]> {
  const former = withoutUnlimited(
    restoring.scheduler.state(),
    saved.spec?.template ?? ContainerSpec.create(),
  );
  demand(former.project || DEFAULT_PROJECT, "run");
  checkPrivileges(former, undefined);
  await using undo = new AsyncDisposableStack();
  const image = await restoreImage(restoring, undo, saved, stored);
  // The template has all that it took from its image, so a health check that is missing now was not wanted.
  const template = { ...former, image, imageDigest: "", noHealthcheck: former.health === undefined };
  const spec = JobSpec.fromPartial({ ...saved.spec, template });
  const [change] = await restoring.scheduler.jobs.apply([
    { spec, expectedVersion: 0, restored: saved.standing },
  ]);
  undo.move();
  return change?.runs === true ? ["it had not succeeded, and runs again"] : [];
}
