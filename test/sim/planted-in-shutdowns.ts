/** Bugs that seeds with shutdowns must find; see planted-bugs.ts. */

import type { Planted } from "./plant.ts";

export const PLANTED_IN_SHUTDOWNS: readonly Planted[] = [
  {
    name: "gone-unsaved",
    what: "A host that shuts down does not wait until its containers are saved",
    rewrites: [
      {
        file: "agent/supervisor/node/going-down.ts",
        line: "all.every(({ lastSteps }) => lastSteps.isAtRest)",
        instead: "true",
      },
    ],
  },
  {
    name: "notice-repeats",
    what: "A notice or a deadline moves a container cold that must run once",
    rewrites: [
      { file: "scheduler/plan/movable.ts", line: " ?? repeatCheck(cluster, container, mode);", instead: ";" },
    ],
  },
  {
    name: "paused-wakes",
    what: "A paused container that was saved for a shutdown wakes when its host is back",
    rewrites: [
      { file: "agent/model/sleep-step.ts", line: "isCalled && desired.paused !== true", instead: "isCalled" },
    ],
  },
  {
    name: "reboot-fails-over",
    what: "A host that has said that it reboots is failed over like any lost host",
    rewrites: [
      {
        file: "scheduler/plan/failover.ts",
        line: "if (nowMs < expectedUntilMs(cluster, observed, name)) continue;",
        instead: "",
      },
    ],
  },
];
