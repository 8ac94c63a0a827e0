/** Writes a container's image, files, volumes and settings to the backup repository. */

import { DURING_BACKUP } from "../../../proto/contract/snapshots.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { exportImage } from "../image/export.ts";
import { findCommittable } from "../service/commit.ts";
import type { Copying } from "../service/snapshots.ts";
import { fetchLayer } from "../session/layer.ts";
import { FILES, IMAGE, manifestOf, volumePart } from "./parts.ts";
import { MANIFEST, type Repository } from "./repository.ts";

/** Adds what it has written to `backup.bytes` as it goes. */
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
  async function* counted(pieces: AsyncIterable<Buffer | { data: Buffer }>): AsyncGenerator<Buffer> {
    for await (const piece of pieces) {
      const bytes = Buffer.isBuffer(piece) ? piece : piece.data;
      backup.bytes += bytes.length;
      yield bytes;
    }
  }
  const write = (part: string, pieces: AsyncIterable<Buffer | { data: Buffer }>): Promise<void> =>
    repository.write(backup, part, counted(pieces), signal);

  await repository.unlock(signal);
  await volumes.dropSnapshots(own, DURING_BACKUP);
  try {
    await write(FILES, fetchLayer(connection, node, { containerId, snapshot: DURING_BACKUP }));
    for (const mount of own)
      await write(volumePart(mount), volumes.export({ name: mount.name, snapshot: DURING_BACKUP }));
  } finally {
    await volumes.dropSnapshots(own, DURING_BACKUP).catch(() => undefined); // the next backup tries again
  }
  await write(IMAGE, exportImage(base, layers, signal));
  await repository.write(backup, MANIFEST, manifestOf({ ...spec, volumes: mounts }), signal);
}
