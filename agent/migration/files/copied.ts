/** Records what a copy of a container has sent, so that a later copy can send only the differences. */

import type { PageLedger } from "../pages/page-ledger.ts";
import type { StoredSegments } from "../segments/outgoing-segments.ts";
import type { TreeState } from "./tree-copy.ts";

export interface Copied {
  readonly ledger: PageLedger;
  /** The files and blocks sent of each tree, by the tree's name. */
  readonly trees: ReadonlyMap<string, TreeState>;
  readonly segments: StoredSegments | undefined;
  /** Offset at which the container's log ended. */
  readonly logOffset: number;
}
