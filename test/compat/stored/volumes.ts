/** Describes what the agent of one source tree finds in a host's volumes and replicas. */

import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { portrait } from "../../../agent/runtime/layer/testing/tree.ts";
import { VolumeOrder, VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import { silent } from "../../../scheduler/testing/sample.ts";
import { importFrom } from "../tree.ts";

/**
 * A replica takes the place of its volume first, as it does when the volume's host is lost.
 * @param visit Is called with the folder of each volume's files, while that is mounted.
 */
export async function volumesOf(
  tree: string,
  folder: string,
  node: string,
  state: Cluster["state"],
  visit?: (name: string, files: string) => Promise<void>,
): Promise<object> {
  type Local = typeof import("../../../agent/volumes/local-volume.ts");
  type Snapshots = typeof import("../../../agent/volumes/user-snapshots.ts");
  const { LocalVolume } = await importFrom<Local>(tree, "agent/volumes/local-volume.ts");
  const { findSnapshot, listSnapshots } = await importFrom<Snapshots>(
    tree,
    "agent/volumes/user-snapshots.ts",
  );
  const found: { [name: string]: object } = {};
  const ids = await readdir(folder);
  for (const known of Object.values(state.volumes).filter(({ id }) => ids.includes(id))) {
    const { copies, fileSystem, id, name, sizeBytes } = known;
    const generation = known.generation + (known.node === node ? 0 : 1);
    const order = VolumeOrder.create({
      copies,
      fileSystem,
      generation,
      id,
      name,
      role: VolumeRole.HOME,
      sizeBytes,
    });
    // Earlier trees take the logger in place of the host.
    const done = (): Promise<void> => Promise.resolve();
    const host = { node, logger: silent, byId: () => undefined, giveBack: done, whileStill: done };
    const volume = new LocalVolume(join(folder, id), order, Object.assign(silent.child({}), host));
    const { notes } = volume;
    try {
      found[name] = await volume.change(() => ({
        notes,
        files: portrait(volume.files.live),
        snapshots: listSnapshots(volume).map((snapshot) => ({
          ...snapshot,
          files: portrait(volume.files.pathOf(findSnapshot(volume, snapshot.name))),
        })),
      }));
      await visit?.(name, volume.files.live);
    } finally {
      await volume.close();
    }
  }
  return found;
}
