/** The services of the host that checkpoints need. */

import type { MigrationHost } from "../migration/migration-host.ts";
import type { CheckpointStore } from "./store.ts";

export interface CheckpointHost extends MigrationHost {
  /** Checkpoints of other nodes' containers. */
  readonly checkpoints: CheckpointStore;
}
