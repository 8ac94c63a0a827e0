/** Decides who may see and replace an image. An image that holds a container's files belongs to its project. */

import { GodwitError } from "../../../shared/error.ts";
import { snapshotOfImage } from "../../../proto/contract/snapshots.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { ImageRecord } from "../view/image.ts";
import { demand, may } from "./scope.ts";

/** Earlier versions gave no project to these images, although they have a container's files. */
const OF_CONTAINER = /^(snapshot\/|clone\/|restored\/|sha256:)/;

export const isShared = ({ name, project }: ImageRecord): boolean =>
  project === undefined && !OF_CONTAINER.test(name);

export const seesImage = (image: ImageRecord): boolean => isShared(image) || may("view", image.project);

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
