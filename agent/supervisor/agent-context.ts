/** The supervisor uses all these parts of its host. Each lower layer declares the subset that it needs. */

import type { KeptStore } from "../runtime/kept/kept-store.ts";
import type { CheckpointHost } from "../checkpoints/checkpoint-host.ts";
import type { SleepHost } from "../sleep/sleep-host.ts";

export interface AgentContext extends CheckpointHost, SleepHost {
  /** Files of containers that were replaced by a copy on another host, kept for some days. */
  readonly kept: KeptStore;
}
