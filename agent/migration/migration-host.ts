/** The services of the host that moves need. */

import type { Platform } from "../../proto/gen/godwit/v1/spec.ts";
import type { ConcurrencyLimit } from "../../shared/async/concurrency-limit.ts";
import type { TenantLimit } from "../../shared/async/tenant-limit.ts";
import type { WriteTracking } from "../memory/tracking/support.ts";
import type { RuntimeHost } from "../runtime/runtime-host.ts";
import type { Blackouts } from "./blackouts.ts";
import type { CostBook } from "./forecast/cost-book.ts";
import type { HeldMemory } from "./held-memory/held-memory.ts";
import type { LeaseKeeper } from "../fence/keeper.ts";
import type { ExecService } from "../sessions/exec/exec-service.ts";

export interface MigrationHost extends RuntimeHost {
  readonly criuPath: string;
  readonly criuVersion: string;
  /** Why that CRIU cannot dump containers here, or an empty string. */
  readonly criuFault: string;
  /** Path of the program built from agent/c/sockets/sockets.c; undefined if it is not built. */
  readonly socketsProgram: string | undefined;
  /** Path of the program built from agent/c/segments/segments.c; undefined if it is not built. */
  readonly segmentsProgram: string | undefined;
  readonly crowdProgram: string | undefined;
  readonly platform: Platform;
  /** How this host finds the memory that a container writes while it is copied. */
  readonly writeTracking: WriteTracking;
  /** Memory pages kept after a container moved away, so that a move back sends less. */
  readonly heldMemory: HeldMemory;
  readonly costs: CostBook;
  /** Limits concurrent copies and freezes on this host. */
  readonly limits: { readonly copies: TenantLimit; readonly freezes: ConcurrencyLimit };
  /** Also ends the sessions in a container before a freeze. */
  readonly exec: () => Pick<ExecService, "quiesce" | "unblock" | "pause" | "isBusy" | "visit" | "command">;
  readonly blackouts: Blackouts;
  /** Keeps this host's lease, and freezes all its containers when the lease ends. */
  readonly fence: LeaseKeeper;
}
