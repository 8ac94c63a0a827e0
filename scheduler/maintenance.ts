/**
 * The scheduler's interface for draining nodes and for moving back what was evacuated from them. Part of
 * public.ts.
 */

import type { DrainItem, DrainPlanItem } from "../proto/gen/godwit/v1/api.ts";
import type { PlannedMove } from "../proto/gen/godwit/v1/log.ts";

export interface DrainProgress {
  readonly node: string;
  readonly state: "planned" | "draining" | "drained" | "returning" | "returned" | "failed" | "cancelled";
  readonly moved: readonly DrainItem[];
  readonly failed: readonly DrainItem[];
  readonly remaining: readonly DrainItem[];
  readonly totalMs: number;
  readonly error: string;
  /** In a plan: what will happen to each container, sorted by name, without forecasts. */
  readonly plan: readonly DrainPlanItem[];
  /** Each notice names traffic that would be cut off if the node were switched off now. */
  readonly notices?: readonly string[];
}

export interface DrainOptions {
  readonly node: string;
  /** Milliseconds from now; 0 means no deadline. */
  readonly deadlineMs: number;
  /** Number of containers moved at a time; 0 means the default. */
  readonly parallel: number;
  /** Number of concurrent moves to any one other node; 0 or absent means the default. */
  readonly perLink?: number;
  /**
   * Also moves containers whose migration policy forbids it. Containers that can neither be moved live nor be
   * started elsewhere are stopped in the end.
   */
  readonly force: boolean;
  /** Also moves stopped containers and unused volumes. */
  readonly all?: boolean;
  /** Makes the node remember what is moved off it, so that a return can bring it back. */
  readonly evacuate?: boolean;
  /** Longest wait, after the last move, for connections that go through the node; absent means the default. */
  readonly waitConnectionsMs?: number | undefined;
  /** Targets of the plan that was shown to the operator, used as long as they fit. */
  readonly plan?: readonly PlannedMove[];
}

export interface ReturnOptions {
  readonly node: string;
  /** Number of containers moved at a time; 0 means the default. */
  readonly parallel: number;
  readonly perLink: number;
}

export interface Maintenance {
  planDrain(
    node: string,
    options?: Partial<Pick<DrainOptions, "all" | "deadlineMs" | "force">>,
  ): DrainProgress;
  startDrain(options: DrainOptions): Promise<void>;
  /** Ends the drain. Moves that are already running are completed. */
  cancelDrain(node: string): Promise<void>;
  /** Progress of the running drain, or else of the last one. */
  drainProgress(node: string): DrainProgress | undefined;

  planReturn(node: string): DrainProgress;
  /** Uncordons the node and moves back what was evacuated from it. */
  startReturn(options: ReturnOptions): Promise<void>;
  cancelReturn(node: string): Promise<void>;
  /** Progress of the running return, or else of the last one. */
  returnProgress(node: string): DrainProgress | undefined;
}
