/** Creates a container with its image and its volumes, or a single volume, from a backup. It replaces nothing that exists. */

import { GodwitError } from "../../../shared/error.ts";
import { volumeInBackupName } from "../../../proto/contract/backups.ts";
import { mountsOfCopy, specOfCopy } from "../../../proto/contract/spec-copy.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { RestoreBackupRequest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Image, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { addImageTo } from "../access/images.ts";
import { demand } from "../access/scope.ts";
import { importImage } from "../image/import.ts";
import type { Copying } from "../service/snapshots.ts";
import { referencedLayers } from "../view/image.ts";
import { FILES, IMAGE, volumePart } from "./catalog.ts";
import type { BackupReader } from "./parts.ts";
import { withoutUnlimited } from "../../../scheduler/mod.ts";

/**
 * Makes one image of the backup's image and the container's files. Afterwards, it deletes the layers that no image of
 * the cluster has.
 * @param use may add the image to the cluster
 */
export async function withImageOf(
  { scheduler, settings }: Pick<Copying, "scheduler" | "settings">,
  reader: BackupReader,
  name: string,
  use: (image: Image) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const header = { name, config: undefined };
  const stored = new Set<string>();
  const noted = (next: (image: Image) => Promise<unknown>) => async (image: Image) => {
    for (const { object } of image.layers) stored.add(object);
    await next(image);
  };
  const addFiles = (base: Image) =>
    importImage(settings, { ...header, format: "tar", base }, reader.part(FILES), noted(use), signal);
  try {
    await importImage(settings, { ...header, format: "oci" }, reader.part(IMAGE), noted(addFiles), signal);
  } finally {
    // Layers that stay now are deleted at the API's next start.
    await scheduler
      .confirm()
      .then(() => settings.ledger.collect([...stored], () => referencedLayers(scheduler.state())))
      .catch(() => undefined);
  }
}

/** Numbers the name if another image has it: the image of an earlier restore may be the last copy of its files. */
export async function addRestoredImage(
  scheduler: Copying["scheduler"],
  project: string | undefined,
  made: Image,
): Promise<{ name: string; isNew: boolean }> {
  const { images } = scheduler.state();
  const fits = (known = images[name]): boolean =>
    known === undefined || (known.digest === made.digest && known.project === project);
  let { name } = made;
  for (let number = 2; !fits(); number += 1) name = `${made.name}:${number}`;
  const isNew = images[name] === undefined;
  if (isNew) await addImageTo(scheduler, project, { ...made, name });
  return { name, isNew };
}

/** Returns the shared volumes that exist already. Another container's restore may have brought them back. */
export const sharedAndPresent = (
  { scheduler }: Pick<Copying, "scheduler">,
  mounts: readonly VolumeMount[],
): VolumeMount[] =>
  mounts.filter(({ name, shared }) => shared && scheduler.state().volumes[name]?.importing === false);

export const keptWords = (kept: readonly VolumeMount[]): string[] =>
  kept.map(
    ({ name }) =>
      `the shared volume ${name} exists, so it keeps its files and does not get those of the backup`,
  );

const volumeExists = (name: string): GodwitError =>
  new GodwitError("exists", `there is a volume named ${name} already: remove it, or use --name`);

/** Returns notices about what was not restored. */
export async function restoreBackup(
  { scheduler, settings, volumes }: Copying,
  reader: BackupReader,
  request: RestoreBackupRequest,
  signal: AbortSignal,
): Promise<string[]> {
  const saved = await reader.spec();
  const project = projectOfSpec(saved);
  demand(project, "run");
  if (volumeInBackupName(saved.name) !== undefined) {
    for (const mount of saved.volumes) {
      const { copies, fileSystem, sizeBytes } = mount;
      const name = request.name || mount.name;
      if (Object.hasOwn(scheduler.state().volumes, name)) throw volumeExists(name);
      const wanted = { name, sizeBytes, copies, fileSystem, node: request.node, project: saved.project };
      await volumes.refill(wanted, reader.part(volumePart(mount)), signal);
    }
    return [];
  }
  const name = request.name || saved.name;
  const mounts = name === saved.name ? saved.volumes : mountsOfCopy(saved.volumes, name);
  const state = scheduler.state();
  if (Object.values(state.containers).some(({ spec }) => spec?.name === name))
    throw new GodwitError("exists", `there is a container named ${name} already: remove it, or use --name`);
  const kept = name === saved.name ? sharedAndPresent({ scheduler }, mounts) : [];
  const taken = mounts.find(
    (mount) => isVolume(mount) && !kept.includes(mount) && Object.hasOwn(state.volumes, mount.name),
  );
  if (taken !== undefined) throw volumeExists(taken.name);

  async function create(made: Image): Promise<void> {
    const { isNew, name: image } = await addRestoredImage(scheduler, project, made);
    try {
      const spec = {
        ...specOfCopy(withoutUnlimited(state, saved), name, request.node),
        image,
        volumes: mounts,
      };
      const parts = saved.volumes.map(volumePart);
      await volumes.fillFor(
        spec,
        (at) => (kept.some((one) => one === mounts[at]) ? undefined : reader.part(parts[at] ?? "")),
        signal,
        async () => {
          await scheduler.containers.create(spec);
        },
      );
    } catch (error) {
      // If the container was created after all, the scheduler refuses this.
      if (isNew) await scheduler.images.remove(image).catch(() => undefined);
      throw error;
    }
  }
  await withImageOf({ scheduler, settings }, reader, `restored/${name}`, create, signal);
  return keptWords(kept);
}
