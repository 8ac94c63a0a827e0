/** The events of applications. Their components have events of their own. */

import { event, type Events } from "../event.ts";

export const events: Events = {
  applicationSet: ({ down, expectedVersion, name, project }) => ({
    ...(down
      ? event("application.down", name)
      : event("application.applied", name, `version ${expectedVersion + 1}`)),
    project,
  }),
};
