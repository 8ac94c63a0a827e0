/** Bugs that seeds with sleep must find; see ../planted-bugs.ts. */

import type { Planted } from "../plant.ts";
import { RESTORES_ANY_CHECKPOINT } from "../planted-rollbacks.ts";

export const PLANTED_IN_SLEEP: readonly Planted[] = [
  {
    name: "sleeper-fails-over",
    what: "The sleeper of a lost host continues elsewhere from an older checkpoint",
    rewrites: [
      {
        file: "scheduler/state/failover.ts",
        line: "container.allocation.hasLastCheckpoint !== true &&",
        instead: "false &&",
      },
      RESTORES_ANY_CHECKPOINT,
    ],
  },
  {
    name: "woken-twice",
    what: "A container whose host went down while it woke is woken from the same files again",
    rewrites: [
      {
        file: "agent/supervisor/allocation/sleeper.ts",
        line: "if (!hasWakeFolder(runtime))",
        instead: "if (false)",
      },
    ],
  },
  {
    name: "sent-sleeper-wakes",
    what: "A packet wakes a sleeper on the source of its move, although the target may have all of it",
    rewrites: [
      {
        file: "agent/model/sleep-step.ts",
        line: "(!mayResumeAlone(status) && status.migrationId === migrationId) ||",
        instead: "",
      },
    ],
  },
];
