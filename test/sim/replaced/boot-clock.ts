/** Replaces agent/native/clocks.ts. */

import { world } from "../world.ts";

export const bootTimeNs = (): bigint => BigInt(Math.round(world().nowMs * 1_000_000));
