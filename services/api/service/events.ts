/** Lists and follows the events that the caller may see. */

import { isEverybodysGap, passes } from "../../../proto/contract/event-filter.ts";
import { Event, type EventsRequest } from "../../../proto/gen/godwit/v1/api.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { charge } from "../access/call-meter.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import { sight } from "../access/scope.ts";
import type { Calls } from "../calls.ts";

/** Sending this many events counts as one call against the project's rate. */
const EVENTS_A_CALL = { inBatches: 1_000, singly: 100 };

async function* listEvents(
  scheduler: Scheduler,
  { filter, follow, inBatches = false, last, sinceMs }: EventsRequest,
  signal: AbortSignal,
): AsyncGenerator<Event> {
  const sees = sight();
  const wanted = (event: Event): boolean =>
    (sees(event.project) || isEverybodysGap(event)) && passes(filter, event);
  for await (const events of scheduler.events({ sinceMs, follow, signal, wanted, last })) {
    charge(events.length / (inBatches ? EVENTS_A_CALL.inBatches : EVENTS_A_CALL.singly));
    if (inBatches) yield { ...Event.create(), batch: { events: [...events] } };
    else yield* events;
  }
}

export const eventHandlers = (calls: Calls, scheduler: Scheduler) =>
  ({
    events: [
      inProject("view"),
      calls.serverStream((request, signal) => listEvents(scheduler, request, signal)),
    ],
  }) satisfies Handlers;
