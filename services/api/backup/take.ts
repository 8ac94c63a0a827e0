/** Writes a container's image, files, volumes and settings, or a single volume, to the backup repository. */

import { createHash } from "node:crypto";
import { identityOf, identityOfVolume } from "../../../proto/contract/backups.ts";
import { DURING_BACKUP } from "../../../proto/contract/snapshots.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { exportImage } from "../image/export.ts";
import { findCommittable } from "../service/commit.ts";
import type { Copying } from "../service/snapshots.ts";
import { fetchLayer } from "../session/layer.ts";
import { FILES, IMAGE, MANIFEST, volumePart } from "./catalog.ts";
import { manifestOf } from "./parts.ts";
import type { Repository } from "./repository.ts";

/** Writes parts, adds their size to `backup.bytes` as it goes, and collects their sums. */
function writerOf(repository: Repository, backup: BackupInfo, signal: AbortSignal) {
  const sums: { [part: string]: string } = {};
  async function* counted(
    part: string,
    pieces: AsyncIterable<Buffer | { data: Buffer }>,
  ): AsyncGenerator<Buffer> {
    const hash = createHash("sha256");
    for await (const piece of pieces) {
      const bytes = Buffer.isBuffer(piece) ? piece : piece.data;
      backup.bytes += bytes.length;
      hash.update(bytes);
      yield bytes;
    }
    sums[part] = hash.digest("hex");
  }
  const write = (part: string, pieces: AsyncIterable<Buffer | { data: Buffer }>): Promise<void> =>
    repository.write(backup, part, counted(part, pieces), signal);
  return { sums, write };
}

/** Fills in the identity and the volumes of `backup`. */
export async function takeBackup(
  { connection, layers, scheduler, volumes }: Copying,
  repository: Repository,
  containerId: string,
  backup: BackupInfo,
  signal: AbortSignal,
): Promise<void> {
  const { base, node, spec } = findCommittable(scheduler, containerId);
  const mounts = volumes.mountsOf(containerId);
  const own = mounts.filter(isVolume);
  const identity = (): string => {
    const container = scheduler.state().containers[containerId];
    return container
      ? identityOf(
          container,
          own.map(({ name }) => volumes.find(name)),
        )
      : "";
  };
  backup.identity = identity();
  backup.volumes = own.map(({ name }) => name);
  backup.sharedVolumes = own.filter(({ shared }) => shared).map(({ name }) => name);
  const { sums, write } = writerOf(repository, backup, signal);

  await repository.unlock(signal);
  await volumes.dropSnapshots(own, DURING_BACKUP);
  try {
    await write(FILES, fetchLayer(connection, node, { containerId, snapshot: DURING_BACKUP }));
    for (const mount of own)
      await write(volumePart(mount), volumes.export({ name: mount.name, snapshot: DURING_BACKUP }));
  } finally {
    await volumes.dropSnapshots(own, DURING_BACKUP).catch(() => undefined); // the next backup tries again
  }
  // If the files were replaced meanwhile, the backup may have either version. A unique identity keeps it from expiring others.
  if (identity() !== backup.identity) backup.identity += `+${backup.id}`;
  await write(IMAGE, exportImage(base, layers, signal));
  await repository.write(backup, MANIFEST, manifestOf({ ...spec, volumes: mounts }, sums), signal);
}

/** Stores a snapshot of one volume. The manifest mounts it at the empty path, so that its files have their own paths. */
export async function takeVolumeBackup(
  { volumes }: Copying,
  repository: Repository,
  name: string,
  backup: BackupInfo,
  signal: AbortSignal,
): Promise<void> {
  const volume = volumes.find(name);
  const { copies, fileSystem, project, sizeBytes } = volume;
  backup.identity = identityOfVolume(volume);
  backup.volumes = [name];
  const { sums, write } = writerOf(repository, backup, signal);
  await repository.unlock(signal);
  await write(volumePart(volume), volumes.export({ name, snapshot: "" }));
  if (identityOfVolume(volumes.find(name)) !== backup.identity) backup.identity += `+${backup.id}`;
  const spec = ContainerSpec.create({
    name: backup.container,
    project,
    volumes: [{ name, sizeBytes, copies, fileSystem }],
  });
  await repository.write(backup, MANIFEST, manifestOf(spec, sums), signal);
}
