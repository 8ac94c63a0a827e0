/**
 * Lists the moments of a move at which a fault can be caused. At each of them, one side has just reported a
 * phase, finished a step, written a status into its record or received a callback from CRIU, or the scheduler writes an entry
 * into the log. Pure.
 */

import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { type Command, MigrationState } from "../../proto/gen/godwit/v1/log.ts";
import { SOURCE_STEPS, TARGET_STEPS } from "../../agent/migration/steps.ts";
import type { RecordStatus } from "../../agent/model/record.ts";

export type Side = "source" | "target" | "scheduler";
export type When = "before" | "after";

export interface Point {
  readonly side: Side;
  /** Name that fixture/agent.ts and fixture/api.ts use. */
  readonly name: string;
  /** CRIU is running on this side at this moment. */
  readonly criu?: true;
  /**
   * The container belongs to the target at this point, or may do so by the time that the fault takes effect.
   */
  readonly switched?: true;
  /** A successful move does not reach this point: it must be aborted first. */
  readonly onAbort?: true;
  /** The move only reaches this point if the target's dump is damaged after the switch. */
  readonly onSpoilt?: true;
  /** Only a cold move reaches this point. */
  readonly cold?: true;
  /** Only a post-copy reaches this point. */
  readonly postcopy?: true;
  /** Only a post-copy whose source dies while memory follows reaches this point. */
  readonly onLoss?: true;
  /** The container has shared memory of each kind, and its move is verified. */
  readonly shared?: true;
}

export const POINTS: readonly Point[] = [
  { side: "target", name: "phase PREPARING" },
  { side: "target", name: "status restoring:receiving" },
  { side: "target", name: "phase READY", criu: true },
  { side: "source", name: "phase COPYING" },
  { side: "target", name: "phase RECEIVING", criu: true },
  { side: "source", name: "status frozen:no", criu: true },
  { side: "source", name: "phase FROZEN", criu: true },
  { side: "source", name: "criu network-lock", criu: true },
  { side: "source", name: "status frozen:maybe", criu: true },
  { side: "source", name: "status frozen:yes", criu: true },
  { side: "source", name: "phase DUMPED" },
  { side: "target", name: "status restoring:received", criu: true },
  { side: "target", name: "criu network-unlock", criu: true },
  { side: "target", name: "criu may-resume", criu: true },
  { side: "target", name: "phase RESTORED", criu: true },
  { side: "target", name: "status restoring:ran", criu: true, switched: true },
  { side: "target", name: "criu pre-resume", criu: true, switched: true },
  { side: "target", name: "status running", switched: true },
  { side: "target", name: "phase RUNNING", switched: true },
  { side: "source", name: "status none", switched: true },
  { side: "source", name: "status running", onAbort: true },
  { side: "target", name: "status restoring:given-up", switched: true, onSpoilt: true },
  { side: "target", name: "phase GIVEN_UP", switched: true, onSpoilt: true },
  { side: "source", name: "status halted:no", cold: true },
  { side: "source", name: "status halted:maybe", cold: true },
  { side: "source", name: "status halted:yes", cold: true },
  { side: "target", name: "status starting", cold: true, switched: true },
  { side: "source", name: "phase DUMPED", postcopy: true },
  { side: "target", name: "status restoring:received", postcopy: true },
  { side: "target", name: "status restoring:ran", postcopy: true, switched: true },
  { side: "target", name: "criu pre-resume", postcopy: true, switched: true },
  { side: "target", name: "phase FILLING", postcopy: true, switched: true },
  { side: "target", name: "phase RUNNING", postcopy: true, switched: true },
  { side: "source", name: "status none", postcopy: true, switched: true },
  { side: "scheduler", name: "entry migrationLost", postcopy: true, switched: true, onLoss: true },
  { side: "scheduler", name: "entry migrationReturned", switched: true, onSpoilt: true },
  { side: "scheduler", name: "entry migrationStarted" },
  { side: "scheduler", name: "entry migrationSwitched" },
  { side: "scheduler", name: "entry migrationFinished", switched: true },
  { side: "scheduler", name: "entry migrationAborted", onAbort: true },
  ...SOURCE_STEPS.map((step): Point => ({ side: "source", name: `step ${step}`, shared: true })),
  ...TARGET_STEPS.map((step): Point => ({ side: "target", name: `step ${step}`, shared: true })),
];

/** The points that test each state of the protocol. A new state does not compile until it is listed here. */
export const PHASES: Record<MigrationPhase, string | undefined> = {
  [MigrationPhase.UNSPECIFIED]: undefined,
  [MigrationPhase.PREPARING]: "phase PREPARING",
  [MigrationPhase.READY]: "phase READY",
  [MigrationPhase.COPYING]: "phase COPYING",
  [MigrationPhase.FROZEN]: "phase FROZEN",
  [MigrationPhase.DUMPED]: "phase DUMPED",
  [MigrationPhase.RECEIVING]: "phase RECEIVING",
  [MigrationPhase.RESTORED]: "phase RESTORED",
  [MigrationPhase.RUNNING]: "phase RUNNING",
  // The source reports this phase when it has nothing left of the container. Its record shows the same a
  // moment earlier, so that point is tested.
  [MigrationPhase.RELEASED]: "status none",
  // A side that has failed reports this. The entry that aborts the migration follows, and is tested.
  [MigrationPhase.FAILED]: "entry migrationAborted",
  [MigrationPhase.ABORTED]: "entry migrationAborted",
  [MigrationPhase.GIVEN_UP]: "phase GIVEN_UP",
  [MigrationPhase.FILLING]: "phase FILLING",
};

type FrozenSent = Extract<RecordStatus, { kind: "frozen" }>["sent"];
type HaltedSent = Extract<RecordStatus, { kind: "halted" }>["sent"];
type RestoringStage = Extract<RecordStatus, { kind: "restoring" }>["stage"];

/** Undefined means that no move has this status. sleep-rows.ts has the points of "asleep" and "waking". */
export const STATUSES: Record<
  Exclude<RecordStatus["kind"], "asleep" | "frozen" | "halted" | "restoring" | "waking">,
  string | undefined
> = {
  stopped: undefined,
  starting: "status starting",
  running: "status running",
};
export const FROZEN: Record<FrozenSent, string> = {
  no: "status frozen:no",
  maybe: "status frozen:maybe",
  yes: "status frozen:yes",
};
export const HALTED: Record<HaltedSent, string> = {
  no: "status halted:no",
  maybe: "status halted:maybe",
  yes: "status halted:yes",
};
export const RESTORING: Record<RestoringStage, string> = {
  receiving: "status restoring:receiving",
  received: "status restoring:received",
  ran: "status restoring:ran",
  "given-up": "status restoring:given-up",
};

export const STATES: Record<MigrationState, string | undefined> = {
  [MigrationState.UNSPECIFIED]: undefined,
  [MigrationState.RUNNING]: "entry migrationStarted",
  [MigrationState.SWITCHED]: "entry migrationSwitched",
  [MigrationState.FINISHED]: "entry migrationFinished",
  [MigrationState.ABORTED]: "entry migrationAborted",
  [MigrationState.LOST]: "entry migrationLost",
};

type EntryName = NonNullable<Command["command"]>["$case"];
export const ENTRIES: Record<Extract<EntryName, `migration${string}`>, string> = {
  migrationStarted: "entry migrationStarted",
  migrationSwitched: "entry migrationSwitched",
  migrationAborted: "entry migrationAborted",
  migrationReturned: "entry migrationReturned",
  migrationFinished: "entry migrationFinished",
  migrationLost: "entry migrationLost",
  // This entry only announces the one that aborts the migration.
  migrationCancelRequested: "entry migrationAborted",
};
