/** Chooses the hosts of a trial. Pure. */

import type { NodeSummary } from "../../../proto/gen/godwit/v1/api.ts";

type Node = Pick<NodeSummary, "name" | "schedulable" | "state" | "zone">;

/** Returns why the node takes no container, or undefined if it does. */
export function whyLeftOut({ schedulable, state }: Node): string | undefined {
  if (state !== "ready") return state;
  return schedulable ? undefined : "cordoned";
}

/** The nodes of a trust zone form a ring, so that one bad host fails two trials and not all. */
export function partnerOf(node: Node, all: readonly Node[]): string | undefined {
  const ring = all.filter((one) => one.zone === node.zone && whyLeftOut(one) === undefined);
  return ring.length < 2 ? undefined : ring.at(ring.indexOf(node) - 1)?.name;
}
