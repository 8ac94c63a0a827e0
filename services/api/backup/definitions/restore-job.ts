/** Creates a job with its image and its volumes. Its runs are not in the backup, but a job that had succeeded does not run again. */

import { runContainerName } from "../../../../proto/contract/jobs.ts";
import { projectOfSpec } from "../../../../proto/contract/rights.ts";
import { scheduleOf, withCronsDays } from "../../../../proto/contract/schedule.ts";
import { isVolume } from "../../../../proto/contract/volumes.ts";
import type { SavedJob } from "../../../../proto/gen/godwit/v1/definitions.ts";
import { type Job, JobSpec } from "../../../../proto/gen/godwit/v1/job.ts";
import type { ContainerSpec, VolumeMount } from "../../../../proto/gen/godwit/v1/spec.ts";
import { sameValue } from "../../../../scheduler/mod.ts";
import { volumePart } from "../catalog.ts";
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

/**
 * Fills the job's missing volumes from their newest sound backups, so that no run finds them empty. They stay if the
 * job cannot be created. Returns what each begins with.
 */
async function restoreVolumes(
  restoring: Restoring,
  name: string,
  template: ContainerSpec,
): Promise<string[]> {
  const { backups, scheduler, signal, volumes } = restoring;
  const mounts: VolumeMount[] = [];
  const tars = new Map<number, () => AsyncIterable<Buffer>>();
  const notes: string[] = [];
  for (const mount of template.volumes) {
    if (!isVolume(mount) || Object.hasOwn(scheduler.state().volumes, mount.name)) {
      mounts.push(mount);
      continue;
    }
    const backup = backups.findLast(
      ({ damage, project, volumes: names }) =>
        damage === "" && project === projectOfSpec(template) && names.includes(mount.name),
    );
    if (backup === undefined) {
      notes.push(`its volume ${mount.name} has no backup`);
      continue;
    }
    const reader = restoring.open(backup);
    const { copies, fileSystem, sizeBytes } =
      (await reader.spec()).volumes.find((one) => one.name === mount.name) ?? mount;
    tars.set(mounts.push({ ...mount, copies, fileSystem, sizeBytes }) - 1, () =>
      reader.part(volumePart(mount)),
    );
    notes.push(`its volume ${mount.name} begins with the backup ${backup.id} of ${backup.container}`);
  }
  if (tars.size > 0)
    await volumes.fillFor(
      { ...template, name: runContainerName(name, 0), volumes: mounts },
      (at) => tars.get(at)?.(),
      signal,
      () => Promise.resolve(),
    );
  return notes;
}

export async function restoreJob(
  restoring: Restoring,
  saved: SavedJob,
  stored: StoredDefinitions,
): Promise<string[]> {
  await using undo = new AsyncDisposableStack();
  const template = await restoreTemplate(restoring, undo, saved, stored);
  const spec = JobSpec.fromPartial({ ...saved.spec, schedule: scheduleOf(saved), template });
  const notes = await restoreVolumes(restoring, spec.name, template);
  const [change] = await restoring.scheduler.jobs.apply([
    { spec, expectedVersion: 0, restored: saved.standing },
  ]);
  undo.move();
  return change?.runs === true ? [...notes, "it had not succeeded, and runs again"] : notes;
}
