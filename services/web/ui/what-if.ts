/** Shows what the sudden loss of a host would cost. */

import { type ComponentChildren, h } from "preact";

import type { Fate, WhatIfResponse } from "../../../proto/gen/godwit/v1/failover.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { code, count, linkTo, table } from "./widgets.ts";

const WAYS: Readonly<Record<string, string>> = { stopped: "stays stopped", moving: "is moving now" };

const comesBack = ({ afterMs }: Fate): boolean => afterMs > 0;

function row(fate: Fate): ComponentChildren[] {
  const { afterMs, container, from, lostMs, reason, remedy, to, way } = fate;
  const other = way === "waits" ? h("span", { class: "bad" }, `waits for ${from}`) : (WAYS[way] ?? way);
  return [
    linkTo("container", container),
    [
      comesBack(fate) ? `starts on ${to} from its ${way}` : other,
      reason && `: ${reason}`,
      remedy && h("div", { class: "quiet" }, "To protect it: ", code(remedy)),
    ],
    comesBack(fate) && formatDuration(afterMs),
    lostMs === undefined ? way === "image" && "its files" : `the last ${formatDuration(lostMs)}`,
  ];
}

export const whatIfReport = (node: string, { fates, notices }: WhatIfResponse): ComponentChildren => [
  h("h3", null, `If ${node} were lost now`),
  h(
    "p",
    { role: "status" },
    fates.length === 0
      ? "It has no containers."
      : `${fates.filter(comesBack).length} of ${count(fates.length, "container")} would continue elsewhere.`,
  ),
  fates.length > 0 &&
    table(
      `If ${node} were lost`,
      ["Container", "What happens", "After", "Loses"],
      fates.toSorted((a, b) => a.afterMs - b.afterMs).map(row),
      "stacks",
    ),
  notices.map((notice) => h("p", null, notice)),
];
