/** Reads and writes the settings of containers in files. Pure. */

import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import type { KeyReader } from "../../proto/settings/key.ts";
import type { Fields } from "../../proto/settings/plain.ts";
import { fromKeys, toKeys } from "../../proto/settings/table.ts";

/** Reads the `container` section of a service's file. */
export const specFromFile = (map: KeyReader): ContainerSpec => {
  map.require("image", "the image that its containers are made from");
  return ContainerSpec.create(fromKeys(SETTINGS, map));
};
/** Returns the `container` section of a service's file, without what has its default value. */
export const containerFields = (spec: ContainerSpec): Fields => toKeys(SETTINGS, spec);
