/** Creates a container, its image and its volumes from a backup. It replaces nothing that exists. */

import { GodwitError } from "../../../proto/contract/error.ts";
import { mountsOfCopy, specOfCopy } from "../../../proto/contract/spec-copy.ts";
import type { RestoreBackupRequest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { importImage } from "../image/import.ts";
import type { Copying } from "../service/snapshots.ts";
import { FILES, IMAGE, readSpec, volumePart } from "./parts.ts";
import type { Repository } from "./repository.ts";

/** @param request names the backup by its id */
export async function restoreBackup(
  { scheduler, settings, volumes }: Copying,
  repository: Repository,
  request: RestoreBackupRequest,
  progress: { bytes: number },
  signal: AbortSignal,
): Promise<void> {
  const saved = await readSpec(repository, request.backup, signal);
  const name = request.name || saved.name;
  const mounts = name === saved.name ? saved.volumes : mountsOfCopy(saved.volumes, name);
  const state = scheduler.state();
  if (Object.values(state.containers).some(({ spec }) => spec?.name === name))
    throw new GodwitError("exists", `there is a container named ${name} already: remove it, or use --name`);
  const taken = mounts.find((mount) => mount.folder === "" && Object.hasOwn(state.volumes, mount.name));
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

  const header = { name: `restored/${name}`, config: undefined };
  const record = (image: Image): Promise<void> => scheduler.addImage(image);
  const { image: base } = await importImage(
    settings,
    { ...header, format: "oci" },
    read(IMAGE),
    record,
    signal,
  );
  try {
    await importImage(settings, { ...header, format: "tar", base }, read(FILES), record, signal);
    const spec = { ...specOfCopy(saved, name, request.node), image: header.name, volumes: mounts };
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
    await scheduler.removeImage(header.name).catch(() => undefined);
    throw error;
  }
}
