/** The supervisor uses all these parts of its host. Each lower layer declares the subset that it needs. */

import type { KeptStore } from "../runtime/kept/kept-store.ts";
import type { CheckpointHost } from "../checkpoints/checkpoint-host.ts";

export interface AgentContext extends CheckpointHost {
  /** Files of containers that were replaced by a copy on another host, kept for some days. */
  readonly kept: KeptStore;
}
