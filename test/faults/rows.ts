/** The fault matrix: which fault happens at which point of a move, and how the move may end then. Pure. */

import { type Point, POINTS, type When } from "./points.ts";
import { DAMAGES } from "./stream-damage.ts";
import { POWER_ROWS, type PowerRow, powerRowName } from "./power-rows.ts";
import { SLEEP_ROWS, type SleepRow, sleepRowName } from "./sleep-rows.ts";

/** Each fault is caused while the process on the point's side is stopped there. */
export const POINT_FAULTS = [
  "kill agent",
  "pause agent",
  "kill peer's agent",
  "pause peer's agent",
  "kill criu",
  "pause criu",
  "kill scheduler",
  "pause scheduler",
  "kill nats",
  "pause nats",
  "cut source|target",
  "cut source|scheduler",
  "cut target|scheduler",
  "silence source",
  "silence target",
  "cancel",
] as const;
export type PointFault = (typeof POINT_FAULTS)[number];

/** A link that is cut loses its packets. One that is refused or reset says so. */
export const DIRECT_FAULTS = [
  "direct link: no fault",
  "direct link: refused",
  "direct link: cut from the start",
  "direct link: cut during the copy",
  "direct link: reset during the copy",
  "direct link: cut in the freeze",
  "direct link: kill source's agent during the copy",
  "direct link: kill target's agent during the copy",
  "direct link: kill source's agent in the freeze",
  "direct link: kill target's agent in the freeze",
] as const;
export type DirectFault = (typeof DIRECT_FAULTS)[number];

export const WHOLE_MOVE_FAULTS = [
  ...DAMAGES.flatMap((damage) => [`${damage} chunks`, `${damage} credits`] as const),
  "kill runc",
  "pause runc",
  "kill criu 5 ms into the dump",
  "kill criu 30 ms into the dump",
  "target's disk is full",
  "target is out of memory",
  "kill filler before the restore",
  "pause filler, and kill it in the restore",
  "kill filler after the switch",
  "target's CRIU can never restore",
  "kill the scanner of shared memory",
  "kill the writer of shared memory",
  "container exits",
  "container forks",
  "container execs",
  "container runs out of its memory",
  "container writes faster than the link",
  "source is gone for good before the switch",
  "source is gone for good after the switch",
  "target is gone for good before the switch",
  "target is gone for good after the switch",
  ...DIRECT_FAULTS,
] as const;
export type WholeMoveFault = (typeof WHOLE_MOVE_FAULTS)[number];

export type Row =
  | SleepRow
  | PowerRow
  | { readonly kind: "point"; readonly point: Point; readonly when: When; readonly fault: PointFault }
  | { readonly kind: "move"; readonly fault: WholeMoveFault };

/** Returns false for faults that test nothing new at this point. */
function applies(point: Point, when: When, fault: PointFault): boolean {
  if (point.side === "scheduler") return fault === "kill scheduler" || fault === "pause scheduler";
  // The other points test the protocol. For a step, it matters that all of its work can be abandoned.
  if (point.shared === true) return when === "after" && fault === "kill agent";
  if (fault === "kill criu" || fault === "pause criu") return point.criu === true;
  // Live moves test the effects of the other faults. For a cold move, it matters that the stopped container
  // is started exactly once.
  if (point.cold === true)
    return (
      /^kill (agent|peer's agent|scheduler)$|^cut source\|(target|scheduler)$/.test(fault) ||
      (fault === "cancel" && point.switched === undefined)
    );
  // For a post-copy, it matters that the remaining memory is never lost and is never on both hosts.
  if (point.postcopy === true)
    return (
      /^kill (agent|peer's agent|nats)$|^cut (source|target)\|/.test(fault) ||
      (fault === "cancel" && point.switched === undefined)
    );
  // A migration that was aborted or switched cannot be cancelled any more.
  if (fault === "cancel") return point.onAbort === undefined && point.switched === undefined;
  // At these two points, a source thaws its container. Only faults that can disturb that are tested, because
  // others have the same effect as elsewhere.
  if (point.onSpoilt === true) return /^(kill|pause) agent$|^(kill|cut) .*(scheduler|nats|peer)/.test(fault);
  if (point.onAbort === true) return fault === "kill agent" || fault === "pause agent";
  // Pausing other processes is tested best while messages are under way.
  if (/^(pause|silence)/.test(fault) && fault !== "pause agent") return when === "after";
  return true;
}

export const ROWS: readonly Row[] = [
  ...POINTS.flatMap((point) =>
    (["before", "after"] as const).flatMap((when) =>
      POINT_FAULTS.filter((fault) => applies(point, when, fault)).map((fault): Row => ({
        kind: "point",
        point,
        when,
        fault,
      })),
    ),
  ),
  ...WHOLE_MOVE_FAULTS.map((fault): Row => ({ kind: "move", fault })),
  ...SLEEP_ROWS,
  ...POWER_ROWS,
];

export function rowName(row: Row): string {
  if (row.kind === "sleep") return sleepRowName(row);
  if (row.kind === "power") return powerRowName(row);
  return row.kind === "move"
    ? row.fault
    : `${row.point.side}, ${row.when} ${pointName(row.point)}: ${row.fault}`;
}

/** Returns a unique name, because a post-copy also passes through points of other moves. */
export const pointName = ({ name, postcopy }: Point): string =>
  postcopy === true ? `${name} (post-copy)` : name;
