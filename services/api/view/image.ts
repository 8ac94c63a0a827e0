/** Describes images as users see them, and lists the layers in use. Pure. */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import { isImageOfContainer } from "../../../proto/contract/image-name.ts";
import type { ImageInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";

export type ImageRecord = DeepReadonlyState["images"][string];

export function imageInfo(state: DeepReadonlyState, image: ImageRecord): ImageInfo {
  const { forBuilds } = image.config ?? {};
  return {
    name: image.name,
    digest: image.digest,
    sizeBytes: image.sizeBytes,
    layers: image.layers.length,
    importedAtMs: image.importedAtMs,
    usedBy: Object.values(state.containers).filter(
      (container) => container.spec?.imageDigest === image.digest,
    ).length,
    usedByServices: Object.values(state.services).filter(({ history }) =>
      history.some(({ template }) => template?.imageDigest === image.digest),
    ).length,
    notices: [],
    project: image.project,
    build: image.build && { inputs: image.build.inputs, bases: [...image.build.bases] },
    pulledId: image.pulledId,
    forBuildsDigest:
      forBuilds && bytesToHex(sha256(utf8ToBytes(JSON.stringify([forBuilds.triggers, forBuilds.shell])))),
    pulledLayers: image.pulledLayers && { digests: [...image.pulledLayers.digests] },
    diffIds: isImageOfContainer(image.name) ? [] : image.layers.map(({ diffId }) => diffId),
  };
}

/** Returns the store objects of all layers that some image contains. */
export function referencedLayers(state: DeepReadonlyState): Set<string> {
  return new Set(Object.values(state.images).flatMap((image) => image.layers.map((layer) => layer.object)));
}

/** The image store also has the listing of each volume's source, which is too large for the log. */
export const listingObject = (volumeId: string): string => `source-${volumeId}`;
