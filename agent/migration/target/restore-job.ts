/** Types shared by everything that restores a container, be it from another host, from a checkpoint or from a sleep. */

import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import type { AnonymousSegment } from "../../criu/dump-files/anonymous-segments.ts";
import type { ContainerRecord, RecordStatus, Sleep } from "../../model/record.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { Hold } from "../../runtime/network/packet-hold.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { PageFetcher } from "../postcopy/page-fetcher.ts";
import type { MigrationProgress } from "../progress.ts";
import type { Received } from "./receive-stream.ts";
import type { RestorePlace } from "./restore-place.ts";

export interface TargetInputs {
  readonly host: MigrationHost;
  readonly runtime: ContainerRuntime;
  readonly record: ContainerRecord;
  readonly migrationId: string;
  /** Aborts the migration, as long as the switch has not happened. */
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
  readonly progress: MigrationProgress;
  /** Resolves when the log has given the container to this host. Rejects when the log has taken it back. */
  readonly switched: () => Promise<void>;
  /** Fetches the rest of the memory. Only in a post-copy. */
  readonly following?: PageFetcher;
}

/** Says where a dump comes from. It is the counterpart of a copy's Purpose. */
export type Origin =
  /** The source keeps the frozen container until the switch, so a refusal loses nothing. */
  | { readonly kind: "move"; readonly order: MigrationOrder; readonly isRootMounted: boolean }
  /** An earlier restore of this dump was interrupted or has failed, after it had recorded the dump's arrival. */
  | { readonly kind: "retry" }
  /** The container's TCP connections are closed, because their other ends have gone on without it. */
  | { readonly kind: "checkpoint" }
  /** CRIU restores the shared memory in `lateSegments` empty, and the pager fills it. */
  | { readonly kind: "sleep"; readonly sleep: Sleep; readonly lateSegments: AnonymousSegment[] };

export interface RestoreJob extends TargetInputs {
  readonly origin: Origin;
  readonly place: RestorePlace;
  readonly received: Received;
  /** This holds the packets that were sent to the container while it was frozen or asleep. */
  readonly hold?: Hold;
}
