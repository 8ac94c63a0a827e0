/** Drains of nodes, and returns of the containers that were evacuated. */

import { GodwitError } from "../../../shared/error.ts";
import { NodeState, type PlannedMove } from "../../../proto/gen/godwit/v1/log.ts";
import type { DrainPlanItem } from "../../../proto/gen/godwit/v1/api.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkedForecast } from "../../model/forecast-check.ts";
import { expectedDrainMs } from "../../plan/drain-forecast.ts";
import { comingImages } from "../../plan/drain-images.ts";
import { command } from "../../state/command.ts";
import { describeLeaving, MOVES_PER_LINK } from "../../state/leaving.ts";
import { allow, Operations } from "../operations.ts";
import { unknownNode } from "../unknown.ts";
import { drainCheck, returnCheck } from "../../state/rules/maintenance.ts";
import {
  drainProgressOf,
  plannedDrain,
  plannedReturn,
  returnProgressOf,
  type DrainProgress,
} from "./progress.ts";
import { downText, isDown } from "../../state/power.ts";

const DEFAULT_PARALLEL = 2;
const MAX_PARALLEL = 64;
/** Largest number of moves that a drain takes over from a given plan. */
const MAX_PLANNED = 2_000;

const atATime = (asked: number, usual: number): number => Math.min(MAX_PARALLEL, asked === 0 ? usual : asked);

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

export class MaintenanceOperations extends Operations {
  #checkDrain(node: string, { deadlineMs = 0 }: Partial<DrainOptions>): void {
    this.#checkReports(node, "nothing can be moved off it until it reports again");
    if (deadlineMs < 0 || !Number.isSafeInteger(deadlineMs))
      throw new GodwitError("invalid", `invalid deadline: ${deadlineMs} ms`);
    allow(drainCheck(this.cluster, node));
  }

  #checkReturn(node: string): void {
    this.#checkReports(node, "nothing can be moved to it until it reports again");
    allow(returnCheck(this.cluster, node));
  }

  /** Throws what `startDrain` would throw. */
  planDrain(node: string, options: Partial<DrainOptions> = {}): DrainProgress {
    if (!this.isRequestDone) this.#checkDrain(node, options);
    const { all = false, deadlineMs = 0, force = false } = options;
    return plannedDrain(this.cluster, this.seen, node, {
      all,
      deadlineMs,
      force,
      nowMs: this.context.nowMs(),
    });
  }

  /** Returns how long the moves of a plan will take together, if each of them has a forecast. */
  expectedMs(
    plan: readonly DrainPlanItem[],
    { parallel, perLink }: Omit<ReturnOptions, "node">,
  ): number | undefined {
    const items = plan.filter(({ to }) => to !== "");
    const moves = items.flatMap(({ forecast, to }) =>
      forecast ? { to, forecast: checkedForecast(forecast) } : [],
    );
    if (moves.length === 0 || moves.length < items.length) return undefined;
    return expectedDrainMs(this.cluster, moves, {
      parallel: atATime(parallel, DEFAULT_PARALLEL),
      perLink: atATime(perLink, MOVES_PER_LINK),
    });
  }

  comingImages(): ReadonlyMap<string, readonly Image[]> {
    return comingImages(this.cluster, this.seen, this.context.nowMs());
  }

  async startDrain(options: DrainOptions): Promise<void> {
    const {
      all,
      deadlineMs,
      evacuate,
      force,
      node,
      parallel,
      perLink = 0,
      plan,
      waitConnectionsMs,
    } = options;
    if (this.isRequestDone) return;
    this.#checkDrain(node, options);
    await this.propose(
      command("drainStarted", {
        node,
        deadlineMs: deadlineMs === 0 ? 0 : this.context.nowMs() + deadlineMs,
        parallel: atATime(parallel, DEFAULT_PARALLEL),
        drainId: this.context.newId(),
        force,
        perLink: atATime(perLink, MOVES_PER_LINK),
        ...(waitConnectionsMs === undefined ? {} : { waitConnectionsMs }),
        ...(all === true ? { all } : {}),
        ...(evacuate === true ? { evacuate } : {}),
        ...(plan === undefined || plan.length === 0
          ? {}
          : {
              plan: { moves: plan.slice(0, MAX_PLANNED).map(({ containerId, to }) => ({ containerId, to })) },
            }),
      }),
    );
  }

  /** Ends the drain. Moves that are already running are completed. */
  async cancelDrain(node: string): Promise<void> {
    this.#checkNode(node);
    if (this.isRequestDone) return;
    const { drain, leaving } = this.cluster.state.nodes[node] ?? {};
    if (leaving !== undefined) throw new GodwitError("refused", describeLeaving(node, leaving));
    if (drain?.outcome !== "") throw new GodwitError("refused", `node ${node} is not being drained`);
    await this.propose(command("drainEnded", { node, drainId: drain.id, outcome: "cancelled" }));
  }

  /** Progress of the running drain, or else of the last one. */
  drainProgress(node: string): DrainProgress | undefined {
    return drainProgressOf(this.cluster, this.seen, node, this.context.nowMs());
  }

  /** Throws what `startReturn` would throw. */
  planReturn(node: string): DrainProgress {
    if (!this.isRequestDone) this.#checkReturn(node);
    return plannedReturn(this.cluster, this.seen, node);
  }

  /** Uncordons the node and moves back what was evacuated from it. */
  async startReturn({ node, parallel, perLink }: ReturnOptions): Promise<void> {
    if (this.isRequestDone) return;
    this.#checkReturn(node);
    await this.propose(
      command("returnStarted", {
        node,
        returnId: this.context.newId(),
        parallel: atATime(parallel, DEFAULT_PARALLEL),
        perLink: atATime(perLink, MOVES_PER_LINK),
      }),
    );
  }

  async cancelReturn(node: string): Promise<void> {
    this.#checkNode(node);
    if (this.isRequestDone) return;
    const back = this.cluster.state.nodes[node]?.return;
    if (back?.outcome !== "") throw new GodwitError("refused", `no return to node ${node} is running`);
    await this.propose(command("returnEnded", { node, returnId: back.id, outcome: "cancelled" }));
  }

  /** Progress of the running return, or else of the last one. */
  returnProgress(node: string): DrainProgress | undefined {
    return returnProgressOf(this.cluster, this.seen, node, this.context.nowMs());
  }

  #checkNode(name: string): void {
    if (this.cluster.state.nodes[name] === undefined) throw unknownNode(name);
  }
  #checkReports(name: string, why: string): void {
    this.#checkNode(name);
    if (isDown(this.cluster.state.nodes[name])) throw new GodwitError("refused", downText(name));
    if (this.cluster.state.nodes[name]?.state === NodeState.LOST)
      throw new GodwitError("refused", `node ${name} is lost: ${why}`);
  }
}
