/** The interface of the balancer, and of the loads that it works with, to the rest of Godwit. */

import type { ObservedAllocation } from "../proto/gen/godwit/v1/agent.ts";
import type { BalanceNode } from "../proto/gen/godwit/v1/api.ts";
import type { Migration } from "../proto/gen/godwit/v1/log.ts";
import type { BalanceAdvice, BalanceSettings, MigrationForecast } from "../proto/gen/godwit/v1/spec.ts";
import type { ContainerLoad, NodeUsage } from "./plan/balance/load.ts";

export interface BalanceView {
  readonly settings: Readonly<BalanceSettings>;
  /** Why the balancer paused itself; empty while it is not paused. */
  readonly pausedReason: string;
  readonly pausedAtMs: number;
  /** Why the balancer moves nothing, or nothing more, now. */
  readonly idleBecause: readonly string[];
  /** Load of the hottest node minus the mean load, as a share of a node (0 to 1). */
  readonly imbalance: number;
  readonly meanLoad: number;
  /** Sorted by load, hottest first. */
  readonly nodes: readonly BalanceNode[];
  readonly advice: readonly BalanceAdvice[];
  readonly advisedAtMs: number;
  /** Moves made by the balancer, newest first. */
  readonly moves: readonly Migration[];
  readonly missesInARow: number;
}

export interface BalanceProposal {
  readonly moves: readonly BalanceAdvice[];
  /** Why there are no more moves. */
  readonly idleBecause: readonly string[];
}

/** Asks a container's host what its move would cost. Resolves with undefined if it does not say. */
export type AskForecast = (move: {
  readonly containerId: string;
  readonly from: string;
  readonly to: string;
  readonly blackoutBudgetMs: number;
}) => Promise<MigrationForecast | undefined>;

export interface Balancing {
  status(): BalanceView;
  /** Sets the named fields and keeps the others. Ends a pause. */
  set(settings: BalanceSettings, fields: readonly string[]): Promise<void>;
  /**
   * Fetches the forecasts that the next round waits for, or those that `plan` and `run` would lack now. After a first
   * call for a round, the leader's rounds rely on further ones.
   */
  fetchForecasts(ask: AskForecast, of: "round" | "plan"): Promise<void>;
  /** Returns the moves that the balancer would start now, without waiting for an imbalance to last. */
  plan(): BalanceProposal;
  /** Starts the moves that `plan` returns; `migrationIds` are in the same order. */
  run(): Promise<BalanceProposal & { readonly migrationIds: readonly string[] }>;
  /** Resource use of a container as its node last reported it; undefined when it has not been reported. */
  usageOf(
    containerId: string,
  ): { readonly observed: ObservedAllocation; readonly load: ContainerLoad | undefined } | undefined;
  nodeUsage(name: string): NodeUsage | undefined;
}
