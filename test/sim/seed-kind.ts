/** Decides which kind a seed is of, and with it what breaks. */

import { Random } from "./random.ts";

/**
 * "outage": only the control plane breaks. "splits": hosts are cut off again and again, and little else
 * breaks. "late orders": everything may break, and orders often overtake each other. "deaf leaders": leaders
 * are replaced, each hears nobody at first, and little else breaks. "all": everything may break.
 */
export type SeedKind = "all" | "outage" | "splits" | "late orders" | "deaf leaders";

/** Returns the random numbers that decide a seed's kind, and then how mild its faults are. */
export const kindDraws = (random: Random): Random => random.fork("outage");

export const drawKind = (draws: Random): SeedKind => {
  if (draws.chance(0.2)) return "outage";
  if (draws.chance(0.2)) return "splits";
  if (draws.chance(0.1)) return "late orders";
  return draws.chance(0.1) ? "deaf leaders" : "all";
};

export const kindOf = (seed: number): SeedKind => drawKind(kindDraws(new Random(seed)));

/** Seeds from this one on have volumes. Their kinds are drawn like those of the others. */
export const FIRST_STORAGE_SEED = 1_000_001;

/** From this one on, containers sleep instead, and have no volumes. */
export const FIRST_SLEEP_SEED = 2_000_001;

/** From this seed with sleep on, 100,000 have hosts that shut down or are given notice. */
export const FIRST_SHUTDOWN_SEED = 2_500_001;
export const hasShutdowns = (seed: number): boolean =>
  (seed >= FIRST_SHUTDOWN_SEED && seed < FIRST_SHUTDOWN_SEED + 100_000) || hasEverything(seed);

/** From this one on, seeds have volumes, sleep, shutdowns, pauses and jobs at once, and every seventh saves power too. */
export const FIRST_SEED_WITH_EVERYTHING = 3_000_001;
export const hasEverything = (seed: number): boolean => seed >= FIRST_SEED_WITH_EVERYTHING;

/** In the last tenth of each million, the cluster also saves power. So there are such seeds with volumes, and with sleep. */
export const POWER_OFFSET = 900_000;
export const savesPower = (seed: number): boolean =>
  hasEverything(seed) ? seed % 7 === 0 : (seed - 1) % 1_000_000 >= POWER_OFFSET;
