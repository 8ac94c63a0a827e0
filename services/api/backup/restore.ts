/** Creates a container, its image and its volumes from a backup. It replaces nothing that exists. */

import { GodwitError } from "../../../proto/contract/error.ts";
import { mountsOfCopy, specOfCopy } from "../../../proto/contract/spec-copy.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { RestoreBackupRequest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { addImageTo } from "../access/images.ts";
import { demand } from "../access/scope.ts";
import { importImage } from "../image/import.ts";
import type { Copying } from "../service/snapshots.ts";
import { referencedLayers } from "../view/image.ts";
import { FILES, IMAGE, readSpec, volumePart } from "./parts.ts";
import type { Repository } from "./repository.ts";

/** Makes one image of the backup's image and the container's files. */
async function importFiles(
  { scheduler, settings }: Pick<Copying, "scheduler" | "settings">,
  { name, project }: { name: string; project: string | undefined },
  read: (part: string) => AsyncIterable<Buffer>,
  signal: AbortSignal,
): Promise<void> {
  const header = { name, config: undefined };
  let stored: string[] = [];
  const addFiles = async (base: Image): Promise<void> => {
    stored = base.layers.map(({ object }) => object);
    await importImage(
      settings,
      { ...header, format: "tar", base },
      read(FILES),
      (image) => addImageTo(scheduler, project, image),
      signal,
    );
  };
  try {
    await importImage(settings, { ...header, format: "oci" }, read(IMAGE), addFiles, signal);
  } catch (error) {
    // Layers that stay now are deleted at the API's next start.
    await scheduler
      .confirm()
      .then(() => settings.ledger.collect(stored, () => referencedLayers(scheduler.state())))
      .catch(() => undefined);
    throw error;
  }
}

/** @param request names the backup by its id */
export async function restoreBackup(
  { scheduler, settings, volumes }: Copying,
  repository: Repository,
  request: RestoreBackupRequest,
  progress: { bytes: number },
  signal: AbortSignal,
): Promise<void> {
  const saved = await readSpec(repository, request.backup, signal);
  demand(projectOfSpec(saved), "run");
  const name = request.name || saved.name;
  const mounts = name === saved.name ? saved.volumes : mountsOfCopy(saved.volumes, name);
  const image = `restored/${name}`;
  const state = scheduler.state();
  if (Object.values(state.containers).some(({ spec }) => spec?.name === name))
    throw new GodwitError("exists", `there is a container named ${name} already: remove it, or use --name`);
  const taken = mounts.find((mount) => isVolume(mount) && Object.hasOwn(state.volumes, mount.name));
  if (taken !== undefined)
    throw new GodwitError(
      "exists",
      `there is a volume named ${taken.name} already: remove it, or use --name`,
    );
  async function* read(part: string): AsyncGenerator<Buffer> {
    for await (const bytes of repository.read(request.backup, part, signal)) {
      progress.bytes += bytes.length;
      yield bytes;
    }
  }

  await importFiles({ scheduler, settings }, { name: image, project: projectOfSpec(saved) }, read, signal);
  try {
    const spec = { ...specOfCopy(saved, name, request.node), image, volumes: mounts };
    const parts = saved.volumes.map(volumePart);
    await volumes.fillFor(
      spec,
      (at) => read(parts[at] ?? ""),
      signal,
      async () => {
        await scheduler.createContainer(spec);
      },
    );
  } catch (error) {
    // If the container was created after all, the scheduler refuses this.
    await scheduler.removeImage(image).catch(() => undefined);
    throw error;
  }
}
