/** Events for operators as the planners make them, before they get a time and a number. */

import type { Event } from "../../proto/gen/godwit/v1/api.ts";

export type Happening = Pick<Event, "kind" | "subject" | "message" | "project" | "by">;

export const happening = (kind: string, subject: string, message = ""): Happening => ({
  kind,
  subject,
  message,
});
