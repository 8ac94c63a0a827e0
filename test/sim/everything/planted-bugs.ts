/** Bugs that seeds with all features must find; see ../planted-bugs.ts. */

import type { Planted } from "../plant.ts";

export const PLANTED_IN_EVERYTHING: readonly Planted[] = [
  {
    name: "released-before-replica",
    what: "A host may be switched off before its replicas have the last writes",
    rewrites: [
      { file: "agent/volumes/volume-store.ts", line: "isSent && link.owesWritesOf(atMs)", instead: "false" },
    ],
  },
  {
    name: "saved-never-fails-over",
    what: "A container that was saved after a notice waits for its host, although it has a replica",
    rewrites: [
      { file: "scheduler/plan/failover.ts", line: "leavesSaved: true", instead: "leavesSaved: false" },
    ],
  },
  {
    name: "cut-job-succeeds",
    what: "A job that takes a shutdown's stop signal politely counts as succeeded",
    rewrites: [
      {
        file: "scheduler/plan/observe.ts",
        line: "withInterruption(container, allocations.get(id))",
        instead: "allocations.get(id)",
      },
    ],
  },
  {
    name: "starts-beside-sleeper",
    what: "A container starts while a sleeper depends on files of their volume",
    rewrites: [
      {
        file: "agent/supervisor/allocation/sharers.ts",
        line: "if (sleepers.length === 0) return;",
        instead: "return;",
      },
    ],
  },
  {
    name: "sleeps-beside-writer",
    what: "A container falls asleep with open files that another one can change",
    rewrites: [
      { file: "agent/supervisor/allocation/sleeper.ts", line: "sharers.usesBeside(record)", instead: "[]" },
    ],
  },
];
