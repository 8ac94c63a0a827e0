/** Exports a container's files at a path where a volume is about to be mounted. */

import { targetOf } from "../../proto/contract/secrets.ts";
import { hasRootVolume } from "../../proto/contract/volumes.ts";
import { GodwitError } from "../../shared/error.ts";
import { isGuest } from "../model/guest.ts";
import { folderInside } from "../native/read-inside.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import { carryConfig } from "../runtime/container/carried-configs.ts";
import { containerPaths } from "../runtime/container/paths.ts";
import { prepareOverlay } from "../runtime/container/rootfs.ts";
import type { RuntimeHost } from "../runtime/runtime-host.ts";
import { tarOfFolder } from "../volumes/volume-tar.ts";
import { type Committable, inLayerPieces, type LayerPieces } from "./committed-layer.ts";

/** See ExportPathRequest. `scratch` names a folder that does not exist yet. */
export async function* exportPath(
  { config, images }: Pick<RuntimeHost, "config" | "images">,
  { record: { containerId, image, spec, status }, upper }: Committable,
  path: string,
  scratch: string,
  signal: AbortSignal,
): LayerPieces {
  const index = spec.secrets.findIndex((one) => one.config && one.bound && targetOf(one) === path);
  if (index >= 0) {
    const bytes = carryConfig(containerPaths(config, containerId), String(index));
    if (bytes === undefined) throw new GodwitError("not-found", `${spec.name} has no file at ${path} now`);
    return yield* inLayerPieces([bytes]);
  }
  if (isGuest(spec) || hasRootVolume(spec))
    throw new GodwitError("refused", `${spec.name} is a system container, or has its files in a volume`);
  if (status.kind !== "stopped") throw new GodwitError("refused", `${spec.name} is not stopped`);
  try {
    const lower = [upper, ...(await images.ensure(image, signal)).lowerDirs];
    const target = `${scratch}/root`;
    (
      await prepareOverlay({
        lower,
        upper: `${scratch}/upper`,
        work: `${scratch}/work`,
        target,
        allowsSetuid: false,
      })
    )();
    using folder = folderInside(target, path);
    // If the container has no such folder, export the overlay's empty upper folder instead.
    yield* inLayerPieces(
      tarOfFolder(folder?.path.replace("self", String(process.pid)) ?? `${scratch}/upper`, signal),
    );
  } finally {
    await unmountAndRemove(scratch);
  }
}
