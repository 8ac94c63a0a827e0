/** Moves of containers. */

import { GodwitError } from "../../../shared/error.ts";
import { Container, Migration } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy, type MigrationForecast } from "../../../proto/gen/godwit/v1/spec.ts";
import { STOP_AND_COPY } from "../../../proto/contract/stop-and-copy.ts";
import { checkedForecast } from "../../model/forecast-check.ts";
import { command } from "../../state/command.ts";
import { chooseStoppedTarget, chooseTarget, askedStayCheck, targetRefusals } from "../../plan/movable.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import { nameOf } from "../../state/cluster.ts";
import { companionsCheck } from "../../state/group-move.ts";
import { leaveCheck, modeFor, resolveMode } from "../../state/move-check.ts";
import { sharersOf } from "../../state/sharing.ts";
import { isAsleep } from "../../state/sleep.ts";
import { isVerified, verifyCheck } from "../../state/verification.ts";
import { allow, Operations } from "../operations.ts";
import { knownContainer } from "../unknown.ts";
import { staysStopped } from "../../state/conditions.ts";

export interface MoveRequest {
  readonly containerId: string;
  /** Absent when the scheduler is to choose the target. */
  readonly to?: string;
  readonly mode: MigrationMode;
  /** 0 means the container's own budget. */
  readonly blackoutBudgetMs: number;
  /** Limit for the stream of the move on the link; 0 or absent means the limit configured for the agents. */
  readonly bandwidthBytesPerSecond?: number;
  /** Absent when the setting of the container, or else that of the cluster, is to decide. */
  readonly verify?: boolean | undefined;
  /** Allows the move of a stopped container. */
  readonly stopped?: boolean | undefined;
  /** Why the container is moved, for the log and `why`. The API passes "operator". */
  readonly reason: string;
  /** Forecast of the move by the source's agent. */
  readonly predicted?: MigrationForecast;
  /** Set only for a plan whose caller next asks the source's agent for a rehearsal. An earlier one's result is then ignored. */
  readonly isTried?: boolean;
}

export interface MovePlan {
  readonly verify?: boolean;
  readonly from: string;
  readonly to: string;
  readonly mode: MigrationMode;
  /** The request's budget or the container's own; 0 means none. */
  readonly blackoutBudgetMs: number;
  /** 0 means the limit configured for the source's agent. */
  readonly bandwidthBytesPerSecond: number;
  /** The container is stopped, and only its files move. */
  readonly stopped?: true;
  /** The container sleeps, and its sealed memory moves with its files. */
  readonly asleep?: true;
}

export class MigrationOperations extends Operations {
  /** @throws GodwitError that says why the move may not be made */
  plan(request: MoveRequest): MovePlan {
    const container = knownContainer(this.cluster, request.containerId);
    const seen = this.seen;
    const from = container.allocation?.node ?? "";
    if (request.stopped === true && staysStopped(container)) return this.#planStoppedMove(container, request);
    const mode = modeFor(container, request.mode);
    if (mode === undefined)
      throw new GodwitError(
        "refused",
        "unknown migration mode: use auto, precopy, postcopy, checkpoint or cold",
      );
    allow(askedStayCheck(this.cluster, seen, container, false, mode, request.isTried));
    const to = this.#target(seen, container, mode, request.to);
    const { bandwidthBytesPerSecond = 0 } = request;
    if (isAsleep(container)) {
      if (request.verify === true)
        throw new GodwitError(
          "refused",
          `${nameOf(container)} is asleep, and only live moves can be verified`,
        );
      return {
        from,
        to,
        mode: STOP_AND_COPY,
        blackoutBudgetMs: 0,
        bandwidthBytesPerSecond,
        asleep: true,
      };
    }
    const terms = { mode, asked: request.verify };
    allow(verifyCheck(terms));
    return {
      from,
      to,
      mode,
      blackoutBudgetMs: request.blackoutBudgetMs || (container.spec?.blackoutBudgetMs ?? 0),
      bandwidthBytesPerSecond,
      ...(isVerified(this.cluster.state, container.spec, terms) && { verify: true }),
    };
  }

  /** Returns the names of the containers that move with this one, because they share volumes. */
  goingAlong(containerId: string): string[] {
    return sharersOf(this.cluster, knownContainer(this.cluster, containerId)).map(nameOf);
  }

  #planStoppedMove(container: Container, request: MoveRequest): MovePlan {
    const [cluster, seen, mode] = [this.cluster, this.seen, MigrationMode.COLD];
    if (resolveMode(request.mode, MigrationPolicy.COLD) !== mode)
      throw new GodwitError(
        "refused",
        `${nameOf(container)} is stopped, so it cannot be moved live: leave out --mode`,
      );
    allow(leaveCheck(cluster, container, false, true) ?? companionsCheck(cluster, container, mode, false));
    const from = container.allocation?.node ?? "";
    const to = this.#target(
      seen,
      container,
      mode,
      request.to ?? chooseStoppedTarget(cluster, seen, container).node,
    );
    allow(verifyCheck({ mode, asked: request.verify }));
    const { bandwidthBytesPerSecond = 0 } = request;
    return { from, to, mode, blackoutBudgetMs: 0, bandwidthBytesPerSecond, stopped: true };
  }

  /** Checks the target that was named, or chooses one. */
  #target(seen: ObservedMoves, container: Container, mode: MigrationMode, named: string | undefined): string {
    if (named !== undefined) {
      allow(targetRefusals(this.cluster, seen, container, named, mode)[0]);
      return named;
    }
    const placement = chooseTarget(this.cluster, seen, container, { mode });
    if (placement.node === undefined)
      throw new GodwitError("exhausted", `${nameOf(container)} cannot be moved: ${placement.failure}`);
    return placement.node;
  }

  async start(order: MoveRequest): Promise<Migration> {
    const request = this.context.takeRequestId();
    const id = request ?? this.context.newId();
    const known = this.cluster.state.migrations[id];
    if (known !== undefined) return Migration.fromPartial(known);
    const { from, to, mode, blackoutBudgetMs, bandwidthBytesPerSecond, stopped, asleep } = this.plan(order);
    const container = knownContainer(this.cluster, order.containerId);
    await this.propose(
      command("migrationStarted", {
        id,
        containerId: order.containerId,
        from,
        to,
        epoch: (container.allocation?.epoch ?? 0) + 1,
        mode,
        blackoutBudgetMs,
        drainId: "",
        reason: order.reason,
        bandwidthBytesPerSecond,
        ...(stopped && { stopped }),
        ...(asleep && { asleep }),
        ...(order.verify === undefined ? {} : { verify: order.verify }),
        ...(order.predicted === undefined ? {} : { predicted: checkedForecast(order.predicted) }),
      }),
      request,
    );
    const migration = this.cluster.state.migrations[id];
    if (migration === undefined)
      throw new GodwitError("internal", `migration ${id} is missing although it was just created`);
    return Migration.fromPartial(migration);
  }

  async cancel(id: string): Promise<void> {
    await this.propose(command("migrationCancelRequested", { id }));
  }

  /** Sets whether live moves and checkpoints are verified, for containers without a setting of their own. */
  async setVerifyMoves(enabled: boolean): Promise<void> {
    await this.propose(command("verifyMovesSet", { enabled }));
  }

  /** Sets whether the hosts of a move send to each other directly instead of through NATS. */
  async setDirectMoves(enabled: boolean): Promise<void> {
    await this.propose(command("directMovesSet", { enabled }));
  }
}
