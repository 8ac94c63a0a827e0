/** Bugs that clients would notice, which the swarm must find. */

import type { Rewritten } from "../sim/plant.ts";
import type { SwarmOptions } from "./run.ts";

export interface Planted extends Rewritten {
  /** Where to look for it, such as `{ kinds: ["closed-unsent"], freezes: ["precopy", "sleep"] }`. */
  readonly search: Partial<Pick<SwarmOptions, "ways" | "kinds" | "freezes" | "drowsy">>;
}

export const PLANTED: readonly Planted[] = [];
