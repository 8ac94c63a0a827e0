/** Derives from a seed how its container runs and moves. Pure. */

import { Random } from "../soak/random.ts";

export const MODES = ["precopy", "postcopy", "checkpoint"] as const;
export type Mode = (typeof MODES)[number];

export const MOVES_PER_SEED = 10;
/** With this many pages more, a container is large enough for hosts to cache its pages for a return. */
const BALLAST_PAGES = 7_000;
const MODE_MIX: readonly Mode[] = [...Array<Mode>(6).fill("precopy"), "postcopy", "checkpoint"];

export interface PlannedMove {
  readonly mode: Mode;
  /** The cap makes a round last long enough for the program to change its busy pages. */
  readonly megabytesPerSecond: number;
  /** Without a generous budget, a move on a busy machine slows the container down and copies many rounds. */
  readonly hasBudget: boolean;
}

export interface Plan {
  readonly seed: number;
  readonly ballastPages: number;
  /** A disk that is slower than the program's direct reads keeps them in flight; 0 means no limit. */
  readonly readsPerSecond: number;
  /** Kinds of operation that are switched off. */
  readonly without: readonly string[];
  readonly moves: readonly PlannedMove[];
}

/** @param onlyMode replaces the mode of every move, and changes nothing else */
export function planOf(seed: number, onlyMode?: Mode): Plan {
  const random = new Random(seed);
  return {
    seed,
    ballastPages: random.pick([0, 0, 0, 0, BALLAST_PAGES]),
    readsPerSecond: random.pick([0, 0, 20]),
    // A program that clears its own soft-dirty bits may make a move compare all pages, which hides other faults.
    without: [...random.pick([[], [], ["fork"]]), ...random.pick([[], ["clear-refs"]])],
    moves: Array.from({ length: MOVES_PER_SEED }, () => {
      const drawn = random.pick(MODE_MIX);
      const megabytesPerSecond = random.pick([15, 25, 40]);
      return { mode: onlyMode ?? drawn, megabytesPerSecond, hasBudget: random.below(10) > 0 };
    }),
  };
}
