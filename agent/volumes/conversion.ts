/** Converts a host's copy of a volume to another file system. */

import type { FileSystem } from "../../proto/contract/volumes.ts";
import { whileRoom } from "../../shared/files/disk-room.ts";
import type { QuotaDisk } from "../disks/quota-disk.ts";
import { VolumeFiles } from "./volume-files.ts";

interface Copy {
  readonly disk: QuotaDisk;
  readonly files: VolumeFiles;
  readonly folder: string;
  readonly sizeBytes: number;
}

const NO_ROOM = "the host's disk has no room for a second copy of the volume";

/**
 * Sends the snapshots and live files to a second file system as if it were another host, so the snapshots keep sharing
 * blocks and still serve as bases for updating other hosts' copies. On failure nothing has changed; on success the disk
 * is left unmounted. Nothing else may be using the files.
 */
export async function convertCopy(
  { disk, files, folder, sizeBytes }: Copy,
  fileSystem: FileSystem,
  signal: AbortSignal,
): Promise<void> {
  await disk.replace(sizeBytes, fileSystem, signal, async (top) => {
    const others = new VolumeFiles(top, folder);
    using opened = new DisposableStack();
    opened.defer(() => others.close());
    await others.recover();
    const present = files.hasLive ? await files.take("move") : undefined;
    try {
      let parent: string | undefined;
      for (const snapshot of files.snapshots()) {
        await using stream = files.send(snapshot, parent, signal);
        await others.receive(snapshot, whileRoom(stream, folder, NO_ROOM, others), signal);
        parent = snapshot;
      }
      if (present === undefined) return;
      await others.revertTo(present);
      others.setTopModified(BigInt(files.topModifiedNs(present)));
      await others.drop(present);
    } finally {
      if (present !== undefined) await files.drop(present);
    }
  });
}
