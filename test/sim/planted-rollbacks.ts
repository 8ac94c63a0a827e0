/** Bugs that put containers back in time, or hide that; see planted-bugs.ts. */

import type { Planted } from "./plant.ts";

export const RESTORES_ANY_CHECKPOINT: Planted["rewrites"][number] = {
  file: "scheduler/state/checkpoint-schedule.ts",
  line: "silentMs <= onScheduleUntilMs(cluster, container, one)",
  instead: "true",
};

export const PLANTED_ROLLBACKS: readonly Planted[] = [
  {
    name: "any-checkpoint-restored",
    what: "A failover restores a checkpoint that is not on schedule",
    rewrites: [RESTORES_ANY_CHECKPOINT],
  },
  {
    name: "loss-unsaid",
    what: "A failover leaves no record of what it has lost",
    rewrites: [
      {
        file: "scheduler/state/rules/containers.ts",
        line: "if (placed.notesLoss === true)",
        instead: "if (false)",
      },
    ],
  },
];
