/** Bugs in the tracking of writes, which moves of the random program must find. */

import type { Rewritten } from "../sim/plant.ts";
import type { Tracking } from "./tracking.ts";

export const PLANTED: readonly (Rewritten & { readonly tracking: Tracking })[] = [
  {
    name: "unmarked-is-unwritten",
    what: "The last round takes the pages of mappings without marks for unwritten",
    tracking: "write-protect",
    rewrites: [
      {
        file: "agent/migration/pages/last-round.ts",
        line: "({ executable }) => !executable",
        // The program's own variables, below its arena, are spared: without them it hangs or exits before it can report.
        instead:
          "({ executable, start, written }) => !executable && (written !== undefined || start < 0x200000000000)",
      },
    ],
  },
  {
    name: "old-protection-counts",
    what: "A range that is registered again keeps the protection that its pages had before an mremap",
    tracking: "write-protect",
    rewrites: [
      {
        file: "agent/memory/tracking/write-protection.ts",
        line: "if (unprotect(userfaultfd, stretch)) return true;",
        instead: "return true;",
      },
    ],
  },
  {
    name: "direct-reads-not-awaited",
    what: "A round reads pages that a device is still going to fill",
    tracking: "write-protect",
    rewrites: [
      {
        file: "agent/memory/io/pinned-pages.ts",
        line: "if (awaited.length === 0) return true;",
        instead: "return true;",
      },
    ],
  },
];
