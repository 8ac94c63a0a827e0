/** The events of invitations. */

import { event, type Events } from "../event.ts";

export const events: Events = {
  hostInvited: ({ validSeconds }) => event("node.invited", "cluster", `valid for ${validSeconds} s`),
  hostAdmitted: ({ node }) => event("node.admitted", node, "it has used an invitation"),
};
