/** Decides to which project a pulled image belongs, and under which name it is stored. Pure. */

import { isSameImage } from "../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT, hasRight, mayRunImagesOf, projectsWith } from "../../proto/contract/rights.ts";
import type { Grant } from "../../proto/gen/godwit/v1/access.ts";
import type { ImageInfo } from "../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../shared/error.ts";

export interface PullWish {
  readonly project?: string | undefined;
  /** All projects may use the image. */
  readonly shared?: boolean | undefined;
  /** `run` or `apply` pulls the image for its project. Such a pull changes nothing for other projects. */
  readonly isImplied?: boolean;
}

interface Destination {
  /** Undefined means shared. */
  readonly project: string | undefined;
  readonly storedName: string;
}

export const onlyOf = (projects: readonly string[]): string | undefined =>
  projects.length === 1 ? projects[0] : undefined;

/** Says where an import puts an image, if its header has this name and this project. */
export function destinationOf(
  grants: readonly Grant[],
  name: string,
  given: string | undefined,
): Destination {
  const mayShare = hasRight(grants, "run");
  const project = given || (mayShare ? undefined : (onlyOf(projectsWith(grants, "run")) ?? DEFAULT_PROJECT));
  return { project, storedName: mayShare || name.startsWith(`${project}/`) ? name : `${project}/${name}` };
}

/** Leaves out the images of other projects that the caller only sees. The project needs its own in their place. */
export const usableImages = (
  images: readonly ImageInfo[],
  grants: readonly Grant[],
  project = "",
): ImageInfo[] =>
  images.filter((one) => one.project === undefined || mayRunImagesOf(grants, one.project, project));

/** Among the spellings of a name, the most recently imported image wins. */
const latestCalled = (images: readonly ImageInfo[], name: string): ImageInfo | undefined =>
  images.filter((one) => isSameImage(one.name, name)).sort((a, b) => b.importedAtMs - a.importedAtMs)[0];

/** Whether the image has a name that its project's members can take. */
const isInOwnNames = ({ name, project }: ImageInfo): boolean =>
  project !== undefined && name.startsWith(`${project}/`);

/** Whether the image is a project's own version of `name`, which hides any other there. */
const isCopyOf = (image: ImageInfo, name: string): boolean =>
  isInOwnNames(image) && isSameImage(image.name.slice(`${image.project}/`.length), name);

/** Those who may run things everywhere get the plain name, unless another project's image has it. */
function forOperator(images: readonly ImageInfo[], name: string, wish: PullWish): Destination {
  const project = wish.project || DEFAULT_PROJECT;
  const own = { project, storedName: `${project}/${name}` };
  if (images.some((one) => one.project === project && isCopyOf(one, name))) return own;
  const holder = images.find((one) => one.name === name) ?? latestCalled(images, name);
  if (holder === undefined || holder.project === project) return { project, storedName: name };
  if (wish.isImplied) return own;
  if (wish.project) return holder.project === undefined ? { project, storedName: name } : own;
  // Otherwise a member could take the name of a private image, and wait for an operator to renew it.
  if (isInOwnNames(holder))
    throw new GodwitError(
      "exists",
      `the image ${holder.name} belongs to the project ${holder.project}; say with --project whose image this is`,
    );
  return { project: holder.project, storedName: name };
}

/**
 * Returns where a pull puts its image. One that names no project renews the image of that name for those who have it.
 * `former` is the image that it would replace, if the name already resolves to that, so that only its content could change.
 */
export function placeOfPull(
  images: readonly ImageInfo[],
  grants: readonly Grant[],
  name: string,
  wish: PullWish,
): Destination & { readonly former: ImageInfo | undefined; readonly notices: readonly string[] } {
  const isOperator = hasRight(grants, "run");
  const { project, storedName } = wish.shared
    ? { project: undefined, storedName: name }
    : isOperator
      ? forOperator(images, name, wish)
      : destinationOf(grants, name, wish.project);
  // The cluster would refuse the import anyway, but only after the whole download.
  if (!hasRight(grants, "run", project)) {
    const where = project === undefined ? "for the whole cluster" : `in the project ${project}`;
    throw new GodwitError("denied", `your name lacks the right "run" ${where}`);
  }
  const latest = latestCalled(
    images.filter((one) => one.project === project),
    storedName,
  );
  const copies = images.filter((one) => one.project !== project && isCopyOf(one, name));
  const notices = (isOperator && !wish.project && !wish.isImplied ? copies : []).map(
    (one) => `the project ${one.project} keeps its own ${one.name}; --project ${one.project} renews that`,
  );
  return { project, storedName, former: latest?.name === storedName ? latest : undefined, notices };
}
