/** Bugs in the tracking of writes, which moves of the random program must find. */

import type { Rewritten } from "../sim/plant.ts";
import type { Tracking } from "./tracking.ts";

export const PLANTED: readonly (Rewritten & { readonly tracking: Tracking })[] = [
  {
    name: "untracked-is-unwritten",
    what: "The last round takes the pages of mappings that the kernel does not track for unwritten",
    tracking: "write-protect",
    rewrites: [
      {
        file: "agent/memory/tracking/tracked-process.ts",
        line: "written: told ? written : undefined",
        instead: "written: told ? written : []",
      },
    ],
  },
];
