/** Decides what the names of images in a Dockerfile stand for, and whether those images have changed. Pure. */

import { imageCalled, isSameImage } from "../../../proto/contract/image-name.ts";
import type { ImageInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { Build } from "../model.ts";

export interface Target {
  /** The name that the application's files use. */
  readonly name: string;
  /** The name under which the cluster stores the image. */
  readonly storedName: string;
  /** An image without a project is shared. */
  readonly project: string | undefined;
  readonly build: Build;
}

/** Finds the image that `name` refers to among the other images that this command builds. */
export const siblingCalled = <T extends Target>(all: readonly T[], name: string, of: Target): T | undefined =>
  all.find(
    (one) => one.name !== of.name && (isSameImage(one.name, name) || isSameImage(one.storedName, name)),
  );

/** Finds a base image in the cluster. It skips the target's own earlier build, which may have the same name as the base. */
export const baseCalled = (
  images: readonly ImageInfo[],
  name: string,
  { project, storedName }: Target,
): ImageInfo | undefined =>
  imageCalled(
    images.filter((one) => one.name !== storedName || one.build === undefined),
    name,
    project === undefined ? [] : [project],
  );

/** An image's digest leaves out its health check, ports, volumes, ONBUILD and SHELL, which an image on top of it inherits. */
export const versionOf = ({ build, digest, forBuildsDigest, pulledId }: ImageInfo): string =>
  [digest, build?.inputs ?? pulledId, forBuildsDigest].filter(Boolean).join(" ");

/** @param base If the build took this image from a registry, only a later pull or import counts as a change. */
export function hasBaseChanged(built: ImageInfo, name: string, base: ImageInfo): boolean {
  const used = built.build?.bases.find((one) => one.name === name);
  return used === undefined ? base.importedAtMs > built.importedAtMs : used.version !== versionOf(base);
}

/** Unlike Docker, buildah assumes no registry. */
export const withRegistry = (name: string): string =>
  /^(localhost|[^/]*[.:][^/]*)\//.test(name)
    ? name
    : `docker.io/${name.includes("/") ? "" : "library/"}${name}`;
