/**
 * Decides when a container may be placed again that may have been the cause of its node's loss (see
 * state/held-back.ts). Pure functions.
 */

import type { Command, Container } from "../../proto/gen/godwit/v1/log.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { isSuspect } from "../state/held-back.ts";
import { command } from "../state/command.ts";
import { formatTime } from "../model/quantity.ts";

const FIRST_WAIT_MS = 2 * 60_000;
const GROWTH = 5;
const LONGEST_WAIT_MS = 6 * 3_600_000;

export interface Holding {
  /** The container may be placed from this time on. */
  readonly untilMs: number;
  /** Log entry that tells other leaders about it; absent when the log has it already. */
  readonly command?: Command;
}

/** Returns undefined when the container may be placed now. */
export const holdingOf = ({ state }: Cluster, container: Container, nowMs: number): Holding | undefined => {
  const { allocation, heldBack, id } = container;
  if (allocation === undefined || !isSuspect(state.nodes, container)) return undefined;
  if (heldBack?.epoch === allocation.epoch)
    return nowMs < heldBack.untilMs ? { untilMs: heldBack.untilMs } : undefined;
  const untilMs = nowMs + Math.min(LONGEST_WAIT_MS, FIRST_WAIT_MS * GROWTH ** (heldBack?.times ?? 0));
  return {
    untilMs,
    command: command("startHeldBack", { containerId: id, epoch: allocation.epoch, untilMs }),
  };
};

/** Explains to `ps` and `why` why the container waits; undefined when it is not held back. */
export const heldBackReason = ({ state }: Cluster, container: Container): string | undefined => {
  const { allocation, heldBack } = container;
  if (allocation === undefined || !isSuspect(state.nodes, container)) return undefined;
  const when = heldBack?.epoch === allocation.epoch ? ` at ${formatTime(heldBack.untilMs)}` : " later";
  return `${allocation.node} was lost while it first started this container, possibly because of it: another node tries${when}; to try now, "godwit start --anew ${nameOf(container)}"`;
};
