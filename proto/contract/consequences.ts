/** The kinds of consequences of a lost host, the most severe first. */

export const CONSEQUENCES = [
  ...["route-down", "service-down", "service-short", "job-held"],
  ...["needs-files", "needs-volume", "needs-room", "container-waits", "container-stopped"],
  ...["volume-away", "replica-away", "scheduler-silent"],
] as const;
export type ConsequenceKind = (typeof CONSEQUENCES)[number];
