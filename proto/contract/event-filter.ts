/** Decides which events a listing or a hook gets. Pure. */

import type { Event, EventFilter } from "../gen/godwit/v1/api.ts";

/** A pattern is a kind, or its beginning followed by "*". Without patterns, every kind is wanted. */
export const isWanted = (patterns: readonly string[], kind: string): boolean =>
  patterns.length === 0 ||
  patterns.some((one) => (one.endsWith("*") ? kind.startsWith(one.slice(0, -1)) : kind === one));

/** The projects of the events in such a gap are unknown, so every caller sees the gap. */
export const isEverybodysGap = ({ gap }: Event): boolean => gap !== undefined && gap.events === undefined;

/** A gap passes any filter of kinds and subjects, because the missing events might have matched it. */
export function passes(filter: EventFilter | undefined, event: Event): boolean {
  if (filter === undefined || isEverybodysGap(event)) return true;
  const { kinds, project, subject } = filter;
  if (project !== "" && project !== event.project) return false;
  if (event.gap !== undefined) return true;
  const isSubject =
    subject === "" ||
    event.subject === subject ||
    event.subject === `${subject}.${event.project}` ||
    event.subject === `${event.project}/${subject}`;
  return isSubject && isWanted(kinds, event.kind);
}
