/** The events of images. */

import { event, type Events } from "../event.ts";

export const events: Events = {
  imageAdded: ({ image }) => event("image.added", image?.name ?? "", image?.digest),
  imageRemoved: ({ name }) => event("image.removed", name),
};
