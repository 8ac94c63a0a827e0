/** Nodes whose hosts go down: notices, and the setting for shutdowns. */

import { noticeFault, USUAL_DEADLINE_SECONDS } from "../../../proto/contract/leaving.ts";
import {
  Leaving,
  LeavingStatus,
  type MoveTimes,
  ShutdownKind,
} from "../../../proto/gen/godwit/v1/leaving.ts";
import { AllocationState, type Node, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { GodwitError } from "../../../shared/error.ts";
import { command } from "../../state/command.ts";
import { hypotheticalDrain } from "../../plan/drain.ts";
import { findTarget } from "../../plan/movable.ts";
import { byImportance } from "../../plan/timetable.ts";
import { Operations } from "../operations.ts";
import { unknownNode } from "../unknown.ts";
import { leavingStatusOf } from "./progress.ts";

export interface Notice {
  readonly node: string;
  /** The time until the host is switched off. */
  readonly inMs: number;
  readonly forecasts: readonly MoveTimes[];
}

export class LeavingOperations extends Operations {
  #find(name: string): Node {
    const node = this.cluster.state.nodes[name];
    if (node === undefined) throw unknownNode(name);
    return node;
  }

  /**
   * Returns the containers for which a notice needs forecasts, the most important first, each with a node that it could
   * go to. Throws what `announce` would throw.
   */
  *movesToForecast(name: string, inMs: number): Generator<{ containerId: string; to: string }> {
    const { index, state } = this.cluster;
    const node = this.#find(name);
    const fault = noticeFault(inMs);
    if (fault !== undefined) throw new GodwitError("invalid", fault);
    if (node.state === NodeState.LOST)
      throw new GodwitError("refused", `node ${name} is lost: nothing can be moved off it`);
    if (node.leaving?.notice !== undefined) return;
    const other = Object.keys(state.nodes).find(
      (one) => one !== name && state.nodes[one]?.state === NodeState.READY,
    );
    const here = [...(index.onNode.get(name) ?? [])].flatMap((id) => state.containers[id] ?? []);
    for (const container of here.sort(byImportance)) {
      if (container.allocation?.state !== AllocationState.RUNNING) continue;
      // A container that fits nowhere may get a checkpoint instead, so forecast the transfer to any other node.
      const to = findTarget(this.cluster, this.seen, container) ?? other;
      if (to !== undefined) yield { containerId: container.id, to };
    }
  }

  /** Says what the notice would lead to. */
  plan({ forecasts, inMs, node }: Notice): LeavingStatus {
    const nowMs = this.context.nowMs();
    const before = this.#find(node).leaving;
    const leaving = Leaving.create({
      startedAtMs: before?.startedAtMs ?? nowMs,
      goneAtMs: Math.min(nowMs + inMs, before?.goneAtMs ?? Infinity),
      notice: before?.notice ?? { forecasts: [...forecasts] },
    });
    return leavingStatusOf(this.cluster, this.seen, node, {
      drain: hypotheticalDrain(false, 0, nowMs),
      leaving,
      nowMs,
    });
  }

  /** Gives notice. A repeated one changes nothing, unless it leaves less time. */
  async announce({ forecasts, inMs, node }: Notice): Promise<void> {
    const before = this.#find(node).leaving;
    const goneAtMs = this.context.nowMs() + inMs;
    if (this.isRequestDone || (before?.notice !== undefined && before.goneAtMs <= goneAtMs)) return;
    const notice = before?.notice ?? { forecasts: [...forecasts] };
    await this.propose(
      command("leavingStarted", {
        node,
        id: this.context.newId(),
        goneAtMs,
        shutdown: ShutdownKind.UNSPECIFIED,
        notice,
      }),
    );
  }

  /** Cancels the node's notice: its saved containers wake, and the moved ones return. */
  async cancel(node: string): Promise<void> {
    const { leaving } = this.#find(node);
    if (this.isRequestDone) return;
    if (leaving === undefined) throw new GodwitError("refused", `node ${node} is not leaving`);
    await this.propose(command("leavingEnded", { node, id: leaving.id, cancelled: true }));
  }

  status(node: string): LeavingStatus {
    const { drain, leaving } = this.#find(node);
    return leaving === undefined || drain === undefined
      ? LeavingStatus.create({ node, state: "staying" })
      : leavingStatusOf(this.cluster, this.seen, node, { drain, leaving, nowMs: this.context.nowMs() });
  }

  /** @param deadlineSeconds 0 keeps the present deadline, if there is one */
  async setShutdownDrain(enabled: boolean, deadlineSeconds: number): Promise<void> {
    const seconds = deadlineSeconds || this.cluster.state.shutdownDeadlineSeconds || USUAL_DEADLINE_SECONDS;
    await this.propose(command("shutdownDrainSet", { deadlineSeconds: enabled ? seconds : 0 }));
  }
}
