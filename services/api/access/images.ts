/** Decides who may see and replace an image. An image that holds a container's files belongs to its project. */

import { GodwitError } from "../../../shared/error.ts";
import { imageCalled, isImageOfContainer } from "../../../proto/contract/image-name.ts";
import { mayRunImagesOf } from "../../../proto/contract/rights.ts";
import { snapshotOfImage } from "../../../proto/contract/snapshots.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { DeepReadonlyState, Scheduler } from "../../../scheduler/mod.ts";
import type { ImageRecord } from "../view/image.ts";
import { demand, may, presentScope } from "./scope.ts";

/** An image of a container's files may be stored without a project, and is not shared even then. */
export const isShared = ({ name, project }: ImageRecord): boolean =>
  project === undefined && !isImageOfContainer(name);

export const seesImage = (image: ImageRecord): boolean => isShared(image) || may("view", image.project);

/** Whether the caller may start a container of this project from the image. */
export const mayRunImage = (image: ImageRecord, project: string): boolean =>
  isShared(image) || mayRunImagesOf(presentScope().grants, image.project, project);

/**
 * Returns the name under which the cluster has the image, or the given one if the caller sees no such image.
 * @param counts says which images are candidates
 */
export function storedImageName(
  { images }: Pick<DeepReadonlyState, "images">,
  given: string,
  projects: readonly string[],
  counts = seesImage,
): string {
  // Most calls give the exact name, which needs no search.
  const own = projects.find((project) => images[`${project}/${given}`]?.project === project);
  if (own !== undefined) return `${own}/${given}`;
  const exact = Object.hasOwn(images, given) ? images[given] : undefined;
  if (exact !== undefined && counts(exact)) return given;
  return imageCalled(Object.values(images).filter(counts), given, projects)?.name ?? given;
}

/** Like `storedImageName`, for a container of the project. An image that the caller only sees hides none that they may run. */
export const imageNameToRun = (
  state: Pick<DeepReadonlyState, "images">,
  given: string,
  project: string,
): string =>
  storedImageName(state, given, [project], (image) => seesImage(image) && mayRunImage(image, project));

/** Throws if the name stands for an image that the caller may not replace. */
export function checkImageName(scheduler: Pick<Scheduler, "state">, name: string): void {
  const known = scheduler.state().images[name];
  if (known === undefined) return;
  if (!seesImage(known)) throw new GodwitError("exists", `the name ${name} is taken: choose another`);
  if (snapshotOfImage(name) !== undefined)
    throw new GodwitError("exists", `${name} is a snapshot, which is never replaced: choose another name`);
  demand(known.project, undefined, `replacing the image ${name}`);
}

/** @param project undefined shares the image with all projects */
export async function addImageTo(
  scheduler: Scheduler,
  project: string | undefined,
  image: Image,
): Promise<void> {
  checkImageName(scheduler, image.name);
  await scheduler.images.add({ ...image, project });
}
