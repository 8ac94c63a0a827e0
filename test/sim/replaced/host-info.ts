/** Replaces agent/supervisor/node/host-info.ts. */

import { world } from "../world.ts";
import { Load } from "../../../proto/gen/godwit/v1/agent.ts";

type Real = typeof import("../../../agent/supervisor/node/host-info.ts");

export const measureLoad: Real["measureLoad"] = (host, cpuMillisUsed) =>
  Load.fromPartial({
    cpuMillisUsed,
    keptVolumes: host.volumes.kept.count,
    diskBytesFree: 2 ** 29,
    measuredAtMs: world().nowMs + 1,
  });
