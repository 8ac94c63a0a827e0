/** Follows the cluster's events, newest first. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useState } from "preact/hooks";

import { harmless } from "../../../shared/text/harmless.ts";
import type { Event, EventGap } from "../../../proto/gen/godwit/v1/api.ts";
import { useVisit } from "./hooks.ts";
import { count, table } from "./widgets.ts";

const KEPT = 200;
const PAST_MS = 24 * 3_600_000;
const SHOW_EVERY_MS = 300;
const AGAIN_MS = 2_000;

/** The event's own message has its time in UTC, unlike the rest of the page. */
function gapNote({ events, fromMs }: EventGap, untilMs: number, subject: string): ComponentChildren {
  const [from, until] = [fromMs, untilMs].map((ms) => new Date(ms).toLocaleString());
  const span = fromMs === 0 ? `before ${until}` : `between ${from} and ${until}`;
  const whose = subject === "cluster" ? "the cluster and its hosts" : `project ${harmless(subject)}`;
  return [
    h("strong", null, "Gap: "),
    events === undefined
      ? `events ${span} may be missing.`
      : `${count(events, "event")} of ${whose} ${span} had to make room for newer ones.`,
  ];
}

export function Events(): ComponentChildren {
  const { connection } = useVisit();
  const [events, setEvents] = useState<readonly Event[]>([]);
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    let newest: readonly Event[] = [];
    let again: ReturnType<typeof setTimeout> | undefined;
    const stream = connection.stream(
      "events",
      { follow: true, sinceMs: Date.now() - PAST_MS, last: KEPT },
      (event) => (newest = [event, ...newest.slice(0, KEPT - 1)]),
      () => (again = setTimeout(() => setAttempt(attempt + 1), AGAIN_MS)),
    );
    const showing = setInterval(() => newest.length > 0 && setEvents(newest), SHOW_EVERY_MS);
    return () => {
      clearInterval(showing);
      clearTimeout(again);
      stream.cancel();
    };
  }, [attempt]);
  const rows = events.map(({ atMs, by, gap, kind, message, subject }) =>
    gap === undefined
      ? [new Date(atMs).toLocaleTimeString(), ...[kind, subject, message, by ?? ""].map(harmless)]
      : { note: gapNote(gap, atMs, subject) },
  );
  return h(
    "section",
    null,
    h("h2", null, events.length < KEPT ? "Events of the last day" : `The last ${KEPT} events`),
    h("div", { class: "card events" }, table("Events", ["Time", "Kind", "Subject", "Message", "By"], rows)),
  );
}
