/** Foresees that a node runs out of memory, and ranks the moves that prevent it. Pure functions. */

import type { MoveCost } from "./cost.ts";
import type { NodeLoad } from "./node-load.ts";
import { OUTLOOK_MS } from "./smooth.ts";
import type { Pair } from "./waiting.ts";

/** The cause of a move that prevents a kill for memory. */
export const OUT_OF_MEMORY = "out-of-memory";

/**
 * A rescue begins this long before memory runs out, plus several times its own duration: it may need more than one move,
 * and a container that grows takes longer than its size says. It begins no sooner, because most growth ends by itself.
 */
const LEAD_MS = 30_000;
const LEAD_ROUNDS = 4;
const LEAD_MOVES = 3;

/**
 * Returns the time until the node's spare memory is used up, if its containers go on growing as they do. It is at
 * most OUTLOOK_MS, and negative if the spare memory is gone already.
 */
export const memoryLastsMs = ({ comingBytes, growthBytesPerSecond, spareBytes }: NodeLoad): number =>
  growthBytesPerSecond <= 0 || comingBytes < Math.max(1, spareBytes)
    ? OUTLOOK_MS
    : Math.min(OUTLOOK_MS, (1_000 * spareBytes) / growthBytesPerSecond);

export const hasSafeMemory = (load: NodeLoad): boolean =>
  load.spareBytes >= 0 && memoryLastsMs(load) === OUTLOOK_MS;

interface Rescue {
  readonly before: Pair;
  readonly after: Pair;
  readonly cost: MoveCost;
  /** Whether the target has room for all that the container uses, and not only for its memory. */
  readonly isRoomy: boolean;
}

export const leadMsOf = ({ totalMs }: MoveCost, roundMs: number): number =>
  Math.max(LEAD_MS, LEAD_ROUNDS * roundMs) + LEAD_MOVES * totalMs;

const lastsAfterMs = ({ after }: Rescue): number =>
  Math.min(memoryLastsMs(after.from), memoryLastsMs(after.to));

/** Returns the moves that win more time than they take and do not put their target in danger, the best first. */
export const rankRescues = <T extends Rescue>(options: readonly T[], roundMs: number): T[] => {
  const isLate = ({ before, cost }: Rescue): number => Number(cost.totalMs > memoryLastsMs(before.from));
  return options
    .filter(
      ({ after: { to }, cost }) =>
        to.spareBytes >= 0 && memoryLastsMs(to) >= Math.min(OUTLOOK_MS, leadMsOf(cost, roundMs)),
    )
    .filter((one) => lastsAfterMs(one) > memoryLastsMs(one.before.from) + one.cost.totalMs)
    .sort(
      (a, b) =>
        isLate(a) - isLate(b) ||
        lastsAfterMs(b) - lastsAfterMs(a) ||
        Number(b.isRoomy) - Number(a.isRoomy) ||
        a.cost.totalMs - b.cost.totalMs,
    );
};
