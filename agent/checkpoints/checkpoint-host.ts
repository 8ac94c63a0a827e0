/** The checkpoint code declares here which parts of its host it uses. */

import type { MigrationHost } from "../migration/migration-host.ts";
import type { CheckpointStore } from "./store.ts";

export interface CheckpointHost extends MigrationHost {
  /** Checkpoints of other nodes' containers. */
  readonly checkpoints: CheckpointStore;
}
