/** Makes the gap event, which marks missing events. It is the only one that no command causes. */

import type { Event, EventGap } from "../../proto/gen/godwit/v1/api.ts";
import { event } from "../operations/event.ts";

export function gapEvent(gap: EventGap, project?: string): Omit<Event, "atMs" | "sequence"> {
  const since = gap.fromMs === 0 ? "before this" : `since ${new Date(gap.fromMs).toISOString()}`;
  if (gap.events === undefined)
    return { ...event("events.gap", "all", `events ${since} may be missing`), gap };
  const whose = project === undefined ? "the cluster and its hosts" : `project ${project}`;
  const message = `${gap.events} events of ${whose} ${since} were dropped to make room for newer ones`;
  return { ...event("events.gap", project ?? "cluster", message), project, gap };
}
