/** Checks the specifications of containers and images. */

import { encoded } from "../../proto/encoded.ts";
import { isImageName, isImageDigest } from "../../proto/contract/image-name.ts";
import { ContainerSpec, Image } from "../../proto/gen/godwit/v1/spec.ts";
import { invalid, quoted } from "../../proto/settings/invalid.ts";
import { formatBytes } from "./quantity.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import { checkStopSignal } from "../../proto/settings/declared/lifecycle.ts";
import { checkFields } from "../../proto/settings/table.ts";

/** Largest encoded specification. It is part of a log entry, which must fit into a NATS message (1 MiB). */
const MAX_SPEC_BYTES = 256 * 1024;
const MAX_IMAGE_LAYERS = 256;

/**
 * Checks everything that can be checked without the cluster's state.
 * @throws GodwitError `invalid` with what is wrong
 */
export const checkSpec = (spec: ContainerSpec): void => {
  checkFields(SETTINGS, spec);
  const size = encoded(ContainerSpec, spec).length;
  if (size >= MAX_SPEC_BYTES)
    throw invalid(
      `the specification takes ${formatBytes(size)}; command, environment and labels may take at most ${formatBytes(MAX_SPEC_BYTES)} together`,
    );
};

export const checkImage = (image: Image): void => {
  if (!isImageName(image.name)) throw invalid(`${quoted(image.name)} is not a valid image name`);
  if (!isImageDigest(image.digest)) throw invalid(`${quoted(image.digest)} is not an image digest`);
  if (isImageDigest(image.name)) throw invalid("an image cannot have a digest as its name");
  checkStopSignal(image.config?.stopSignal ?? "");
  if (image.layers.length === 0) throw invalid(`the image ${image.name} has no layers`);
  if (image.layers.length > MAX_IMAGE_LAYERS)
    throw invalid(`the image ${image.name} has more than ${MAX_IMAGE_LAYERS} layers`);
  for (const layer of image.layers)
    if (!isImageDigest(layer.diffId) || layer.object === "")
      throw invalid(`the image ${image.name} has a layer without digest or object`);
  const size = Image.encode(image).finish().length;
  if (size >= MAX_SPEC_BYTES)
    throw invalid(
      `the description of the image ${image.name} takes ${formatBytes(size)}; its configuration and list of layers may take ${formatBytes(MAX_SPEC_BYTES)}`,
    );
};
