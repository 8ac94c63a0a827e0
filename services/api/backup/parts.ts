/** The parts of a backup, and the manifest that describes them. */

import { text } from "node:stream/consumers";
import { GodwitError } from "../../../proto/contract/error.ts";
import { BackupManifest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { MANIFEST, type Repository } from "./repository.ts";

const FORMAT_VERSION = 1;

/** The container's image, as `image export` writes it. */
export const IMAGE = "image.tar";
/** The container's changes to its image, as an OCI layer. */
export const FILES = "files.tar";
export const volumePart = ({ name }: VolumeMount): string => `volume-${name}.tar`;

export async function* manifestOf(spec: ContainerSpec): AsyncGenerator<Buffer> {
  yield Buffer.from(
    JSON.stringify(BackupManifest.toJSON({ formatVersion: FORMAT_VERSION, spec }), undefined, 2),
  );
}

export async function readSpec(
  repository: Repository,
  id: string,
  signal: AbortSignal,
): Promise<ContainerSpec> {
  const json: unknown = JSON.parse(await text(repository.read(id, MANIFEST, signal)));
  const { formatVersion, spec } = BackupManifest.fromJSON(json);
  if (formatVersion !== FORMAT_VERSION || spec === undefined)
    throw new GodwitError(
      "refused",
      `the backup ${id} has format ${formatVersion}, which needs a later Godwit`,
    );
  return spec;
}
