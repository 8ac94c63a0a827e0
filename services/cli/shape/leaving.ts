/** Shows what becomes of the containers of a leaving node, as JSON and as tables. Pure. */

import type { LeavingItem, LeavingStatus } from "../../../proto/gen/godwit/v1/leaving.ts";
import type { Column } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { textOrNull } from "../../text/words.ts";

const itemDocument = (item: LeavingItem): Record<string, unknown> => ({
  container: item.container,
  priority: item.priority,
  way: item.way,
  to: item.to,
  done: item.isDone,
  expectedMs: item.expectedMs || null,
  reason: textOrNull(item.reason),
});

export const leavingDocument = (
  status: LeavingStatus,
  plan: readonly LeavingItem[],
): Record<string, unknown> => ({
  node: status.node,
  state: status.state,
  leftMs: status.leftMs,
  plan: plan.map(itemDocument),
  containers: status.state === "planned" ? [] : status.items.map(itemDocument),
  notices: status.notices,
});

/** For each way of handling a container: the text while that is pending, and the text once it is done. */
const WAYS: Readonly<Record<string, readonly [string, string]>> = {
  precopy: ["live move", "moved live"],
  postcopy: ["post-copy move", "moved by post-copy"],
  cold: ["stop, start there", "restarted there"],
  copy: ["copy files", "files copied"],
  checkpoint: ["checkpoint", "checkpointed"],
  save: ["save here", "saved here"],
  stop: ["stop", "stopped"],
  stay: ["stays", "stays"],
  wait: ["wait", "wait"],
  lost: ["ends with the host", "ends with the host"],
};

export const LEAVING_COLUMNS: readonly Column<LeavingItem>[] = [
  { title: "CONTAINER", cell: ({ container }) => container },
  { title: "PRIORITY", cell: ({ priority }) => String(priority), right: true },
  { title: "WAY", cell: ({ isDone, way }) => WAYS[way]?.[Number(isDone)] ?? way },
  { title: "TO", cell: ({ to }) => to.join(",") || "-" },
  {
    title: "DONE IN",
    cell: ({ expectedMs }) => (expectedMs === 0 ? "-" : formatDuration(expectedMs)),
    right: true,
  },
  { title: "REASON", cell: ({ reason }) => reason },
];

const SUMS = [
  ["moved", ["precopy", "postcopy", "cold", "copy"]],
  ["checkpointed", ["checkpoint"]],
  ["saved", ["save"]],
  ["stopped", ["stop"]],
] as const;

/** Example: "3 moved, 1 saved". */
export const leavingSummary = (items: readonly LeavingItem[]): string =>
  SUMS.flatMap(([word, ways]) => {
    const { length } = items.filter(({ way }) => ways.some((one) => one === way));
    return length === 0 ? [] : `${length} ${word}`;
  }).join(", ") || "nothing ran there";
