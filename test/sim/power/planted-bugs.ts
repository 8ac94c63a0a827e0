/** Bugs that seeds which save power must find; see ../planted-bugs.ts. */

import type { Planted } from "../plant.ts";

export const PLANTED_IN_POWER: readonly Planted[] = [
  {
    name: "late-off-ignored",
    what: "A host is taken into service again while its command to go off may still take effect",
    rewrites: [
      {
        file: "scheduler/plan/power/steps.ts",
        line: "Math.max(earlierWaitMs, times.commandMs + times.offMs + leaseMs)",
        instead: "times.commandMs",
      },
    ],
  },
  {
    name: "keeper-switched-off",
    what: "A host is switched off before the checkpoints that it keeps have been replaced",
    rewrites: [
      {
        file: "scheduler/state/power.ts",
        line: 'if (index.keeping.has(name)) return "it keeps checkpoints";',
        instead: "",
      },
    ],
  },
  {
    name: "left-off",
    what: "No host is switched on for a container that fits on no other",
    rewrites: [
      {
        file: "scheduler/plan/power/needs.ts",
        line: "[...sleepers, ...drained, ...unplaced]",
        instead: "[...sleepers, ...drained]",
      },
    ],
  },
];
