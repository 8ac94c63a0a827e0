/** Shows everything that a host keeps as one list: files of containers, copies of volumes, and replaced files in volumes. */

import type { KeptCopy } from "../../../proto/gen/godwit/v1/kept.ts";
import { VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import { hide, withHidden } from "./hidden-copies.ts";
import type { VolumeHost } from "../../volumes/volume-host.ts";
import type { KeptCopies } from "./kept-service.ts";
import { dropSnapshot, keptSnapshots } from "../../volumes/user-snapshots.ts";
import type { KeptStore } from "./kept-store.ts";

/** A snapshot that is being sent cannot be deleted, and the API does not wait much longer. */
const DROP_WITHIN_MS = 8_000;

export function keptCopiesOf({
  config,
  kept,
  volumes,
}: Pick<VolumeHost, "config" | "volumes"> & { readonly kept: KeptStore }): KeptCopies {
  const snapshots = (): KeptCopy[] =>
    volumes.all
      .filter(({ isReady, order }) => isReady && order.role === VolumeRole.HOME)
      .flatMap((volume) => keptSnapshots(volume, volumes.kept.keepMs));
  const hiddenPath = `${config.dataDir}/hidden-copies`;
  const all = async (): Promise<KeptCopy[]> => {
    await volumes.lookAtKept();
    return [...kept.list(), ...volumes.kept.list(), ...snapshots()];
  };
  return {
    list: async () => withHidden(hiddenPath, await all()),
    hide: async (id) => hide(hiddenPath, await all(), id),
    remove: async (id) => {
      if (volumes.kept.has(id)) return await volumes.kept.remove(id);
      const found = snapshots().find((copy) => copy.id === id)?.volume;
      if (found === undefined) return await kept.remove(id);
      const volume = volumes.find({ id: found.id }, VolumeRole.HOME);
      await dropSnapshot(volume, found.snapshot, AbortSignal.timeout(DROP_WITHIN_MS));
    },
  };
}
