/** An operation carries out an API call on the leader. The operations of all resources share these helpers. */

import { GodwitError } from "../../shared/error.ts";
import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import type { Balancer } from "../plan/balance/balancer.ts";
import { UNSEEN } from "../plan/movable.ts";
import type { ObservedCluster, ObservedMoves } from "../plan/observed-cluster.ts";
import type { Cluster } from "../state/cluster.ts";
import type { Outcome } from "../state/rejection.ts";

export type LeaderReports = ObservedCluster & {
  readonly balancer: Balancer;
  readonly power?: { readonly remarks: readonly string[] };
};

/** Everything impure that operations need. The scheduler supplies it. */
export interface OperationsContext {
  readonly cluster: Cluster;
  /** Appends a command to the log, and resolves with the result of applying it. */
  readonly append: (command: Command) => Promise<Outcome>;
  /** Returns whether a scheduler of the release before is still running. */
  readonly isUpgrading: () => boolean;
  /** Returns undefined while this scheduler does not lead. */
  readonly reports: () => LeaderReports | undefined;
  readonly requestId: () => string | undefined;
  /** Returns the request's id once; it belongs to the request's first change. */
  readonly takeRequestId: () => string | undefined;
  readonly nowMs: () => number;
  readonly newId: () => string;
  readonly newKey: () => Uint8Array;
  readonly sleep: (ms: number) => Promise<void>;
}

/** @throws GodwitError with the rejection's code and message; returns when there is no rejection */
export const allow = (outcome: Outcome): void => {
  if (outcome !== undefined) throw new GodwitError(outcome.code, outcome.message);
};

/**
 * An operation checks a request against the state to give a clear error, and then proposes a command; `apply` makes
 * the final decision. It resolves once the change is in the log, and rejects with a GodwitError, whose code is
 * `unavailable` when another scheduler leads.
 */
export abstract class Operations {
  protected readonly context: OperationsContext;
  protected readonly cluster: Cluster;

  constructor(context: OperationsContext) {
    this.context = context;
    this.cluster = context.cluster;
  }

  protected get seen(): ObservedMoves {
    return this.context.reports() ?? UNSEEN;
  }

  protected get isUpgrading(): boolean {
    return this.context.isUpgrading();
  }

  /** True when the request was carried out before and only its answer was lost. */
  protected get isRequestDone(): boolean {
    return this.cluster.index.requests.has(this.context.requestId() ?? "");
  }

  /** Call this before anything that the release before does not know; see ../state/upgrade.ts. */
  protected requireUpgrade(): void {
    if (this.isUpgrading)
      throw new GodwitError(
        "unavailable",
        'a scheduler of an earlier version is still running and does not support this: upgrade it first ("godwit status" lists them)',
      );
  }

  /** Appends the change that the client asked for. It is applied once, however often the client retries. */
  protected propose(command: Command, requestId = this.context.takeRequestId()): Promise<void> {
    return this.record(requestId === undefined ? command : { ...command, requestId });
  }

  /** Appends a command without the request's id, which is left for the change that the client asked for. */
  protected async record(command: Command): Promise<void> {
    allow(await this.context.append(command));
  }
}
